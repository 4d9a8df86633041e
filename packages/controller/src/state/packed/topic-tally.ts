import { type OrderedMap, orderedMap } from '@quorate/store/internal-rows'

/** The number of partitions in one condition, in total and by topic. */
export interface TopicCounts {
  readonly total: number
  of(topicId: string): number
  /** The ids of the topics with at least one such partition, in order, after the id `after`. */
  topics(after?: string): Iterable<string>
}

/**
 * Maintains {@link TopicCounts}. A broker failure changes many partitions, topic by topic, so the count of the topic that changed
 * last stays outside the map until another topic changes.
 */
export class TopicTally implements TopicCounts {
  total = 0
  #counts: OrderedMap<number> = orderedMap()
  #openId: string | undefined
  #openCount = 0

  copy(): TopicTally {
    const copy = new TopicTally()
    copy.total = this.total
    copy.#counts = this.#counts
    copy.#openId = this.#openId
    copy.#openCount = this.#openCount
    return copy
  }

  add(topicId: string, change: number, owner: object): void {
    if (change === 0) return
    if (topicId !== this.#openId) {
      this.#close(owner)
      this.#openCount = this.of(topicId)
      this.#openId = topicId
    }
    this.#openCount += change
    this.total += change
  }

  of(topicId: string): number {
    return topicId === this.#openId ? this.#openCount : (this.#counts.get(topicId) ?? 0)
  }

  *topics(after = ''): Generator<string, void, undefined> {
    this.#close({})
    for (const [topicId] of this.#counts.entries({ start: (key) => (key as string) > after }))
      yield topicId as string
  }

  #close(owner: object): void {
    if (this.#openId === undefined) return
    this.#counts =
      this.#openCount === 0
        ? this.#counts.delete(this.#openId, owner)
        : this.#counts.set(this.#openId, this.#openCount, owner)
    this.#openId = undefined
  }
}
