import { StoreError } from '../../errors.ts'
import type { CommandPlan } from '../../schema/definition/plan.ts'
import type { Compiled } from '../apply/compiled.ts'
import type { EntityPlans } from '../entities/entity-plans.ts'
import type { WrittenEvent } from '../events/event-catalog.ts'
import type { State } from '../image/state.ts'
import { ConsumerRows, uncommitted } from '../system/consumer-rows.ts'
import { type Leading, Transaction } from './transaction.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { Again, bodyOf } from './command.ts'
import { encodeResult } from './result.ts'
import { Refusal } from './refusal.ts'

/** What came of a command. */
export interface Decision {
  /** With what was written; the one before, if nothing was. */
  readonly state: State
  /** Records that were appended. */
  readonly count: number
  /** For `Engine.decodeAnswer`: a value or a refusal. */
  readonly answer: Uint8Array
  /** It returned a refusal, so nothing was written. */
  readonly refused: boolean
  /** Commit these writes, let other commands run, then run it again with the same input. `answer` is then meaningless. */
  readonly again: boolean
  /** The events among the records, if the definition has tags. */
  readonly events?: readonly WrittenEvent[] | undefined
}

const none: readonly never[] = []

/** Runs a command whose input is checked, and appends what it writes to `out`. See `Engine.decide`. */
export function run(
  compiled: Compiled,
  entities: EntityPlans,
  found: CommandPlan,
  input: object,
  state: State,
  leading: Leading,
  out: ByteWriter,
): Decision {
  const start = out.length
  const transaction = new Transaction(compiled, entities, state, leading, out)
  try {
    const { advance, options } = leading.call ?? {}
    const consumer = advance && new ConsumerRows(transaction.systemRows, advance.name)
    consumer?.assertAllows(advance!, leading.now)
    for (const plan of entities.usedBy(found) ?? none) transaction.entities.prepare(plan, input)
    const answer = bodyOf(found.command).run(transaction, found.scope, input)
    transaction.assertNotFailed()
    const isAgain = answer instanceof Again
    if (consumer !== undefined && isAgain)
      throw new StoreError(
        'STORE_COMMAND_MISPLACED',
        "a command that returns again is not atomic, and cannot commit a consumer's position",
      )
    const writes = transaction.count > 0 || options?.erase !== undefined
    const commits = !(answer instanceof Refusal) && (writes || advance?.needsWrite !== true)
    if (commits) consumer?.advance(advance!, false)
    const result = encodeResult(isAgain ? undefined : answer)
    const isUncommitted = consumer !== undefined && !commits && !(answer instanceof Refusal)
    const { count } = transaction
    const { catalog } = entities
    // What `tags` reads is no read of the command.
    transaction.end()
    return {
      state: count === 0 ? state : transaction.finish(out.bytes, start, out.length),
      count,
      answer: isUncommitted ? Buffer.concat([Uint8Array.of(uncommitted), result]) : result,
      refused: answer instanceof Refusal,
      again: isAgain,
      events: catalog.hasTags ? transaction.events.map((event) => catalog.told(event, out.bytes)) : undefined,
    }
  } catch (error) {
    out.length = start
    compiled.effects.length = 0
    transaction.assertNotFailed()
    throw error
  } finally {
    transaction.end()
  }
}
