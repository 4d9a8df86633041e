import type { Leading, Memories } from '../../state-machine/commands/transaction.ts'
import type { CommandExecutorOptions } from './executor-options.ts'

/** What one execution of a command sees of the leader. */
export class CallContext implements Leading {
  readonly up: Leading['up']
  readonly restoredAt: Leading['restoredAt']
  readonly term: Leading['term']
  readonly random: Leading['random']
  readonly others: NonNullable<Leading['others']>
  readonly now: number
  readonly call: NonNullable<Leading['call']>
  readonly entities: Leading['entities']
  /** The command may have had an effect without writing. */
  hasUsedMemory = false
  readonly #memories: Memories

  constructor(
    { up, restoredAt, term, random }: CommandExecutorOptions,
    memories: Memories,
    others: CallContext['others'],
    now: number,
    call: CallContext['call'],
    entities: Leading['entities'],
  ) {
    this.up = up
    this.restoredAt = restoredAt
    this.term = term
    this.random = random
    this.#memories = memories
    this.others = others
    this.now = now
    this.call = call
    this.entities = entities
  }

  get memories(): Memories {
    this.hasUsedMemory = true
    return this.#memories
  }
}
