import type { NodeId, Voter } from '@quorate/raft'
import { check } from './violation.ts'

/** Milliseconds of true time that a leader may be late. */
const slackMs = 5

/** What the check must know about the run. */
export interface DiskStallCheckOptions {
  readonly fetchTimeoutMs: number
  readonly diskStallTimeoutMs: number
  /** How slow the slowest clock runs. */
  readonly minClockRate: number
}

/** An observed leader. */
interface SeenLeader {
  readonly id: NodeId
  /** The voters that it counts on. */
  readonly voters: readonly Voter[]
  readonly nowMs: number
  /** Since when its disk has worked on the oldest pending write, on the run's clock; `undefined` if there is none. */
  readonly writingSinceMs: number | undefined
  /** When its process last began to run. */
  readonly runningSinceMs: number
  readonly fetchedMs: ReadonlyMap<NodeId, number>
}

/** A run of a voter's fetches without a gap long enough for the leader to count it as absent. */
interface Presence {
  readonly sinceMs: number
  readonly lastMs: number
}

/**
 * A leader whose disk stalls, while a majority without it is fetching, must resign.
 *
 * Both conditions must last: the disk has its timeout, and a leader that had to stay checks again after half a fetch timeout.
 */
export class DiskStallCheck {
  readonly #options: DiskStallCheckOptions
  /** Since when each leader was seen to have a majority without itself. */
  readonly #othersReadySinceMs = new Map<NodeId, number>()
  /** By leader and voter. */
  readonly #presences = new Map<NodeId, Map<NodeId, Presence>>()

  constructor(options: DiskStallCheckOptions) {
    this.#options = options
  }

  onLeader({ id, voters, nowMs, writingSinceMs, runningSinceMs, fetchedMs }: SeenLeader): void {
    const { fetchTimeoutMs, diskStallTimeoutMs, minClockRate } = this.#options
    const silenceMs = fetchTimeoutMs * minClockRate
    const recentMs = nowMs - silenceMs
    const presences = this.#presencesOf(id, fetchedMs, silenceMs)
    const fetching = voters.filter((voter) => voter.id !== id && (fetchedMs.get(voter.id) ?? -1) > recentMs)
    if (fetching.length * 2 <= voters.length || writingSinceMs === undefined) {
      this.#othersReadySinceMs.delete(id)
      return
    }
    const sinceMs = this.#othersReadySinceMs.getOrInsert(id, nowMs)
    // The leader may have checked during a gap that has ended since, so the latest gap counts.
    const silentMs = Math.max(...fetching.map((voter) => presences.get(voter.id)?.sinceMs ?? nowMs))
    const begunMs = Math.max(writingSinceMs, sinceMs, silentMs, runningSinceMs)
    const limitMs = (diskStallTimeoutMs + fetchTimeoutMs / 2) / minClockRate + slackMs
    check(
      nowMs - begunMs <= limitMs,
      'a leader whose disk stalls resigns',
      () => `node ${id} leads, and its disk has not finished a write for ${(nowMs - begunMs).toFixed(0)} ms`,
    )
  }

  /** Updates the presence of the voters that fetch from `leader`, from their last fetch times in `fetchedMs`. */
  #presencesOf(
    leader: NodeId,
    fetchedMs: ReadonlyMap<NodeId, number>,
    silenceMs: number,
  ): ReadonlyMap<NodeId, Presence> {
    const before = this.#presences.get(leader)
    const presences = new Map<NodeId, Presence>()
    for (const [voter, lastMs] of fetchedMs) {
      const known = before?.get(voter)
      const isKept = known !== undefined && lastMs - known.lastMs <= silenceMs
      presences.set(voter, { sinceMs: isKept ? known.sinceMs : lastMs, lastMs })
    }
    this.#presences.set(leader, presences)
    return presences
  }
}
