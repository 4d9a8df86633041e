import { z } from 'zod'
import { StoreError, type StoreErrorCode } from '../../errors.ts'
import { outcomeOf } from '../../state-machine/commands/result.ts'

/** MessagePack never uses this byte, so no result starts with it. */
const marker = 0xc1

const schema = z.object({ code: z.string(), message: z.string(), details: z.record(z.string(), z.unknown()) })

const nodeFailures: ReadonlySet<string> = new Set([
  'STORE_CLOSED',
  'STORE_FAILED',
  'STORE_HISTORY_INCOMPLETE',
  'STORE_INDEX_FAILED',
  'STORE_NO_LEADER',
])

/**
 * Encodes an error in place of a result. Unlike a failed reply, it keeps its details, and the caller's image catches up before
 * the call rejects, so that a retry reads the event that it conflicted with.
 */
export function encodeRejection({ code: own, message, details }: StoreError): Uint8Array {
  // Another process turns to the next node, as it does when one closes.
  const code = own === 'STORE_OBSERVER_RESET' ? 'STORE_CLOSED' : own
  return Buffer.concat([Uint8Array.of(marker), Buffer.from(JSON.stringify({ code, message, details }))])
}

/** The error for the retry of a command whose result a purge has dropped. */
export function resultPurged(): StoreError {
  return new StoreError(
    'STORE_RESULT_PURGED',
    'the command was executed before, and a purge has dropped its result',
  )
}

const dropped = encodeRejection(resultPurged())

/** What a purge keeps of the answer to a command. Results and the details of refusals have no tags, and may be personal data. */
export function purgedAnswer(answer: Uint8Array): Uint8Array {
  return answer.length === 0 || isRejection(answer) ? answer : (outcomeOf(answer) ?? dropped)
}

/** Whether {@link encodeRejection} wrote `answer`. */
export function isRejection(answer: Uint8Array): boolean {
  return answer[0] === marker
}

/** @throws the error in `answer`, if {@link encodeRejection} wrote it */
export function assertNotRejected(answer: Uint8Array): void {
  if (isRejection(answer)) throw rejectionIn(answer)
}

/** The error in an `answer` that {@link encodeRejection} wrote. */
export function rejectionIn(answer: Uint8Array): StoreError {
  const { code, message, details } = decode(answer)
  return new StoreError(code as StoreErrorCode, message, details)
}

/** Whether `answer` is an error of the node that sent it, which another node may not have. */
export function isNodeFailure(answer: Uint8Array): boolean {
  return isRejection(answer) && nodeFailures.has(decode(answer).code)
}

function decode(answer: Uint8Array): z.output<typeof schema> {
  return schema.parse(JSON.parse(Buffer.from(answer.subarray(1)).toString()))
}
