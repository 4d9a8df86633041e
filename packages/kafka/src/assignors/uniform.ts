import type { Assignment, Assignor, Cohort, Topic } from './assignor.ts'
import { Share } from './share.ts'

/** Long chains of overlapping subscriptions converge slowly. After this many steps, the next run continues the balancing. */
const maxSteps = 1_000_000

/** A topic while the assignor runs. */
interface Pool extends Topic {
  readonly isTaken: Uint8Array
  /** The subscribed cohorts, each in ascending order of load. */
  readonly cohorts: (readonly Share[])[]
  /** The least load that the last search found, and the cohort that had it. */
  floor: number
  cursor: number
  /** The last cohort that was found to subscribe. */
  subscriber: Cohort
}

/**
 * Balances the number of partitions: no member has a partition that a subscriber with two fewer could take. Members keep their
 * previous partitions where they can. If all have the same subscription, the fewest possible partitions move.
 */
export const uniform: Assignor = (cohorts) => new UniformRun(cohorts).assign()

class UniformRun {
  readonly #pools = new Map<string, Pool>()
  readonly #shares: Share[]
  #steps = 0

  constructor(cohorts: readonly Cohort[]) {
    this.#shares = cohorts.flatMap((cohort) => {
      const pools = cohort.topics.map((topic) => this.#poolOf(topic, cohort))
      const shares = Share.order(
        cohort.members.map(({ memberId, target }) => new Share(memberId, this.#retain(target, cohort))),
      )
      for (const pool of pools) pool.cohorts.push(shares)
      return shares
    })
  }

  assign(): ReadonlyMap<string, Assignment> {
    // Topics with few subscribers go first, so that the others can even out the loads.
    for (const pool of [...this.#pools.values()].toSorted((a, b) => a.cohorts.length - b.cohorts.length))
      for (let partition = 0; partition < pool.partitionCount; partition++)
        if (pool.isTaken[partition] === 0) this.#leastLoaded(pool).add(pool.topicId, partition)
    this.#steps = 0
    while (this.#balance() && this.#steps < maxSteps);
    return new Map(this.#shares.map((share) => [share.memberId, share.finish()]))
  }

  #poolOf({ topicId, partitionCount }: Topic, subscriber: Cohort): Pool {
    const pool = this.#pools.getOrInsertComputed(topicId, () => {
      const isTaken = new Uint8Array(partitionCount)
      return { topicId, partitionCount, isTaken, cohorts: [], floor: -1, cursor: 0, subscriber }
    })
    pool.subscriber = subscriber
    return pool
  }

  /** The part of a previous assignment that is still valid. */
  #retain(previous: Assignment, cohort: Cohort): Assignment {
    let changed: Map<string, readonly number[]> | undefined
    for (const [topicId, partitions] of previous) {
      const pool = this.#pools.get(topicId)
      const valid =
        pool?.subscriber === cohort ? partitions.filter((partition) => pool.isTaken[partition] === 0) : []
      for (const partition of valid) pool!.isTaken[partition] = 1
      if (valid.length === partitions.length) continue
      changed ??= new Map(previous)
      if (valid.length > 0) changed.set(topicId, valid)
      else changed.delete(topicId)
    }
    return changed ?? previous
  }

  /** The search ends early at a subscriber that is as low as the last result. */
  #leastLoaded(pool: Pool): Share {
    const { cohorts, cursor } = pool
    let least = cohorts[cursor]![0]!
    for (let offset = 1; offset < cohorts.length && least.load > pool.floor; offset++, this.#steps++) {
      const index = (cursor + offset) % cohorts.length
      if (cohorts[index]![0]!.load >= least.load) continue
      least = cohorts[index]![0]!
      pool.cursor = index
    }
    pool.floor = least.load
    return least
  }

  /** Lowers the most loaded members level by level. @returns whether any partition moved */
  #balance(): boolean {
    for (const pool of this.#pools.values()) pool.floor = -1
    const waiting = this.#shares.toSorted((a, b) => a.load - b.load)
    const lowest = waiting[0]?.load ?? 0
    let donors: Iterator<void>[] = []
    let hasMoved = false
    for (let level = waiting.at(-1)?.load ?? 0; level > lowest + 1; level--, this.#steps++) {
      while ((waiting.at(-1)?.load ?? 0) >= level) donors.push(this.#donate(waiting.pop()!))
      donors = donors.filter((donor) => donor.next().done !== true)
      hasMoved ||= donors.length > 0
    }
    return hasMoved
  }

  /** Moves one partition for each step of the iterator. It takes the topics in turn, which spreads each over the members. */
  *#donate(donor: Share): Generator<void, void, undefined> {
    for (let topicIds = donor.topicIds(); topicIds.length > 0;) {
      const remaining = []
      for (const topicId of topicIds) {
        this.#steps++
        const pool = this.#pools.get(topicId)!
        if (pool.floor > donor.load - 2) continue
        const recipient = this.#leastLoaded(pool)
        if (recipient.load > donor.load - 2) continue
        recipient.add(topicId, donor.take(topicId))
        if (donor.has(topicId)) remaining.push(topicId)
        yield
      }
      topicIds = remaining
    }
  }
}
