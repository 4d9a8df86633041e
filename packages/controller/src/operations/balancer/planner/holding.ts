/** A topic's partitions, which the planner numbers consecutively across all topics. */
export interface TopicRange {
  readonly topicId: string
  readonly start: number
  end: number
}

/** Whether two brokers' counts are close enough. */
export function isEven(higher: number, lower: number, tolerance: number): boolean {
  return higher - lower <= Math.max(1, tolerance * higher)
}

/** The replicas of one broker, or its preferred leaderships, while a plan changes them. */
export class Holding {
  count = 0
  /** The partitions that it had before the plan, ascending. */
  readonly original: number[] = []
  /** Those that the plan has given it. It may have lost them again. */
  readonly gained: number[] = []
  readonly #changeByTopic = new Map<TopicRange, number>()

  addOriginal(partition: number): void {
    this.original.push(partition)
    this.count += 1
  }

  giveTo(other: Holding, partition: number, topic: TopicRange): void {
    this.#change(topic, -1)
    other.#change(topic, 1)
    other.gained.push(partition)
  }

  countIn(topic: TopicRange): number {
    return this.#below(topic.end) - this.#below(topic.start) + (this.#changeByTopic.get(topic) ?? 0)
  }

  #change(topic: TopicRange, by: number): void {
    this.count += by
    this.#changeByTopic.set(topic, (this.#changeByTopic.get(topic) ?? 0) + by)
  }

  #below(partition: number): number {
    let low = 0
    let high = this.original.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.original[middle]! < partition) low = middle + 1
      else high = middle
    }
    return low
  }
}
