/**
 * The rule for errors that mean "not done". An attempt without a response may have been executed. While a call has such an attempt,
 * only a reply that settles it may report that the command was not done. Otherwise the outcome is unknown.
 *
 * A leader settles the attempts of its own and of earlier terms in its store: it looks for their result before it fails a command,
 * and gives a late copy the same reply. See `RequestHandler.answer`.
 */
import { isRejection, rejectionIn } from '../../protocol/history/rejection.ts'
import type { Failure, Reply } from '../../protocol/reply.ts'

/** An error that means that its own attempt has written nothing. */
export type NotDone = Pick<Failure, 'code' | 'message' | 'isUnsent'>

/** What a caller knows about the sender of a reply, compared with the receivers of the attempts in doubt. */
export interface Sender {
  /** A node stays in its store. A client may change stores unawares, because some have no id. */
  readonly store: 'same' | 'presumed' | 'other'
  readonly hasEarlierTerm: boolean
}

/** Every other code means "not done", including those of later releases. */
const mayBeDone: ReadonlySet<string> = new Set([
  'STORE_OUTCOME_UNKNOWN',
  'STORE_RESULT_PURGED',
  'STORE_RESULT_TOO_LARGE',
])

/** Any node on the way may respond with these, without a look at the session. */
const ofAnyNode: ReadonlySet<string> = new Set(['STORE_INPUT_TOO_LARGE', 'STORE_NOT_AUTHORIZED'])

/** The error in `reply`, if it means "not done". */
export function notDoneIn(reply: Reply): NotDone | undefined {
  const isRejected = reply.kind === 'answered' && isRejection(reply.answer)
  const error = isRejected ? rejectionIn(reply.answer) : reply.kind === 'failed' ? reply : undefined
  return error === undefined || mayBeDone.has(error.code) ? undefined : error
}

/** Whether `error` also holds for the attempts in doubt. */
export function settles({ code, isUnsent }: NotDone, { store, hasEarlierTerm }: Sender): boolean {
  if (isUnsent === true || ofAnyNode.has(code) || hasEarlierTerm) return false
  // That code shows that a second store exists, which an earlier attempt may have reached.
  return store === 'same' || (store === 'presumed' && code !== 'STORE_MOVED')
}
