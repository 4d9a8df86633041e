import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { heldByMajority } from '../voters/quorum.ts'
import { forgetObservers } from './contact.ts'

export function checkQuorumTimeoutMs(replica: Replica): number {
  return replica.config.fetchTimeoutMs * 1.5
}

/**
 * Whether a majority fetched within the timeout. If so, schedules the next check for when the first of them would time out.
 *
 * A follower whose responses are lost keeps fetching, and acknowledges nothing. If it counted, the leader would stay without
 * committing, and the followers that hear it would refuse every pre-vote.
 */
export function extendQuorum(replica: Replica, role: Leader): boolean {
  const { voters } = replica
  const majorityFetchedMs = heldByMajority(
    voters,
    { self: replica.self, progress: role.progress },
    {
      own: replica.now,
      of: ({ doubtsSinceMs, lastFetchMs }) => doubtsSinceMs ?? lastFetchMs,
      none: -Infinity,
    },
  )
  role.checkQuorumMs = majorityFetchedMs + checkQuorumTimeoutMs(replica)
  forgetObservers(replica, role)
  return role.checkQuorumMs > replica.now
}
