import type { Fetched } from '@quorate/broker'
import type { Watched } from '@quorate/broker/internal'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import type { Fetch } from '@quorate/kafka-protocol/messages'
import { type Failure, isFailure } from '../failure.ts'

export type FetchRequest = KafkaRequest<typeof Fetch>
/** A topic as a request names it. The version decides which of the two fields is set. */
export type TopicKey = Pick<FetchRequest['topics'][number], 'topic' | 'topicId'>
type Position = Pick<
  FetchRequest['topics'][number]['partitions'][number],
  'currentLeaderEpoch' | 'fetchOffset' | 'partitionMaxBytes'
>
type Watcher = Parameters<Watched['watch']>[0]

export const readCommitted = 1
export const firstVersionWithTopicIds = 13
const lastEpoch = 0x7fff_ffff

interface SessionTopic extends TopicKey {
  readonly partitions: Map<number, SessionPartition>
}

/** What an incremental request has changed in its session. */
interface Undo {
  readonly epoch: number
  /** The positions before the request. A partition that it has added has none. */
  readonly positions: Map<SessionPartition, Position | undefined>
  forgottenCount: number
  /** Whether its response has a partition error. */
  hasFailed: boolean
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

  get position(): Position {
    const { fetchOffset, maxBytes, currentLeaderEpoch } = this
    return { fetchOffset, partitionMaxBytes: maxBytes, currentLeaderEpoch }
  }

  set position({ fetchOffset, partitionMaxBytes, currentLeaderEpoch }: Position) {
    this.fetchOffset = fetchOffset
    this.maxBytes = Math.max(0, partitionMaxBytes)
    this.currentLeaderEpoch = currentLeaderEpoch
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
  #undo: Undo | undefined

  constructor(id: number, usesTopicIds: boolean) {
    this.id = id
    this.usesTopicIds = usesTopicIds
  }

  /** Some clients discard a response in which a partition has failed, and repeat the epoch of its request. */
  accepts(epoch: number): boolean {
    return epoch === this.epoch || (epoch === this.#undo?.epoch && this.#undo.hasFailed)
  }

  /** The number of partitions that it keeps only to undo the last request. */
  get forgottenCount(): number {
    return this.#undo?.forgottenCount ?? 0
  }

  /** Makes the last request final, so that its epoch cannot be repeated. */
  dropUndo(): void {
    this.#undo = undefined
  }

  /** Takes the epoch, the positions and the forgotten partitions of a request. A repeated epoch first undoes the last request. */
  update({ topics, forgottenTopicsData, isolationLevel, sessionEpoch: epoch }: FetchRequest): void {
    if (epoch === this.#undo?.epoch) this.#revert(this.#undo)
    const undo: Undo | undefined =
      epoch > 0 ? { epoch, positions: new Map(), forgottenCount: 0, hasFailed: false } : undefined
    this.#undo = undo
    this.epoch = (epoch % lastEpoch) + 1
    if (isolationLevel !== this.#isolationLevel) this.makeAllDue()
    this.#isolationLevel = isolationLevel
    for (const topic of topics)
      for (const position of topic.partitions) {
        const known = this.#find(topic, position.partition)
        const partition = known ?? this.#add(topic, position.partition)
        if (undo?.positions.has(partition) === false) undo.positions.set(partition, known?.position)
        partition.position = position
        this.#makeDue(partition)
      }
    // A full response must list every partition of its request.
    if (undo === undefined) return
    for (const partition of this.#findAll(forgottenTopicsData)) {
      undo.positions.getOrInsert(partition, partition.position)
      undo.forgottenCount += 1
      this.#remove(partition)
    }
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
      if (this.#undo !== undefined) this.#undo.hasFailed = true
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

  /** The client's next request is relative to its state before the discarded one, so it may not correct these positions. */
  #revert({ positions }: Undo): void {
    for (const [{ topic, partitionId }, position] of positions) {
      const partition = this.#find(topic, partitionId) ?? this.#add(topic, partitionId)
      if (position === undefined) this.#remove(partition)
      else partition.position = position
    }
    // The client has also discarded the offsets that the response listed.
    this.makeAllDue()
    for (const partition of this.#due) partition.highWatermark = -1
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
    const topic = this.#topics.getOrInsertComputed(key, () => ({
      topic: named.topic,
      topicId: named.topicId,
      partitions: new Map(),
    }))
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
