import type { Envelope, RaftRequest, RaftResponse } from '../messages.ts'
import type { SentRequest } from './state/outbox.ts'
import type { Replica } from './state/replica.ts'
import type { Role } from './state/roles.ts'
import { warnOfQuorum } from './warnings.ts'

/*
 * The first leader of a quorum generates its id, which the log records from then on. A node belongs to that quorum permanently
 * once it knows that part of its log is committed.
 *
 * Voters that lost their disks together do not know the id. They could bootstrap a second quorum in the same cluster, whose
 * leader would make the others truncate committed records. So requests name their quorum, and a node of another one refuses
 * them without changing any state.
 */

/** The envelope of a candidate or leader. An electable node has the record that names the quorum, if that is committed. */
export function envelopeOfLeader(replica: Replica): Envelope {
  return envelope(replica, replica.voterHistory.quorumId)
}

/** The envelope of a follower. The quorum id in its log counts only once part of the log is committed. */
export function envelopeOfFollower(replica: Replica): Envelope {
  return envelope(replica, replica.quorumId)
}

function envelope({ config, epoch }: Replica, quorumId: string | undefined): Envelope {
  return { clusterId: config.clusterId, epoch, ...(quorumId === undefined ? {} : { quorumId }) }
}

/** Whether `request` names a different quorum than the one that this node belongs to or leads. */
export function isOfOtherQuorum(replica: Replica, role: Role, request: RaftRequest): boolean {
  const isFetch = request.type === 'fetch' || request.type === 'fetch-snapshot'
  const leads = isFetch && role.name === 'leader'
  const own = leads ? replica.voterHistory.quorumId : replica.quorumId
  return own !== undefined && request.quorumId !== undefined && request.quorumId !== own
}

/**
 * Handles the quorum id in a peer's response. If nothing in this node's log is known to be committed, it joins that quorum: it
 * votes for no log of another quorum, and starts elections only once its own log belongs to this one.
 */
export function meetQuorum(
  replica: Replica,
  role: Role,
  { to }: SentRequest,
  { quorumId, leaderId }: RaftResponse,
): void {
  if (quorumId === undefined || replica.quorumId !== undefined || role.name === 'leader') return
  replica.joinQuorum(quorumId)
  if (leaderId === undefined && replica.isVoter) warnOfQuorum(replica, to, quorumId)
}
