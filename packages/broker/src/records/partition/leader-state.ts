import type { Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { OfflineDirectory } from '@quorate/controller'
import { isBelowMinimum } from '@quorate/controller/internal'
import type { Partition } from '../../delta-applier/local-partitions.ts'

/** The metadata of a partition that its leader acts on. */
export type LedPartition = Pick<
  Partition,
  'isr' | 'leader' | 'leaderEpoch' | 'leaderRecoveryState' | 'partitionEpoch' | 'replicas'
> &
  Partial<Pick<Partition, 'addingReplicas' | 'directories' | 'eligibleLeaderReplicas' | 'removingReplicas'>>

/** What a leader's decisions depend on beside its own state. */
export interface LeaderFacts {
  /** Monotonic milliseconds. */
  readonly nowMs: number
  readonly maxLagMs: number
  readonly minInsyncReplicas: number
  /** Whether a broker is registered with this epoch, unfenced and not shutting down (KIP-841, KIP-903). */
  readonly isEligible: (brokerId: number, brokerEpoch: number) => boolean
  /** Whether a broker is fenced or shutting down. The controller leaves it to the leader to remove it from the ISR. @default none is */
  readonly isAway?: (brokerId: number) => boolean
}

/** An ISR that the leader asks the controller for. A broker epoch of -1 is not checked. */
export interface IsrChange {
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly newIsr: { readonly brokerId: number; readonly brokerEpoch: number }[]
}

/** A fetch of a follower whose log is a prefix of the leader's. */
export interface FollowerFetch {
  readonly brokerId: number
  readonly brokerEpoch: number
  readonly fetchOffset: Offset
  readonly logStartOffset: Offset
  /** The end of the compacted part of its log. @default 0 */
  readonly cleanOffset?: Offset
}

interface Follower {
  brokerEpoch: number
  /** Both offsets are -1 until it has fetched in this leader epoch. */
  startOffset: Offset
  endOffset: Offset
  cleanOffset: Offset
  /** The last time at which it is known to have had all of the leader's records. */
  caughtUpMs: number
  /** `caughtUpMs` does not count until it is renewed. See {@link forgetPace}. */
  mustCatchUp: boolean
  fetchedMs: number
  leaderEndAtFetch: Offset
  /** It has reported that it cannot store more, or that it may have lost what it has fetched. */
  isUnfit: boolean
}

const unfit: ReadonlySet<string | undefined> = new Set([OfflineDirectory.diskFull, OfflineDirectory.inDoubt])

/**
 * The replication state of a partition's leader during one leader epoch: follower progress, the high watermark and ISR changes.
 * Deterministic and without I/O: report events, then call {@link LeaderState.decide}.
 */
export class LeaderState {
  readonly epochStartOffset: Offset
  #partition: LedPartition
  #endOffset: Offset
  #highWatermark: Offset
  #proposal: IsrChange | undefined
  readonly #followers = new Map<number, Follower>()

  constructor(
    partition: LedPartition,
    log: { readonly endOffset: Offset; readonly highWatermark: Offset },
    nowMs: number,
  ) {
    this.#partition = partition
    this.epochStartOffset = this.#endOffset = log.endOffset
    this.#highWatermark = log.highWatermark
    this.partitionChanged(partition, nowMs)
  }

  get leaderEpoch(): number {
    return this.#partition.leaderEpoch
  }

  get highWatermark(): Offset {
    return this.#highWatermark
  }

  /** The end of the committed records that every replica has, also those outside the ISR. */
  get replicatedOffset(): Offset {
    const ends = this.#partition.replicas.map((id) => this.#followers.get(id)?.endOffset ?? this.#endOffset)
    return Math.max(0, Math.min(this.#highWatermark, ...ends))
  }

  /** The ISR change whose outcome is not known yet. */
  get proposal(): IsrChange | undefined {
    return this.#proposal
  }

  /** When a lagging follower stops counting as keeping up, or `Infinity`. Until then, only an event can lead to another decision. */
  deadlineMs(facts: LeaderFacts): number {
    let deadlineMs = Infinity
    for (const follower of this.#followers.values())
      if (follower.endOffset !== this.#endOffset && this.#isKeepingUp(follower, facts))
        deadlineMs = Math.min(deadlineMs, follower.caughtUpMs + facts.maxLagMs)
    return deadlineMs
  }

  hasFollower(brokerId: number): boolean {
    return this.#followers.has(brokerId)
  }

  /** Whether the high watermark waits for a follower. */
  awaits(brokerId: number, facts: LeaderFacts): boolean {
    const follower = this.#followers.get(brokerId)
    return follower !== undefined && this.#isAwaited(brokerId, follower, facts)
  }

  isUnderMinIsr(minInsyncReplicas: number): boolean {
    return isBelowMinimum(this.#partition, minInsyncReplicas)
  }

  /** The lowest start offset in the ISR, given the leader's own. */
  lowWatermark(startOffset: Offset): Offset {
    return Math.min(...this.#partition.isr.map((id) => this.#followers.get(id)?.startOffset ?? startOffset))
  }

  /** The end of what every replica has compacted, also those outside the ISR, given the leader's own. */
  compactedOffset(cleanOffset: Offset): Offset {
    let offset = cleanOffset
    for (const id of this.#partition.replicas)
      offset = Math.min(offset, this.#followers.get(id)?.cleanOffset ?? offset)
    return offset
  }

  /** The metadata changed within this leader epoch. */
  partitionChanged(partition: LedPartition, nowMs: number): void {
    assertInvariant(partition.leaderEpoch === this.leaderEpoch, 'a leader state covers one leader epoch')
    // The controller has accepted the proposal, or can no longer accept it.
    if (partition.partitionEpoch !== this.#proposal?.partitionEpoch) this.#proposal = undefined
    for (const brokerId of this.#partition.isr) {
      const follower = this.#followers.get(brokerId)
      if (follower !== undefined && !partition.isr.includes(brokerId)) forgetPace(follower)
    }
    this.#partition = partition
    for (const brokerId of partition.replicas) {
      if (brokerId === partition.leader || this.#followers.has(brokerId)) continue
      this.#followers.set(brokerId, {
        brokerEpoch: -1,
        startOffset: -1,
        endOffset: -1,
        cleanOffset: 0,
        caughtUpMs: partition.isr.includes(brokerId) ? nowMs : -Infinity,
        mustCatchUp: false,
        fetchedMs: -Infinity,
        leaderEndAtFetch: Infinity,
        isUnfit: false,
      })
    }
    for (const [brokerId, follower] of this.#followers)
      follower.isUnfit = unfit.has(partition.directories?.[partition.replicas.indexOf(brokerId)])
  }

  /** The leader's log is durable up to `endOffset`. */
  appended(endOffset: Offset, nowMs: number): void {
    assertInvariant(endOffset >= this.#endOffset, 'a leader never truncates its log')
    for (const follower of this.#followers.values())
      if (follower.endOffset === this.#endOffset) caughtUp(follower, nowMs)
    this.#endOffset = endOffset
  }

  fetched(fetch: FollowerFetch, nowMs: number): void {
    const { brokerId, brokerEpoch, fetchOffset, logStartOffset, cleanOffset = 0 } = fetch
    const follower = this.#followers.get(brokerId)!
    const startsOver = brokerEpoch !== follower.brokerEpoch || fetchOffset < follower.endOffset
    if (startsOver && !this.#partition.isr.includes(brokerId)) forgetPace(follower)
    if (fetchOffset >= this.#endOffset) caughtUp(follower, nowMs)
    // Under constant load a healthy follower is always one response behind.
    else if (fetchOffset >= follower.leaderEndAtFetch) caughtUp(follower, follower.fetchedMs)
    follower.brokerEpoch = brokerEpoch
    follower.startOffset = logStartOffset
    follower.endOffset = fetchOffset
    follower.cleanOffset = Math.max(0, Math.min(cleanOffset, fetchOffset))
    follower.fetchedMs = nowMs
    follower.leaderEndAtFetch = this.#endOffset
  }

  /** The controller rejected `proposal` and left the partition unchanged. */
  rejected(proposal: IsrChange): void {
    if (this.#proposal?.newIsr === proposal.newIsr) this.#proposal = undefined
  }

  /** Advances the high watermark, and returns an ISR change if a new one must be sent. */
  decide(facts: LeaderFacts): IsrChange | undefined {
    if (this.#partition.isr.length <= this.#followers.size) this.#forgetPaceOfAway(facts)
    const isUnderMinIsr = this.isUnderMinIsr(facts.minInsyncReplicas)
    if (isUnderMinIsr) this.#restorePaceOfComplete(facts)
    const proposal = this.#proposal === undefined ? (this.#proposal = this.#propose(facts)) : undefined
    // Eligible leader replicas have every committed record only because nothing is committed without them (KIP-966).
    if (isUnderMinIsr) return proposal
    let replicated = this.#endOffset
    for (const [brokerId, follower] of this.#followers)
      if (this.#isAwaited(brokerId, follower, facts)) replicated = Math.min(replicated, follower.endOffset)
    this.#highWatermark = Math.max(this.#highWatermark, replicated)
    return proposal
  }

  /** `appended` takes a follower that had every record for caught up, even if its broker has been fenced since. */
  #forgetPaceOfAway({ isAway }: LeaderFacts): void {
    for (const [brokerId, follower] of this.#followers)
      if (!this.#partition.isr.includes(brokerId) && isAway?.(brokerId) === true) forgetPace(follower)
  }

  /** Producers with acks=all fail until a follower rejoins, so they must not wait for a throttled copy of uncommitted records. */
  #restorePaceOfComplete(facts: LeaderFacts): void {
    for (const [brokerId, follower] of this.#followers)
      if (this.#mayJoin(brokerId, follower, facts)) follower.mustCatchUp = false
  }

  /** The controller may have added a proposed member already, and may not have removed a member yet. */
  #isAwaited(brokerId: number, follower: Follower, facts: LeaderFacts): boolean {
    if (this.#partition.isr.includes(brokerId)) return true
    if (this.#proposal?.newIsr.some((member) => member.brokerId === brokerId) === true) return true
    // Otherwise the high watermark would stay ahead of a follower that is about to join.
    return this.#isKeepingUp(follower, facts) && facts.isEligible(brokerId, follower.brokerEpoch)
  }

  #isKeepingUp(
    { endOffset, caughtUpMs, mustCatchUp, isUnfit }: Follower,
    { nowMs, maxLagMs }: LeaderFacts,
  ): boolean {
    return !isUnfit && (endOffset === this.#endOffset || (!mustCatchUp && nowMs - caughtUpMs <= maxLagMs))
  }

  #belongsInIsr(brokerId: number, facts: LeaderFacts): boolean {
    const follower = this.#followers.get(brokerId)
    if (follower === undefined) return true
    if (!this.#isKeepingUp(follower, facts)) return false
    if (this.#partition.isr.includes(brokerId)) return facts.isAway?.(brokerId) !== true
    return this.#mayJoin(brokerId, follower, facts)
  }

  #mayJoin(brokerId: number, follower: Follower, facts: LeaderFacts): boolean {
    // A new leader's high watermark can be below what its predecessor committed.
    const committed = Math.max(this.#highWatermark, this.epochStartOffset)
    return follower.endOffset >= committed && facts.isEligible(brokerId, follower.brokerEpoch)
  }

  #propose(facts: LeaderFacts): IsrChange | undefined {
    const { isr, replicas, leaderEpoch, partitionEpoch, leaderRecoveryState } = this.#partition
    const isCurrent = replicas.every((id) => this.#belongsInIsr(id, facts) === isr.includes(id))
    if (isCurrent && leaderRecoveryState === 0) return undefined
    const newIsr = replicas
      .filter((brokerId) => this.#belongsInIsr(brokerId, facts))
      .map((brokerId) => ({
        brokerId,
        brokerEpoch: isr.includes(brokerId) ? -1 : this.#followers.get(brokerId)!.brokerEpoch,
      }))
    return { leaderEpoch, partitionEpoch, newIsr }
  }
}

function caughtUp(follower: Follower, atMs: number): void {
  follower.caughtUpMs = Math.max(follower.caughtUpMs, atMs)
  follower.mustCatchUp = false
}

/**
 * A follower that has left the ISR, restarted or lost records must catch up before it counts as keeping up again. Otherwise the high
 * watermark would wait for its whole backlog, and no throttle would apply to that.
 */
function forgetPace(follower: Follower): void {
  follower.mustCatchUp = true
  follower.leaderEndAtFetch = Infinity
}
