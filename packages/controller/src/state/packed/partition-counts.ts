import { type OrderedMap, orderedMap } from '@quorate/store/internal-rows'
import type { PartitionSummary } from './packed-partition.ts'
import { TopicTally } from './topic-tally.ts'

/** A counter that its owner changes in place. */
interface Tally {
  count: number
}

/** Counts over all partitions, kept current so that no query needs a scan. A change to a published image works on a copy. */
export class PartitionCounts {
  size = 0
  /** Partitions with a reassignment in progress. */
  reassigning = 0
  /** Partitions that are not led by their preferred replica. */
  misled = 0
  readonly offline: TopicTally
  readonly underReplicated: TopicTally
  readonly ledRemembering: TopicTally
  /** By broker; -1 counts partitions without a leader. */
  #leaderships: OrderedMap<Tally>
  /** The tallies that no older copy shares. */
  #ownTallies: Map<number, Tally> | undefined
  /** By topic: partitions with eligible leader replicas or a last known leader. Most topics have none. */
  #remembering: OrderedMap<number>

  constructor(
    leaderships: OrderedMap<Tally> = orderedMap(),
    remembering: OrderedMap<number> = orderedMap(),
    offline = new TopicTally(),
    underReplicated = new TopicTally(),
    ledRemembering = new TopicTally(),
  ) {
    this.offline = offline
    this.underReplicated = underReplicated
    this.ledRemembering = ledRemembering
    this.#leaderships = leaderships
    this.#remembering = remembering
  }

  copy(): PartitionCounts {
    const copy = new PartitionCounts(
      this.#leaderships,
      this.#remembering,
      this.offline.copy(),
      this.underReplicated.copy(),
      this.ledRemembering.copy(),
    )
    copy.size = this.size
    copy.reassigning = this.reassigning
    copy.misled = this.misled
    return copy
  }

  /** The number of partitions that a broker leads; for -1, those without a leader. */
  leaderships(brokerId: number): number {
    return this.#leaderships.get(brokerId)?.count ?? 0
  }

  /** Topics with partitions that have eligible or last known leaders. */
  remembering(): readonly string[] {
    return Array.from(this.#remembering.entries(), ([topicId]) => topicId as string)
  }

  /** Counts the change of a partition from `before` to `after`; undefined means that it does not exist. */
  change(
    topicId: string,
    before: PartitionSummary | undefined,
    after: PartitionSummary | undefined,
    owner: object,
  ): void {
    this.size += oneIf(after !== undefined) - oneIf(before !== undefined)
    this.reassigning += oneIf(after?.isReassigning) - oneIf(before?.isReassigning)
    this.misled += oneIf(after?.isMisled) - oneIf(before?.isMisled)
    this.underReplicated.add(
      topicId,
      oneIf(after?.isUnderReplicated) - oneIf(before?.isUnderReplicated),
      owner,
    )
    if (before?.leader !== after?.leader) {
      this.offline.add(topicId, oneIf(after?.leader === -1) - oneIf(before?.leader === -1), owner)
      if (before !== undefined) this.#addLeadership(before.leader, -1)
      if (after !== undefined) this.#addLeadership(after.leader, 1)
    }
    this.ledRemembering.add(topicId, oneIf(isLedRemembering(after)) - oneIf(isLedRemembering(before)), owner)
    const remembers = oneIf(after?.isRemembering) - oneIf(before?.isRemembering)
    if (remembers === 0) return
    const count = (this.#remembering.get(topicId) ?? 0) + remembers
    this.#remembering =
      count === 0 ? this.#remembering.delete(topicId, owner) : this.#remembering.set(topicId, count, owner)
  }

  #addLeadership(brokerId: number, change: number): void {
    this.#ownTallies ??= new Map()
    let tally = this.#ownTallies.get(brokerId)
    if (tally === undefined) {
      tally = { count: this.leaderships(brokerId) }
      this.#ownTallies.set(brokerId, tally)
      this.#leaderships = this.#leaderships.set(brokerId, tally, this.#ownTallies)
    }
    tally.count += change
  }
}

export function isLedRemembering(summary: PartitionSummary | undefined): boolean {
  return summary !== undefined && summary.isRemembering && summary.leader !== -1
}

const oneIf = (isSo: boolean | undefined): number => (isSo === true ? 1 : 0)
