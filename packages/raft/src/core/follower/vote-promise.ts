import type { Replica } from '../state/replica.ts'

/**
 * Read leases: a leader serves reads locally while a majority of voters has promised not to elect another node.
 *
 * A follower that receives a response from its leader promises not to vote or start an election for `durationMs` on its own
 * clock. Its next fetch reports that by echoing the response's round. The promise began after the leader first sent that round,
 * so the leader counts the lease from then, shortened by the maximum clock drift. Times of different clocks are never compared.
 *
 * A refused connection does not end a promise: it justifies a pre-vote, but may come from a firewall. A starting node does not
 * know what it promised, so it withholds its vote for a full duration. A leader that resigns, or responds from a later epoch,
 * releases its followers.
 */
export function extendVotePromise(replica: Replica): void {
  const { readLease } = replica.config
  if (readLease === undefined) return
  replica.promisedUntilMs = Math.max(replica.promisedUntilMs, replica.now + readLease.durationMs)
}

/** Whether this node's promise not to vote is still in force. */
export function isVotePromised(replica: Replica): boolean {
  return replica.now < replica.promisedUntilMs
}

/** The leader resigned, which releases this node from its promise. */
export function endVotePromise(replica: Replica): void {
  replica.promisedUntilMs = -Infinity
}
