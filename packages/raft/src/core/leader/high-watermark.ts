import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { heldByMajority } from '../voters/quorum.ts'

/** Commits what a majority holds. Called only when this node's disk or a follower has advanced. */
export function advanceHighWatermark(replica: Replica, role: Leader): void {
  const { voters, self, log } = replica
  const held = heldByMajority(
    voters,
    { self, progress: role.progress },
    { own: log.durableEndOffset, of: ({ endOffset }) => endOffset, none: 0 },
  )
  // Only records of the leader's own epoch count (Raft §5.4.2). A majority without this node may be ahead of its disk, but it
  // commits and applies only what it holds itself.
  if (held > role.epochStart) replica.commit(held)
}
