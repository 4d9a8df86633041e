import type { Fetched } from '@quorate/broker'
import type { Watched } from '@quorate/broker/internal'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import type { Fetch } from '@quorate/kafka-protocol/messages'
import { type Failure, isFailure } from '../failure.ts'

export type FetchRequest = KafkaRequest<typeof Fetch>
/** A topic as a request names it. The version decides which of the two fields is set. */
export type TopicKey = Pick<FetchRequest['topics'][number], 'topic' | 'topicId'>
type Watcher = Parameters<Watched['watch']>[0]

export const readCommitted = 1
export const firstVersionWithTopicIds = 13
const lastEpoch = 0x7fff_ffff

interface SessionTopic extends TopicKey {
  readonly partitions: Map<number, SessionPartition>
}

/** One partition of a session: the client's position, and the offsets that the client was sent last. */
export class SessionPartition {
  readonly topic: SessionTopic
  readonly partitionId: number
  readonly onChange: (partition: SessionPartition) => void
  fetchOffset = 0
  maxBytes = 0
  currentLeaderEpoch = -1
  /** -1 at first and after an error, so that the next result is listed. */
  highWatermark = -1
  lastStableOffset = -1
  logStartOffset = -1
  /** Whether it has changed since a fetch last took it. */
  hasChanged = true
  #replica: Watched | undefined

  constructor(topic: SessionTopic, partitionId: number, onChange: SessionPartition['onChange']) {
    this.topic = topic
    this.partitionId = partitionId
    this.onChange = onChange
  }

  /** Watches `replica` instead of the previous one. */
  follow(replica: Watched | undefined): void {
    if (replica === this.#replica) return
    this.#replica?.unwatch(this)
    this.#replica = replica
    replica?.watch(this)
  }
}

/**
 * The partitions of one consumer (KIP-227). Each partition is due, or is up to date and watches its replica. A fetch visits only
 * the due ones. The fetches of a session run one at a time, since they come from one connection.
 */
export class FetchSession implements Watched {
  readonly id: number
  readonly usesTopicIds: boolean
  /** The epoch of the next request. */
  epoch = 0
  /** The number of partitions. */
  size = 0
  readonly #topics = new Map<string, SessionTopic>()
  /** In the order of service. A partition stays here while a fetch reads it. */
  readonly #due = new Set<SessionPartition>()
  /** While a fetch runs, the due partitions that it has not taken. */
  #untaken: SessionPartition[] | undefined
  #isolationLevel = 0
  #waitingFetch: Watcher | undefined

  constructor(id: number, usesTopicIds: boolean) {
    this.id = id
    this.usesTopicIds = usesTopicIds
  }

  /** Takes the epoch, the positions and the forgotten partitions of a request. */
  update({ topics, forgottenTopicsData, isolationLevel }: FetchRequest): void {
    if (isolationLevel !== this.#isolationLevel) this.makeAllDue()
    this.#isolationLevel = isolationLevel
    for (const topic of topics)
      for (const position of topic.partitions) {
        const partition = this.#find(topic, position.partition) ?? this.#add(topic, position.partition)
        partition.fetchOffset = position.fetchOffset
        partition.maxBytes = Math.max(0, position.partitionMaxBytes)
        partition.currentLeaderEpoch = position.currentLeaderEpoch
        this.#makeDue(partition)
      }
    // A full response must list every partition of its request.
    if (this.epoch > 0) for (const partition of this.#findAll(forgottenTopicsData)) this.#remove(partition)
    this.epoch = (this.epoch % lastEpoch) + 1
  }

  /** The topics of which `request` leaves a partition in the session. */
  topicsKeptBy(request: FetchRequest): TopicKey[] {
    const forgotten = Map.groupBy(this.#findAll(request.forgottenTopicsData), ({ topic }) => topic)
    return [...this.#topics.values()]
      .filter((topic) => topic.partitions.size > (forgotten.get(topic)?.length ?? 0))
      .map(({ topic, topicId }) => ({ topic, topicId }))
  }

  makeAllDue(): void {
    for (const { partitions } of this.#topics.values()) partitions.forEach(this.#makeDue)
  }

  get hasUntaken(): boolean {
    return (this.#untaken?.length ?? this.#due.size) > 0
  }

  /** Hands a fetch the due partitions that it does not have yet. The fetch must call `endFetch`, and `settle` for each. */
  take(): SessionPartition[] {
    const taken = this.#untaken ?? [...this.#due]
    this.#untaken = []
    for (const partition of taken) partition.hasChanged = false
    return taken
  }

  endFetch(): void {
    this.#untaken = undefined
  }

  /** Records what a fetch has found. @returns whether the response must list the partition */
  settle(partition: SessionPartition, result: Failure | Fetched): boolean {
    if (isFailure(result)) {
      partition.highWatermark = -1
      partition.follow(undefined)
      return true
    }
    const { batches, highWatermark, lastStableOffset, logStartOffset } = result
    const limit = this.#isolationLevel === readCommitted ? lastStableOffset : highWatermark
    const staysDue = partition.hasChanged || partition.fetchOffset < limit
    if (!staysDue) this.#due.delete(partition)
    // It moves behind the partitions for which this response had no room.
    else if (batches.length > 0 && this.#due.delete(partition)) this.#due.add(partition)
    const hasOtherOffsets =
      highWatermark !== partition.highWatermark ||
      lastStableOffset !== partition.lastStableOffset ||
      logStartOffset !== partition.logStartOffset
    partition.highWatermark = highWatermark
    partition.lastStableOffset = lastStableOffset
    partition.logStartOffset = logStartOffset
    return batches.length > 0 || hasOtherOffsets
  }

  watch(watcher: Watcher): void {
    this.#waitingFetch = watcher
  }

  unwatch(): void {
    this.#waitingFetch = undefined
  }

  /** Stops watching the replicas. A running fetch gets no more partitions. */
  close(): void {
    for (const { partitions } of this.#topics.values())
      for (const partition of partitions.values()) partition.follow(undefined)
    this.#topics.clear()
    this.#due.clear()
    this.endFetch()
  }

  readonly #makeDue = (partition: SessionPartition): void => {
    partition.hasChanged = true
    if (!this.#due.has(partition)) {
      this.#due.add(partition)
      this.#untaken?.push(partition)
    }
    this.#waitingFetch?.onChange(this.#waitingFetch)
  }

  #find(topic: TopicKey, partitionId: number): SessionPartition | undefined {
    return this.#topics.get(this.#keyOf(topic))?.partitions.get(partitionId)
  }

  #findAll(topics: FetchRequest['forgottenTopicsData']): Set<SessionPartition> {
    return new Set(topics.flatMap((topic) => topic.partitions.flatMap((id) => this.#find(topic, id) ?? [])))
  }

  #add(named: TopicKey, partitionId: number): SessionPartition {
    const key = this.#keyOf(named)
    let topic = this.#topics.get(key)
    if (topic === undefined) {
      topic = { topic: named.topic, topicId: named.topicId, partitions: new Map() }
      this.#topics.set(key, topic)
    }
    const partition = new SessionPartition(topic, partitionId, this.#makeDue)
    topic.partitions.set(partitionId, partition)
    this.size += 1
    return partition
  }

  #remove(partition: SessionPartition): void {
    const { topic, partitionId } = partition
    partition.follow(undefined)
    this.#due.delete(partition)
    topic.partitions.delete(partitionId)
    if (topic.partitions.size === 0) this.#topics.delete(this.#keyOf(topic))
    this.size -= 1
  }

  #keyOf({ topic, topicId }: TopicKey): string {
    return this.usesTopicIds ? topicId : topic
  }
}
