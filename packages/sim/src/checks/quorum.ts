import type { NodeId, RaftStatus, Voter } from '@quorate/raft'
import { check } from './violation.ts'
import { areSame } from './voters.ts'

/** Milliseconds of true time that a leader may be late. */
const slackMs = 5

/**
 * Whether the process with this `status` may count a fetch of node `from` for its quorum: it is the leader, and the fetch does
 * not come from a different disk than that voter's. A non-voter may still become a voter.
 */
export function mayCount(
  status: Pick<RaftStatus, 'role' | 'epoch' | 'voters'> | undefined,
  from: NodeId,
  request: { readonly epoch: number; readonly replicaDirectoryId: string; readonly isJoiner?: true },
): boolean {
  if (status?.role !== 'leader' || status.epoch !== request.epoch) return false
  const voter = status.voters.find(({ id }) => id === from)
  if (voter === undefined) return true
  if (voter.directoryId === undefined) return request.isJoiner !== true
  return voter.directoryId === request.replicaDirectoryId
}

/** What the check must know about the run. */
export interface QuorumCheckOptions {
  readonly fetchTimeoutMs: number
  /** How slow the slowest clock runs. */
  readonly minClockRate: number
}

/** An epoch, as its leader was seen in it. */
interface Leadership {
  readonly sinceMs: number
  readonly fetchedMs: Map<NodeId, number>
  voters: readonly Voter[]
  /** Since when they are the voters. */
  votersSinceMs: number
}

/**
 * Verifies check-quorum: a leader without fetches from a majority must resign within 1.5 fetch timeouts.
 *
 * A leader that stays longer keeps its clients waiting, and delays the election of one that could serve them.
 */
export class QuorumCheck {
  readonly #limitMs: number
  /** Since when each leader leads, and when each voter fetched from it last, by epoch. */
  readonly #leaderships = new Map<number, Leadership>()

  constructor(options: QuorumCheckOptions) {
    this.#limitMs = (1.5 * options.fetchTimeoutMs + 1) / options.minClockRate + slackMs
  }

  /** A fetch of `epoch` reached the process that may lead it. */
  onFetch(epoch: number, from: NodeId, nowMs: number): void {
    this.#leaderships.get(epoch)?.fetchedMs.set(from, nowMs)
  }

  /** When each voter fetched last in `epoch`. */
  fetchedMs(epoch: number): ReadonlyMap<NodeId, number> {
    return this.#leaderships.get(epoch)?.fetchedMs ?? new Map()
  }

  /** A leader's state. @param runningSinceMs - when its process last began to run, as after SIGCONT */
  onLeader(status: RaftStatus, nowMs: number, runningSinceMs: number): void {
    const leadership = this.#leaderships.get(status.epoch)
    if (leadership === undefined) {
      const { voters } = status
      this.#leaderships.set(status.epoch, {
        sinceMs: nowMs,
        fetchedMs: new Map(),
        voters,
        votersSinceMs: nowMs,
      })
      return
    }
    const { voters } = status
    if (!areSame(voters, leadership.voters)) {
      leadership.voters = voters
      leadership.votersSinceMs = nowMs
    }
    const heard = voters
      .map(({ id }) => (id === status.id ? nowMs : (leadership.fetchedMs.get(id) ?? leadership.sinceMs)))
      .toSorted((a, b) => b - a)
    // A leader whose voters changed notices the loss of its quorum at its next check.
    const majorityHeardMs = Math.max(heard[Math.floor(voters.length / 2)] ?? nowMs, leadership.votersSinceMs)
    const silentMs = nowMs - majorityHeardMs
    check(
      silentMs <= this.#limitMs || nowMs - runningSinceMs < slackMs,
      'a leader without a quorum resigns',
      () =>
        `node ${status.id} leads epoch ${status.epoch} after ${silentMs.toFixed(0)} ms without a majority`,
    )
  }
}
