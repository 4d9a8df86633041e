import type { Change } from '@quorate/store'
import type { cluster } from '../../state/cluster.ts'
import type { Failure } from '../../failure.ts'
import type { Partition } from '../../state/partition.ts'
import { findTopicIds } from './find-topics.ts'
import type { Topic } from '../../state/topics.ts'

type Read = Pick<Change<typeof cluster>, 'offset' | 'image' | 'rows' | 'reset'>

/**
 * Incremental topic metadata for a client.
 *
 * @deprecated Use `followTopics`, which yields a `TopicsChange`.
 */
export interface TopicsSince {
  /** Pass this as `after` in the next call. */
  readonly offset: number
  /** The result has all requested topics, and replaces what the client knew. */
  readonly reset: boolean
  /** Each topic with all its partitions, or UNKNOWN_TOPIC_OR_PARTITION if it no longer exists. */
  readonly topics: readonly (WholeTopic | NoTopic)[]
}

type WholeTopic = Topic & { readonly partitions: readonly Partition[] }
type NoTopic = Pick<Topic, 'name'> & Failure

/**
 * Tracks which topics changed recently, so that clients receive only the difference. Pass it to `store.follow`. The cost
 * follows the size of each change and of each request.
 *
 * @deprecated Call `followTopics` on a client from `connectStore`. Every node serves it.
 */
export class TopicChanges {
  readonly name = 'topic changes'
  readonly #most: number
  /** By name, least recently changed first. */
  readonly #changedAt = new Map<string, number>()
  /** Changes before this offset may be forgotten. */
  #rememberedFrom = 0
  #newest: Pick<Read, 'offset' | 'image'> | undefined

  /** @param most - the number of changed topics to remember */
  constructor(most = 100_000) {
    this.#most = most
  }

  read({ offset, image, rows, reset }: Read): void {
    this.#newest = { offset, image }
    if (reset) {
      this.#changedAt.clear()
      this.#rememberedFrom = offset
      return
    }
    for (const { before, after } of rows.topics) this.#changed((after ?? before)!.name, offset)
    let lastId: string | undefined
    for (const { key } of rows.partitions) {
      const [topicId] = key
      if (topicId === lastId) continue
      lastId = topicId
      const topic = image.topics.get(topicId)
      if (topic !== undefined) this.#changed(topic.name, offset)
    }
  }

  /**
   * Returns the changes to the topics `names` since `after`, the `offset` of the last result that covered them all. Without
   * `after`, or if it is too old, the result is a reset.
   *
   * @returns undefined before the first change has been read
   */
  since(names: readonly string[], after = -1): TopicsSince | undefined {
    if (this.#newest === undefined) return undefined
    const { offset, image } = this.#newest
    const reset = after < this.#rememberedFrom
    const changed = names.filter((name) => reset || (this.#changedAt.get(name) ?? -1) > after)
    const topics = findTopicIds(image, changed).map((topic) => withPartitions(image, topic))
    // The client may have a newer offset from another node.
    return { offset: Math.max(offset, after), reset, topics }
  }

  #changed(name: string, offset: number): void {
    this.#changedAt.delete(name)
    this.#changedAt.set(name, offset)
    for (const [oldest, changedAt] of this.#changedAt) {
      if (this.#changedAt.size <= this.#most) return
      this.#changedAt.delete(oldest)
      this.#rememberedFrom = changedAt
    }
  }
}

function withPartitions({ partitions }: Read['image'], topic: Topic | NoTopic): WholeTopic | NoTopic {
  return 'topicId' in topic ? { ...topic, partitions: [...partitions.rows.of(topic.topicId)] } : topic
}
