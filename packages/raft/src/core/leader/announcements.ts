import type { BeginQuorumEpochRequest, NodeId, Voter } from '../../messages.ts'
import { envelopeOfLeader } from '../quorum-membership.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { progressOfVoter } from './progress.ts'

/** Announces this epoch's leader to the voters that are not fetching (KIP-595). */
export function announce(replica: Replica, role: Leader): void {
  const { fetchTimeoutMs } = replica.config
  for (const voter of replica.otherVoters()) {
    const lastFetchMs = progressOfVoter(role, voter)?.lastFetchMs ?? -Infinity
    if (replica.now - lastFetchMs < fetchTimeoutMs / 2) continue
    replica.outbox.send(voter.id, announcement(replica, voter))
  }
  role.announceMs = replica.now + fetchTimeoutMs / 2
}

/** The request that tells `voter` that this node leads. */
export function announcement(replica: Replica, voter: Voter): BeginQuorumEpochRequest {
  const leaderEndpoints = replica.self?.endpoints
  return {
    type: 'begin-quorum-epoch',
    ...envelopeOfLeader(replica),
    leaderId: replica.config.id,
    ...(leaderEndpoints === undefined ? {} : { leaderEndpoints }),
    voterId: voter.id,
    ...(voter.directoryId === undefined ? {} : { voterDirectoryId: voter.directoryId }),
  }
}

/** An announcement failed. The voter may be starting, so it is retried soon. */
export function onAnnounceFailure(replica: Replica, role: Leader, voter: NodeId): void {
  if (role.progress.has(voter)) return
  role.announceMs = Math.min(role.announceMs, replica.now + replica.config.retryBackoffMs * 10)
}
