import { assertInvariant, type Offset } from '@quorate/base'
import type { NodeId, Voter } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, Transition } from '../state/roles.ts'
import { progressOfVoter } from './progress.ts'

/** The order in which the other voters should start elections: the transfer target, then by log length. */
export function preferredSuccessors(replica: Replica, role: Leader, chosen: NodeId | undefined): NodeId[] {
  const endOffset = (voter: Voter): Offset =>
    voter.id === chosen ? Infinity : (progressOfVoter(role, voter)?.endOffset ?? 0)
  return replica
    .otherVoters()
    .toSorted((a, b) => endOffset(b) - endOffset(a))
    .map(({ id }) => id)
}

/**
 * Starts a leadership transfer (§3.10 of the Raft dissertation).
 *
 * Nothing is appended from now on. Once everything is committed and the target holds it, this leader resigns and names it as
 * the first successor. If that takes longer than an election timeout, the transfer is cancelled.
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
