import { type Clock, sleep } from '@quorate/base'
import { assertAuthorized } from '../../protocol/assert-authorized.ts'
import { StoreError } from '../../errors.ts'
import {
  decodeMembersReply,
  encodeMembersRequest,
  type MembersReply,
  type MembersRequest,
} from '../../protocol/messages/members-message.ts'
import { wasNotExecuted } from '../../protocol/not-executed.ts'

/** Milliseconds between two checks for a leader. */
const retryMs = 50

/** Options of a membership request. */
export interface LeaderRequestOptions {
  readonly clock: Clock
  /** Milliseconds until a leader must have been found. */
  readonly timeoutMs: number
  /** Cancels the request. Pending calls reject with its reason. */
  readonly signal: AbortSignal
  /** Sends the request to the current leader, once. */
  readonly ask: (request: MembersRequest) => Promise<MembersReply>
  /** Why there is no leader, if this node knows. */
  readonly whyNoLeader?: () => string | undefined
}

/**
 * Sends the request to the leader, waiting for one if necessary.
 *
 * @throws STORE_MEMBERS_REFUSED, STORE_NOT_AUTHORIZED, STORE_NO_LEADER, STORE_OUTCOME_UNKNOWN, or the signal's reason
 */
export async function requestFromLeader(
  options: LeaderRequestOptions,
  request: MembersRequest,
): Promise<unknown> {
  let isInDoubt = false
  const ask = async (): Promise<MembersReply> => {
    const reply = await options.ask(request)
    isInDoubt ||= request.do !== 'list' && 'isUnknown' in reply && reply.isUnknown
    return reply
  }
  try {
    return await repeatUntilDue({ ...options, ask }, request)
  } catch (cause) {
    // These requests have no session, so only a success settles an attempt that is in doubt.
    if (!isInDoubt || !(cause instanceof StoreError) || cause.code === 'STORE_OUTCOME_UNKNOWN') throw cause
    const message = `${cause.message}; an earlier attempt may have changed the voters`
    throw new StoreError('STORE_OUTCOME_UNKNOWN', message, {}, { cause })
  }
}

async function repeatUntilDue(
  { clock, timeoutMs, signal, ask, whyNoLeader }: LeaderRequestOptions,
  request: MembersRequest,
): Promise<unknown> {
  const dueMs = clock.now() + timeoutMs
  for (;;) {
    const reply = unlessOtherLeads(request, await ask(request))
    if ('answer' in reply) return reply.answer
    if ('refused' in reply && !(reply.isUnknown && mayRepeat(request) && clock.now() < dueMs)) {
      throw new StoreError(reply.isUnknown ? 'STORE_OUTCOME_UNKNOWN' : 'STORE_MEMBERS_REFUSED', reply.refused)
    }
    if (clock.now() >= dueMs && 'waitsFor' in reply)
      throw new StoreError('STORE_MEMBERS_REFUSED', reply.waitsFor)
    if (clock.now() >= dueMs)
      throw new StoreError(
        'STORE_NO_LEADER',
        `no leader is available; ${whyNoLeader?.() ?? 'check that a majority of the voters is running'}`,
      )
    await sleep(clock, retryMs, signal)
  }
}

/**
 * A transfer ends with an election, which another voter may win if the target is slow. The request is then sent to the winner.
 * Only time limits that.
 */
function unlessOtherLeads(request: MembersRequest, reply: MembersReply): MembersReply {
  if (
    request.do !== 'transfer' ||
    request.to === undefined ||
    !('answer' in reply) ||
    reply.answer === request.to
  )
    return reply
  return { waitsFor: `node ${String(reply.answer)} was elected, not node ${request.to}` }
}

/** Sends a request to another node, and classifies the outcome if there is no response. @throws STORE_NOT_AUTHORIZED */
export async function exchange(
  request: MembersRequest,
  send: (request: Uint8Array) => Promise<Uint8Array>,
): Promise<MembersReply> {
  try {
    return decodeMembersReply(await send(encodeMembersRequest(request)))
  } catch (error) {
    assertAuthorized(error)
    if (wasNotExecuted(error)) return { elsewhere: true }
    return mayRepeat(request)
      ? { elsewhere: true, isUnknown: true }
      : { refused: (error as Error).message, isUnknown: true }
  }
}

/** Whether it is safe to retry after an unknown outcome: adding an existing voter changes nothing. */
function mayRepeat({ do: action }: MembersRequest): boolean {
  return action === 'list' || action === 'join' || action === 'add'
}
