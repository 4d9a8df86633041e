import type { NodeId } from '../../messages.ts'
import { headStartFor } from '../election/head-start.ts'
import { envelopeOfLeader } from '../quorum-membership.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, Resigned } from '../state/roles.ts'
import { preferredSuccessors } from './transfer.ts'

/**
 * Resigned: tells the voters who should succeed this leader, and waits for a successor.
 *
 * @param target - of a transfer. It is then the only voter that is named, which tells the others to wait for it
 */
export function enterResigned(replica: Replica, leader: Leader, target: NodeId | undefined): Resigned {
  const { electionTimeoutMs } = replica.config
  const successors = preferredSuccessors(replica, leader)
  const hasTarget = target !== undefined && successors.includes(target)
  for (const { id } of replica.otherVoters()) sendResignation(replica, id, hasTarget ? [target] : successors)
  return {
    name: 'resigned',
    headStart: hasTarget ? headStartFor(replica, target) : undefined,
    reserves: successors.filter((id) => id !== target),
    deadlineMs: replica.now + replica.randomBetween(electionTimeoutMs, 2 * electionTimeoutMs),
  }
}

/** `voter` has not received the resignation, or has refused it. If it is the target, the others need not wait for it. */
export function onResignationFailure(replica: Replica, role: Resigned, voter: NodeId): void {
  if (role.headStart?.target !== voter) return
  role.headStart = undefined
  for (const id of role.reserves) sendResignation(replica, id, role.reserves)
}

function sendResignation(replica: Replica, to: NodeId, successors: readonly NodeId[]): void {
  replica.outbox.send(to, {
    type: 'end-quorum-epoch',
    ...envelopeOfLeader(replica),
    leaderId: replica.config.id,
    preferredSuccessors: successors,
  })
}
