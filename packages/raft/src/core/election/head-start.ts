import type { EndQuorumEpochRequest, NodeId } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { HeadStart, Role } from '../state/roles.ts'

/*
 * The target of a transfer needs a round trip and a sync before its vote requests arrive, and a voter near the old leader needs
 * less. So every node that knows the target gives it a head start: it starts no election, and grants no other voter a pre-vote.
 * The second rule stops a voter that has not received the resignation.
 */

/** A head start that begins now. Writes pause for that long if the target is silent. */
export function headStartFor({ now, config }: Replica, target: NodeId): HeadStart {
  return { target, untilMs: now + config.electionTimeoutMs / 2 }
}

/** The voter for which a resignation asks this node to wait. Only that of a transfer leaves voters unnamed. */
export function otherTarget({ config }: Replica, request: EndQuorumEpochRequest): NodeId | undefined {
  return request.preferredSuccessors.includes(config.id) ? undefined : request.preferredSuccessors[0]
}

/** The voter whose head start is running, if any. */
export function awaitedTarget({ now }: Replica, role: Role): NodeId | undefined {
  const headStart = role.name === 'follower' || role.name === 'resigned' ? role.headStart : undefined
  return headStart !== undefined && now < headStart.untilMs ? headStart.target : undefined
}
