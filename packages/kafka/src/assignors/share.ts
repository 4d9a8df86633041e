import type { Assignment } from './assignor.ts'

/** The partitions of one member while the uniform assignor runs. It copies the previous assignment only when that changes. */
export class Share {
  /** The number of partitions. */
  load = 0
  readonly memberId: string
  readonly #previous: Assignment
  #changed: Map<string, number[]> | undefined
  /** The shares of the member's cohort in ascending order of load, and this one's place among them. */
  #peers: Share[] = []
  #index = 0

  constructor(memberId: string, previous: Assignment) {
    this.memberId = memberId
    this.#previous = previous
    for (const partitions of previous.values()) this.load += partitions.length
  }

  /** Sorts the shares of a cohort by load. `add` and `take` keep them in that order. */
  static order(shares: readonly Share[]): readonly Share[] {
    const peers = shares.toSorted((a, b) => a.load - b.load)
    for (const [index, share] of peers.entries()) {
      share.#peers = peers
      share.#index = index
    }
    return peers
  }

  topicIds(): string[] {
    return [...(this.#changed ?? this.#previous).keys()]
  }

  has(topicId: string): boolean {
    return (this.#changed ?? this.#previous).has(topicId)
  }

  add(topicId: string, partition: number): void {
    const topics = this.#writable()
    topics.getOrInsert(topicId, []).push(partition)
    this.#swapWith(this.#firstWithLoad(this.load + 1) - 1)
    this.load++
  }

  /** Removes and returns the topic's most recently added partition, or else its highest. */
  take(topicId: string): number {
    const topics = this.#writable()
    const partitions = topics.get(topicId)!
    if (partitions.length === 1) topics.delete(topicId)
    this.#swapWith(this.#firstWithLoad(this.load))
    this.load--
    return partitions.pop()!
  }

  finish(): Assignment {
    for (const partitions of this.#changed?.values() ?? []) partitions.sort((a, b) => a - b)
    return this.#changed ?? this.#previous
  }

  #writable(): Map<string, number[]> {
    return (this.#changed ??= new Map(
      Array.from(this.#previous, ([topicId, partitions]) => [topicId, [...partitions]]),
    ))
  }

  /** The index of the first peer with at least this load. */
  #firstWithLoad(load: number): number {
    let low = 0
    for (let high = this.#peers.length; low < high;) {
      const middle = (low + high) >> 1
      if (this.#peers[middle]!.load < load) low = middle + 1
      else high = middle
    }
    return low
  }

  #swapWith(index: number): void {
    const other = this.#peers[index]!
    this.#peers[this.#index] = other
    other.#index = this.#index
    this.#peers[index] = this
    this.#index = index
  }
}
