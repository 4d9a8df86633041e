import type { Fetched, FetchPartition } from '@quorate/broker'
import type { PartitionFeed, Watched } from '@quorate/broker/internal'
import { type Failure, isFailure } from '../failure.ts'
import type { FetchSession, SessionPartition, TopicKey } from './fetch-session.ts'

/** The partitions that a response lists, by topic. */
export type Listed = Map<TopicKey, { readonly partitionId: number; readonly result: Failure | Fetched }[]>

/** Supplies one fetch with the due partitions of a session, and selects the results that the client does not have. */
export class SessionFeed implements PartitionFeed {
  readonly #session: FetchSession
  readonly #resolve: (topic: TopicKey) => Failure | string
  readonly #taken: SessionPartition[] = []
  readonly #withheld = new Map<SessionPartition, Failure>()

  /** @param resolve - authorizes a topic, and returns its id */
  constructor(session: FetchSession, resolve: (topic: TopicKey) => Failure | string) {
    this.#session = session
    this.#resolve = resolve
  }

  get changes(): Watched {
    return this.#session
  }

  get hasMore(): boolean {
    return this.#session.hasUntaken
  }

  get hasFailed(): boolean {
    return this.#withheld.size > 0
  }

  /** Looks everything up again: a permission may be revoked, a topic recreated, and a partition that has returned has a new replica. */
  take(find: (partition: FetchPartition) => Watched | undefined): FetchPartition[] {
    const topicIds = new Map<TopicKey, Failure | string>()
    const positions: FetchPartition[] = []
    for (const partition of this.#session.take()) {
      const { topic, partitionId, currentLeaderEpoch, fetchOffset, maxBytes } = partition
      const topicId = topicIds.getOrInsertComputed(topic, () => this.#resolve(topic))
      this.#taken.push(partition)
      if (isFailure(topicId)) this.#withheld.set(partition, topicId)
      else {
        const position = { topicId, partitionId, currentLeaderEpoch, fetchOffset, maxBytes }
        partition.follow(find(position))
        positions.push(position)
      }
    }
    return positions
  }

  /** Ends the fetch. `results` are those of the positions that `take` has returned. */
  finish(results: readonly (Failure | Fetched)[]): Listed {
    const listed: Listed = new Map()
    let next = 0
    this.#session.endFetch()
    for (const partition of this.#taken) {
      const { topic, partitionId } = partition
      const result = this.#withheld.get(partition) ?? results[next++]!
      if (!this.#session.settle(partition, result)) continue
      listed.getOrInsert(topic, []).push({ partitionId, result })
    }
    return listed
  }
}
