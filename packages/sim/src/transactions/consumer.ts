import { readBatchHeader, readRecords, splitBatches } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import { type Clients, groupCoordinator, leaderOf } from './clients.ts'
import type { Delivered, TransactionHistory } from './history.ts'
import { partitions, transactionalIds } from './producer.ts'

type Aborted = readonly { readonly producerId: number; readonly firstOffset: number }[]

/** Reads a random range of a partition with read_committed, or a stable offset, again and again. */
export async function consume(clients: Clients, history: TransactionHistory): Promise<void> {
  const { random, monitor } = clients.options
  const stableOffsets = new Map<string, number>()
  for (; ; await clients.sleep(0.3)) {
    if (random.chance(0.25)) await fetchOffset(clients, history)
    const [topic, partition] = random.pick([...partitions])
    const name = `${topic}-${partition}`
    const isCompacted = topic === 'compacted'
    const from = Math.max(0, (stableOffsets.get(name) ?? 0) - random.upTo(random.pick([5, 20, 200])))
    const partitionMaxBytes = isCompacted ? 1e9 : random.pick([200, 1_000, 1e9])
    const topics = [{ topic, partitions: [{ partition, fetchOffset: from, partitionMaxBytes }] }]
    const response = await clients.request(leaderOf(topic, partition), api.Fetch, 12, {
      isolationLevel: 1,
      topics,
    })
    const result = response?.responses[0]?.partitions[0]
    if (result?.errorCode !== 0) continue
    stableOffsets.set(name, result.lastStableOffset)
    const { delivered, to } = readCommitted(result.records!, result.abortedTransactions ?? [], from)
    monitor.reach.batchesConsumed += delivered.length
    // Compaction may have replaced a record by one that this response does not reach, unless it reaches the end.
    const checkedTo = isCompacted && to < result.highWatermark ? from : to
    monitor.check(() => history.consumed(name, from, checkedTo, delivered, isCompacted))
  }
}

async function fetchOffset(clients: Clients, history: TransactionHistory): Promise<void> {
  const { random, monitor } = clients.options
  const groupId = random.pick([...transactionalIds])
  const atLeast = history.lastCommitted(groupId)
  const request = { groupId, requireStable: true, topics: [{ name: 'plain', partitionIndexes: [0] }] }
  const route = groupCoordinator(groupId)
  // A deposed coordinator serves the offsets that it had, as in Kafka.
  const epochOf = (): number =>
    Math.min(...clients.brokers.map(({ store }) => route(store.image)?.leaderEpoch ?? -1))
  const isAgreed = clients.brokers.every(({ store }) => route(store.image)?.leaderEpoch === epochOf())
  const response = await clients.request(route, api.OffsetFetch, 7, request)
  const result = response?.topics[0]?.partitions[0]
  if (result?.errorCode !== 0) return
  monitor.reach.stableOffsetsFetched += 1
  monitor.check(() => history.fetchedOffset(result.committedOffset, isAgreed ? atLeast : -1))
}

/** Drops aborted records as Kafka's consumer does. */
function readCommitted(
  records: Uint8Array,
  aborted: Aborted,
  from: number,
): { delivered: Delivered[]; to: number } {
  const upcoming = [...aborted]
  const abortedProducers = new Set<number>()
  const delivered: Delivered[] = []
  let to = from
  for (const batch of splitBatches(records)) {
    const { baseOffset, lastOffsetDelta, producerId, isControl, isTransactional } = readBatchHeader(batch)
    to = baseOffset + lastOffsetDelta + 1
    while (upcoming[0] !== undefined && upcoming[0].firstOffset < to)
      abortedProducers.add(upcoming.shift()!.producerId)
    for (const { offset, key, value } of readRecords(batch)) {
      if (isControl && key?.at(-1) === 0) abortedProducers.delete(producerId)
      if (isControl || offset < from || (isTransactional && abortedProducers.has(producerId))) continue
      delivered.push({ offset, key: String(key), value: String(value) })
    }
  }
  return { delivered, to }
}
