import { kafkaCodeName, readBatchHeader, splitBatches } from '@quorate/kafka-protocol'
import type { Decoded, Encodable } from '@quorate/kafka-protocol/codec'
import { Fetch } from '@quorate/kafka-protocol/messages'
import { check } from '../checks/violation.ts'
import type { ApplicationOptions } from '../cluster/application.ts'
import { ConnectionState, type KafkaBroker } from './kafka-broker.ts'
import type { PartitionWorkload } from './partition-workload.ts'

type Response = Decoded<typeof Fetch.response>

/** A connection to one broker process, and the client's side of its fetch session. */
class Link {
  readonly connection = new ConnectionState()
  /** The partitions that the consumer wants from this broker. */
  readonly assigned = new Set<PartitionWorkload>()
  /** The positions that the session has. */
  sent = new Map<PartitionWorkload, number>()
  sessionId = 0
  sessionEpoch = 0
  isFetching = false
  throttledUntilMs = 0
}

/**
 * Reads all partitions through fetch sessions. It never refreshes its metadata unasked: a partition stays in a session until the
 * broker reports an error, so a session that misses a change stalls it.
 */
export class SessionConsumer {
  readonly #options: ApplicationOptions
  readonly #version: number
  readonly #positions = new Map<PartitionWorkload, number>()
  readonly #links = new Map<KafkaBroker, Link>()

  constructor(options: ApplicationOptions, version: number) {
    this.#options = options
    this.#version = version
  }

  lacksRecordsOf(partition: PartitionWorkload): boolean {
    const { isUnclean, endOffset } = partition.committed
    return !isUnclean && this.#positionOf(partition) < endOffset
  }

  /** The partitions for which it relies on a session. */
  get assigned(): PartitionWorkload[] {
    return [...this.#links.values()].flatMap(({ assigned }) => Array.from(assigned))
  }

  step(brokers: readonly KafkaBroker[], partitions: Iterable<PartitionWorkload>, isCalm: boolean): void {
    const { random, monitor } = this.#options
    for (const broker of this.#links.keys())
      if (!brokers.includes(broker) || (!isCalm && random.chance(0.01))) this.#disconnect(broker)
    const { assigned } = this
    for (const partition of partitions)
      if (!assigned.includes(partition) && !partition.committed.isUnclean) this.#assign(partition, brokers)
    for (const [broker, link] of this.#links) {
      if (link.isFetching || link.assigned.size + link.sent.size === 0) continue
      // Now and then it ignores its throttle time.
      if (!isCalm && monitor.nowMs < link.throttledUntilMs && random.chance(0.9)) continue
      link.isFetching = true
      broker.host.enter(() => void this.#fetch(broker, link))
    }
  }

  #assign(partition: PartitionWorkload, brokers: readonly KafkaBroker[]): void {
    const { topicId, partitionId } = partition.id
    const leaders = brokers.filter(
      ({ broker }) => broker.partitions.get(topicId, partitionId)?.role === 'leader',
    )
    if (leaders.length === 0) return
    const broker = this.#options.random.pick(leaders)
    const link = this.#links.getOrInsertComputed(broker, () => new Link())
    link.assigned.add(partition)
  }

  #disconnect(broker: KafkaBroker): void {
    const { connection } = this.#links.get(broker)!
    this.#links.delete(broker)
    broker.host.enter(() => connection.close())
  }

  async #fetch(broker: KafkaBroker, link: Link): Promise<void> {
    const response = await broker.handle(Fetch, this.#version, this.#nextRequest(link), link.connection)
    link.isFetching = false
    if (this.#links.get(broker) !== link || !broker.host.isCurrent) return
    if (response === undefined) this.#disconnect(broker)
    else this.#options.monitor.check(() => this.#receive(broker, link, response))
  }

  #nextRequest(link: Link): Encodable<typeof Fetch.request> {
    const { random, fetchTimeoutMs } = this.#options
    const { sent, assigned, sessionId, sessionEpoch } = link
    link.sent = new Map(Array.from(assigned, (partition) => [partition, this.#positionOf(partition)]))
    const moved = [...link.sent].filter(([partition, offset]) => sent.get(partition) !== offset)
    const forgotten = [...sent.keys()].filter((partition) => !assigned.has(partition))
    return {
      sessionId,
      sessionEpoch,
      maxWaitMs: Math.ceil(random.pick([0, 0.25, 0.5]) * fetchTimeoutMs),
      minBytes: random.pick([1, 1, 500]),
      maxBytes: random.pick([1, 1_000, 1e9]),
      topics: moved.map(([{ topicName, id }, fetchOffset]) => ({
        topic: topicName,
        topicId: id.topicId,
        partitions: [{ partition: id.partitionId, fetchOffset, partitionMaxBytes: 1e9 }],
      })),
      forgottenTopicsData: forgotten.map(({ topicName, id }) => ({
        topic: topicName,
        topicId: id.topicId,
        partitions: [id.partitionId],
      })),
    }
  }

  #receive(
    broker: KafkaBroker,
    link: Link,
    { errorCode, sessionId, throttleTimeMs, responses }: Response,
  ): void {
    const { monitor } = this.#options
    const rule = 'a fetch session agrees with its client'
    const error = kafkaCodeName(errorCode)
    check(error === 'NONE' || error === 'FETCH_SESSION_ID_NOT_FOUND', rule, () => `a fetch gets ${error}`)
    if (link.sessionEpoch > 0 && responses.length > 0) monitor.reach.incrementalFetches += 1
    if (throttleTimeMs > 0) monitor.reach.fetchesThrottled += 1
    for (const { topic, topicId, partitions } of responses)
      for (const result of partitions) {
        const partition = [...link.sent.keys()].find(
          ({ topicName, id }) =>
            (topicName === topic || id.topicId === topicId) && id.partitionId === result.partitionIndex,
        )
        check(
          partition !== undefined,
          rule,
          () => `a response lists a forgotten partition of ${topic || topicId}`,
        )
        if (result.errorCode === 0) this.#consume(partition, splitBatches(result.records!))
        else link.assigned.delete(partition)
        if (kafkaCodeName(result.errorCode) === 'OFFSET_OUT_OF_RANGE')
          this.#advance(partition, broker.broker.replicas!.status(partition.id)?.logStartOffset ?? 0)
      }
    link.throttledUntilMs = monitor.nowMs + throttleTimeMs
    link.sessionId = sessionId
    link.sessionEpoch = sessionId === 0 ? 0 : link.sessionEpoch + 1
    if (sessionId === 0) link.sent.clear()
  }

  #consume(partition: PartitionWorkload, batches: readonly Uint8Array[]): void {
    if (batches.length === 0) return
    // The response may end before the log does.
    partition.committed.consumed(this.#positionOf(partition), { batches, logEndOffset: Infinity })
    const { baseOffset, lastOffsetDelta } = readBatchHeader(batches.at(-1)!)
    this.#advance(partition, baseOffset + lastOffsetDelta + 1)
  }

  #advance(partition: PartitionWorkload, offset: number): void {
    this.#positions.set(partition, Math.max(offset, this.#positionOf(partition)))
  }

  #positionOf(partition: PartitionWorkload): number {
    return this.#positions.get(partition) ?? 0
  }
}
