import { AsyncLocalStorage } from 'node:async_hooks'
import { errorMessage, isInstance, within } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import { collectRefusalsIn, packValue, packWithin, TooLargeError } from '@quorate/store/internal'
import { ProcedureError, ShardError, type ShardErrorCode } from '../errors.ts'
import type { QueryRequest } from '../protocol/command-apis.ts'
import { isThenable } from '../replica/storage-calls.ts'
import type { Host } from '../server/extension.ts'
import { parsedInput } from '../server/inputs.ts'
import type { ShardAt, ShardEvent, ShardProcedure } from './definition.ts'
import { labelOf } from './event-format.ts'
import { type Outcome, outcomes } from './format.ts'
import { TableView } from './table-view.ts'
import type { Transaction } from './transaction.ts'
import { encodeValue } from './values.ts'

type Procedure = ShardProcedure<'command' | 'query'>
type Ports = Pick<Host, 'clock' | 'limits' | 'metrics' | 'report'>

interface Run {
  /** Those that it has made, also after an `await`. Undefined once it has ended: its timers and sockets can outlive it. */
  refusals: Refusal[] | undefined
}

/** An asynchronous command or query fails after this long, because it holds its shard. Its ranges have a limit in bytes instead. */
const maxRunMs = 1_000
const maxMessageLength = 1_000
const late = Symbol('late')
const runs = new AsyncLocalStorage<Run>()
collectRefusalsIn(() => runs.getStore()?.refusals)
/** Those of `tx`. Any other error of the application, such as one of another shard's client, says nothing about this call. */
const keptCodes: ReadonlySet<string> = new Set<ShardErrorCode>([
  'SHARD_LIMIT_EXCEEDED',
  'SHARD_VALUE_INVALID',
])

/**
 * Runs the application's code, and ends `transaction`. It does not throw.
 *
 * @returns the packed outcome, as a promise only if that code is asynchronous. Unless it is a result, the overlay is empty
 */
export function runProcedure(
  all: Readonly<Record<string, Procedure>>,
  request: QueryRequest,
  transaction: Transaction,
  ports: Ports,
): Uint8Array | Promise<Uint8Array> {
  const { name } = request
  if (!Object.hasOwn(all, name))
    return errorOutcome('SHARD_INPUT_INVALID', `the leader's definition has no ${name}`)
  const procedure = all[name]!
  let input: unknown
  try {
    input = parsedInput(`the input of ${name}`, procedure.input, request.input)
  } catch (error) {
    const { code, message } = error as ShardError
    return errorOutcome(code, message)
  }
  const refusals: Refusal[] = []
  const run: Run = { refusals }
  const fail = (error: unknown): Uint8Array => {
    run.refusals = undefined
    if (transaction.state === 'open') transaction.state = 'failed'
    transaction.overlay.clear()
    return failure(name, error, ports)
  }
  try {
    const tx: Record<string, unknown> = {}
    for (const as in procedure.uses) tx[as] = new TableView(procedure.uses[as]!, transaction, request)
    for (const as in procedure.emits) tx[as] = emitterOf(procedure.emits[as]!, transaction, request.key)
    const answer = runs.run(run, () => procedure.run(tx as never, input as never, atOf(request)))
    const end = (result: unknown): Uint8Array => {
      run.refusals = undefined
      transaction.state = 'returned'
      if (transaction.pendingRanges > 0) throw new Error('it has returned without awaiting a range')
      const lost = refusals.find((refusal) => refusal !== result)
      if (lost !== undefined)
        throw new Error(`refuse('${lost.code}') was called, and its refusal not returned`)
      if (!(result instanceof Refusal)) return packOutcome([outcomes.result, result], ports)
      transaction.overlay.clear()
      return packOutcome([outcomes.refusal, result.code as string, result.details], ports)
    }
    return isThenable(answer) ? inTime(answer, transaction, ports).then(end).catch(fail) : end(answer)
  } catch (error) {
    return fail(error)
  }
}

/** What `tx` has for one type of event. */
function emitterOf(
  { name, data: schema }: ShardEvent,
  transaction: Transaction,
  key: string | null,
): (data: unknown) => void {
  return (data) => {
    if (transaction.takesWrite())
      transaction.emit(labelOf(name, key), encodeValue(name, undefined, schema, data, transaction.maxBytes))
  }
}

/** @throws SHARD_LIMIT_EXCEEDED */
function packOutcome(outcome: Outcome, { limits: { resultBytes } }: Ports): Uint8Array {
  try {
    const bytes = packWithin(outcome, resultBytes)
    if (bytes.length <= resultBytes) return bytes
  } catch (error) {
    if (!(error instanceof TooLargeError)) throw error
  }
  throw new ShardError('SHARD_LIMIT_EXCEEDED', `its result has more than ${resultBytes} bytes`)
}

/** A range is slow among many deleted rows, or while another shard blocks the process. Neither is a fault of this call. */
async function inTime(
  answer: Promise<unknown>,
  transaction: Transaction,
  { clock }: Ports,
): Promise<unknown> {
  const dueMs = clock.now() + maxRunMs
  for (let leftMs = maxRunMs; leftMs > 0; leftMs = dueMs + transaction.rangeMs - clock.now()) {
    const result = await within(clock, Math.ceil(leftMs), answer, late)
    if (result !== late) return result
  }
  transaction.state = 'timed out'
  throw new Error(`it has not ended within ${maxRunMs} ms, apart from its ranges`)
}

/** Reports the error of a run, with its stack. */
export function failure(name: string, cause: unknown, { metrics, report }: Ports): Uint8Array {
  const code =
    isInstance(cause, ShardError) && keptCodes.has(cause.code) ? cause.code : 'SHARD_COMMAND_FAILED'
  const message = `${name} has failed, and nothing was written: ${errorMessage(cause)}`
  metrics.add('shard_command_errors', 1)
  report(new ProcedureError(name, code, message.slice(0, maxMessageLength), { cause }))
  return errorOutcome(code, message)
}

export function errorOutcome(code: ShardErrorCode, message: string): Uint8Array {
  return packValue([
    outcomes.error,
    code,
    message.slice(0, maxMessageLength).toWellFormed(),
  ] satisfies Outcome)
}

function atOf({ key, partitionId: shard }: QueryRequest): ShardAt {
  if (key !== null) return { key, shard }
  return {
    get key(): never {
      throw new Error("it reads its key, but the client has named a shard's number")
    },
    shard,
  }
}
