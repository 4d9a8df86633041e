import type { Address } from '@quorate/transport'
import type { Member, QuorumView } from './quorum-view.ts'

/** Lists and changes the members of a quorum while it runs. It works on any node. */
export interface Members {
  /** This node's local view. It needs no leader. */
  view(): QuorumView
  /** The leader's view, ordered by id: all voters, and recently seen observers. @throws STORE_NO_LEADER */
  list(): Promise<readonly Member[]>
  /**
   * Makes this node a voter once it has caught up. It replaces a voter with the same id whose disk is lost.
   *
   * @throws STORE_MEMBERS_REFUSED (the node does not catch up, or another change is in progress), STORE_NO_LEADER;
   *   STORE_OUTCOME_UNKNOWN: check with `list`
   */
  join(): Promise<void>
  /**
   * Makes a running observer a voter. `address` is where the other nodes reach it.
   *
   * @throws what `join` throws
   */
  add(id: number, address: Address): Promise<void>
  /**
   * Removes a voter, running or not. A running one continues as an observer. The leader refuses unless a majority of the remaining
   * voters responds, because writes would stop; `force` removes the voter regardless.
   *
   * @throws what `join` throws
   */
  remove(id: number, options?: { readonly force?: boolean }): Promise<void>
  /**
   * Transfers leadership to `to`, or to the fit voter with the longest log. That takes one election. If a voter other than `to`
   * wins, the call tries again for `commandTimeoutMs`, and then fails with STORE_MEMBERS_REFUSED.
   *
   * @returns the new leader
   * @throws what `join` throws
   */
  transferLeadership(to?: number): Promise<number>
}
