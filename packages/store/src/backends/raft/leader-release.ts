import type { Cancel, Clock } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import type { Trouble } from '../../problems/problem.ts'
import { olderLeaderTrouble } from '../../problems/older-leader.ts'

/** How a node reaches the others, whatever their release. */
export interface ReleaseLink {
  /** Whether node `id` runs a release before 0.13. @throws if it does not respond */
  runsOlderRelease(id: NodeId): Promise<boolean>
  /** Asks a leader of such a release to hand over to the voter `to`. */
  requestLeadership(leaderId: NodeId, to: NodeId): Promise<void>
}

/** Dependencies of a {@link LeaderRelease}. */
export interface LeaderReleaseOptions {
  readonly nodeId: NodeId
  readonly link: ReleaseLink
  readonly voters: () => readonly NodeId[]
  readonly clock: Clock
}

const retryMs = 1_000

/**
 * Finds out whether the leader runs a release before 0.13. A follower can replicate from such a leader, but cannot send it a command.
 *
 * If most voters are current, they ask it for the leadership. Refusing it votes instead would leave no leader when it has the longest log.
 * A minority does not ask, because it would then refuse the clients of a working cluster.
 */
export class LeaderRelease {
  trouble: Trouble | undefined
  readonly #options: LeaderReleaseOptions
  /** The nodes that were current when they last responded. A voter that has just failed still counts. */
  readonly #currentNodes: Set<NodeId>
  /** Identifies the latest check. */
  #latest = {}
  #cancel: Cancel | undefined

  constructor(options: LeaderReleaseOptions) {
    this.#options = options
    this.#currentNodes = new Set([options.nodeId])
  }

  /** Call it at each change of leader. One response holds until then, because a process that is upgraded ends its term. */
  check(leaderId: NodeId | undefined): void {
    this.#latest = {}
    this.#cancel?.()
    this.trouble = undefined
    if (leaderId !== undefined) this.#examine(leaderId, this.#latest)
  }

  /** Whether the current voters replace an older leader, so that calls should wait as they do for an election. */
  async replacesOlderLeader(): Promise<boolean> {
    const voters = this.#options.voters()
    const others = voters.filter((id) => id !== this.#options.nodeId)
    // A voter that does not respond keeps its last known release. STORE_VOTER_AWAY reports it.
    await Promise.allSettled(others.map((id) => this.#isOlder(id)))
    return voters.filter((id) => this.#currentNodes.has(id)).length > voters.length / 2
  }

  #examine(leaderId: NodeId, check: object): void {
    const { nodeId, link, voters, clock } = this.#options
    const isLatest = (): boolean => check === this.#latest
    const repeat = (): void => {
      if (isLatest()) this.#cancel = clock.setTimer(retryMs, () => this.#examine(leaderId, check))
    }
    this.#isOlder(leaderId)
      .then(async (isOlder) => {
        if (!isOlder || !isLatest()) return
        this.trouble = olderLeaderTrouble(leaderId)
        if (voters().includes(nodeId) && (await this.replacesOlderLeader()) && isLatest())
          await link.requestLeadership(leaderId, nodeId)
        repeat()
      })
      // STORE_NO_LEADER reports a leader that does not respond, and `trouble` one that does not hand over.
      .catch(repeat)
  }

  async #isOlder(id: NodeId): Promise<boolean> {
    const isOlder = await this.#options.link.runsOlderRelease(id)
    if (isOlder) this.#currentNodes.delete(id)
    else this.#currentNodes.add(id)
    return isOlder
  }
}
