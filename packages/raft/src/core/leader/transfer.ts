import { assertInvariant } from '@quorate/base/internal'
import type { NodeId } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, ReplicaProgress, Transition } from '../state/roles.ts'
import { progressOfVoter } from './progress.ts'

/** Whether a replica could serve at once if it were elected, as far as its fetches show. */
export function canTakeOver(
  { isUnfit, lastCaughtUpMs }: ReplicaProgress,
  nowMs: number,
  fetchTimeoutMs: number,
): boolean {
  return isUnfit !== true && nowMs - lastCaughtUpMs < fetchTimeoutMs
}

/** Sorts replicas that {@link canTakeOver} first, and then by the length of their logs. */
export function bySuccession(
  nowMs: number,
  fetchTimeoutMs: number,
): (a: ReplicaProgress | undefined, b: ReplicaProgress | undefined) => number {
  const rank = (progress: ReplicaProgress | undefined): number =>
    Number(progress !== undefined && canTakeOver(progress, nowMs, fetchTimeoutMs))
  return (a, b) => rank(b) - rank(a) || (b?.endOffset ?? 0) - (a?.endOffset ?? 0)
}

/** The order in which the other voters should start elections: {@link bySuccession}. */
export function preferredSuccessors(replica: Replica, role: Leader): NodeId[] {
  const compare = bySuccession(replica.now, replica.config.fetchTimeoutMs)
  return replica
    .otherVoters()
    .toSorted((a, b) => compare(progressOfVoter(role, a), progressOfVoter(role, b)))
    .map(({ id }) => id)
}

/**
 * Starts a leadership transfer (§3.10 of the Raft dissertation).
 *
 * Nothing is appended from now on. Once everything is committed and the target holds it, this leader resigns and names it as
 * the only successor. If that takes longer than an election timeout, the transfer is cancelled.
 */
export function beginTransfer(replica: Replica, role: Leader, to: NodeId): void {
  assertInvariant(
    replica.otherVoters().some(({ id }) => id === to),
    'leadership goes to another voter',
  )
  role.transfer = { to, deadlineMs: replica.now + replica.config.electionTimeoutMs }
}

/** Completes or cancels the transfer when it is due. */
export function tickTransfer(replica: Replica, role: Leader): Transition | undefined {
  const { transfer } = role
  if (transfer === undefined) return undefined
  const { endOffset } = replica.log
  const hasEverything = role.progress.get(transfer.to)?.endOffset === endOffset
  if (hasEverything && replica.highWatermark === endOffset) return { to: 'resigned', successor: transfer.to }
  if (replica.now >= transfer.deadlineMs) {
    role.transfer = undefined
    replica.outbox.emit({ type: 'transfer-taken-back', to: transfer.to })
  }
  return undefined
}
