import { hash } from 'node:crypto'
import type { Random } from '@quorate/base'
import type { Fetched, FetchPartition } from '@quorate/broker'
import type { ListenerFetch } from '@quorate/broker/internal'
import { type Failure, isFailure } from '../failure.ts'
import type { FetchRequest } from '../fetch-sessions/fetch-session.ts'

type Result = Failure | Fetched

/**
 * Serves the partitions of one throttled connection without a session in turn. Its size does not depend on their number.
 *
 * A fetch reads in the order of its request, so clients rotate their partitions (KIP-74). Some also rotate after a throttled
 * response, and the same partition can then be first whenever the quota allows records. Only then does the broker choose the order.
 */
export class PartitionTurns {
  /** A session has an order of its own, but a client that keeps replacing its session gains nothing from that. */
  hasOpenedSession = false
  readonly #random: Random
  /** A digest of the order of the last request, if that was throttled. */
  #throttledOrder: string | undefined
  #hasSkippedOrder = false
  /** The partition with which the next read begins. */
  #next: FetchPartition | undefined

  constructor(random: Random) {
    this.#random = random
  }

  /** Records a full request that gets no records. */
  throttle(request: FetchRequest): void {
    const order = orderOf(request)
    this.#hasSkippedOrder ||= order !== (this.#throttledOrder ?? order)
    this.#throttledOrder = order
  }

  /** Records a full request that may get records. @returns whether the client has moved on from an order that was not served */
  admit(request: FetchRequest): boolean {
    if (this.#throttledOrder === undefined) return false
    const hasSkipped = this.#hasSkippedOrder || orderOf(request) !== this.#throttledOrder
    this.#throttledOrder = undefined
    this.#hasSkippedOrder = false
    return hasSkipped
  }

  /** Reads the partitions as a sorted ring, from where the last read ran out of room. The results have the order of the request. */
  async read(request: ListenerFetch, read: (request: ListenerFetch) => Promise<Result[]>): Promise<Result[]> {
    const sorted = request.partitions.toSorted(compare)
    const next = this.#next
    const known = next === undefined ? -1 : sorted.findIndex((partition) => compare(partition, next) === 0)
    // A fixed start would favour one partition of consumers that reconnect, or that alternate between sets of partitions.
    const start = known < 0 ? Math.floor(this.#random() * sorted.length) : known
    const partitions = [...sorted.slice(start), ...sorted.slice(0, start)]
    const results = await read({ ...request, partitions })
    this.#next = nextAfter({ ...request, partitions }, results) ?? next
    const byPartition = new Map(partitions.map((partition, index) => [partition, results[index]!]))
    return request.partitions.map((partition) => byPartition.get(partition)!)
  }
}

/**
 * The last partition before the first that got nothing of its backlog, because it may have got only the rest of the response.
 * The first partition has had all the room, so the ring always moves past it.
 */
function nextAfter(
  { partitions, upTo }: ListenerFetch,
  results: readonly Result[],
): FetchPartition | undefined {
  const behind = partitions.flatMap((partition, index) => {
    const result = results[index]!
    if (isFailure(result)) return []
    const end = upTo === 'last-stable-offset' ? result.lastStableOffset : result.highWatermark
    return partition.fetchOffset < end ? { partition, isServed: result.batches.length > 0 } : []
  })
  const unserved = behind.findIndex(({ isServed }) => !isServed)
  return behind[Math.max(1, (unserved < 0 ? behind.length : unserved) - 1)]?.partition
}

function compare(one: FetchPartition, other: FetchPartition): number {
  if (one.topicId === other.topicId) return one.partitionId - other.partitionId
  return one.topicId < other.topicId ? -1 : 1
}

function orderOf({ topics }: FetchRequest): string {
  const order = topics.map(({ topic, topicId, partitions }) => [
    topic || topicId,
    partitions.map(({ partition }) => partition),
  ])
  return hash('sha256', JSON.stringify(order))
}
