import { encodeBatch } from '@quorate/kafka-protocol'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import type { PartitionId } from '../../src/index.ts'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const kib = 1024
const frame = { maxFrameBytes: 256 * kib }

interface Link {
  readonly latencyMs?: number
  readonly maxFrameBytes?: number
  readonly bytesPerSecond?: number
}

/** Broker 11 leads every partition of `t`, and broker 12 follows. */
async function open(t: Test, link: Link, partitions = 1): Promise<RecordCluster> {
  const cluster = await RecordCluster.begin(t, { replicaLagTimeMaxMs: 30_000 })
  useLink(cluster, link)
  for (const id of [11, 12]) await cluster.startBroker(id)
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [11, 12],
  }))
  await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 't', assignments }] }))
  await cluster.configure({ 'max.message.bytes': 8 * kib * kib, 'min.insync.replicas': 1 })
  await cluster.until(() => cluster.replicas(11).status(partitionOf(cluster, partitions - 1)) !== undefined)
  return cluster
}

function useLink(cluster: RecordCluster, link: Link): void {
  const { clock, random } = cluster
  cluster.peerNetwork = memoryNetwork({ clock, random, latencyMs: 1, ...link })
}

function partitionOf({ id }: RecordCluster, partitionId: number): PartitionId {
  return { ...id, partitionId }
}

function sized(bytes: number): Buffer {
  return encodeBatch([{ key: null, value: Buffer.alloc(bytes, 'x'), timestamp: -1 }], {})
}

function endOf(cluster: RecordCluster, partitionId = 0): number | undefined {
  return cluster.replicas(12).status(partitionOf(cluster, partitionId))?.logEndOffset
}

/** The virtual milliseconds until `isDone`, or `Infinity` after `maxMs`. */
async function timeUntil({ clock }: RecordCluster, maxMs: number, isDone: () => boolean): Promise<number> {
  const beganMs = clock.now()
  while (!isDone()) {
    if (clock.now() - beganMs > maxMs) return Infinity
    await clock.advance(Math.max(2, (clock.now() - beganMs) / 50))
  }
  return clock.now() - beganMs
}

function stalls(cluster: RecordCluster): (number | undefined)[] {
  return [cluster.replicas(12).health().stalledReplicas, cluster.gauges.get('12 broker_stalled_replicas')]
}

async function fill(cluster: RecordCluster, count: number, bytes: number): Promise<void> {
  const append = () => cluster.replicas(11).append({ ...cluster.id, acks: 1, batch: sized(bytes) })
  for (const result of await cluster.clock.settle(Promise.all(Array.from({ length: count }, append))))
    ok(result)
}

for (const [count, bytes] of [
  [400, 10 * kib],
  [1, 4_000 * kib],
] as const)
  t.test(`${count} batches of ${bytes} bytes cross a slow link at its speed, and are no stall`, async (t) => {
    const cluster = await open(t, { bytesPerSecond: 100 * kib })
    await fill(cluster, count, bytes)
    const isDone = () => endOf(cluster) === count || stalls(cluster)[0] !== 0
    t.ok((await timeUntil(cluster, 46_000, isDone)) < Infinity, 'the link needs 40 s')
    t.equal(endOf(cluster), count)
  })

t.test("a follower's first batch of 900 KB takes three responses", async (t) => {
  const cluster = await open(t, { latencyMs: 50 })
  await cluster.clock.advance(2_000)
  ok(await cluster.append(['small']))
  await cluster.clock.advance(200)
  await fill(cluster, 1, 900_000)
  t.ok((await timeUntil(cluster, 300, () => endOf(cluster) === 2)) < Infinity)
})

t.test('an idle fast link does not shrink the responses', async (t) => {
  const cluster = await open(t, {})
  await fill(cluster, 40, 100 * kib)
  await cluster.clock.advance(20_000)
  await fill(cluster, 160, 100 * kib)
  t.ok(
    (await timeUntil(cluster, 12, () => endOf(cluster) === 200)) < Infinity,
    '16 MB take five round trips at most',
  )
})

t.test('responses fit the frame limit', async (t) => {
  const cluster = await open(t, frame)
  await fill(cluster, 30, 100 * kib)
  await fill(cluster, 3, 239 * kib)
  ok(await cluster.append(['last'], { timeoutMs: 2_000 }))
  t.same(await cluster.stored(12), await cluster.stored(11))
  t.same([endOf(cluster), cluster.partition.isr], [34, [11, 12]])
})

t.test('the positions and answers of many partitions fit the frame limit', async (t) => {
  const partitions = 4_000
  const cluster = await open(t, frame, partitions)
  const append = (_: unknown, index: number) =>
    cluster
      .replicas(11)
      .append({ ...partitionOf(cluster, index), acks: -1, batch: batchOf(['a']), timeoutMs: 2_000 })
  const results = await cluster.clock.settle(Promise.all(Array.from({ length: partitions }, append)))
  t.same(new Set(results.map(({ error }) => error)), new Set([undefined]))
})

t.test('producer state that exceeds the frame limit reaches a follower that starts again', async (t) => {
  const producers = 7_000
  const cluster = await open(t, frame)
  await cluster.stop(12)
  const batch = (producerId: number) => batchOf(['a'], { producerId, producerEpoch: 0, baseSequence: 0 })
  const append = (_: unknown, id: number) =>
    cluster.replicas(11).append({ ...cluster.id, acks: 1, batch: batch(id) })
  await cluster.clock.settle(Promise.all(Array.from({ length: producers }, append)))
  await cluster.untilIsr(11)
  ok(await cluster.clock.settle(cluster.replicas(11).deleteRecords({ ...cluster.id, offset: producers })))
  await cluster.startBroker(12)
  t.ok((await timeUntil(cluster, 5_000, () => cluster.partition.isr.length === 2)) < Infinity)
  await cluster.stop(11)
  await cluster.untilLeader(12)
  t.match(await cluster.append(batch(5)), { baseOffset: 5 }, 'it recognizes a retry')
})

t.test('a batch that no frame can carry is refused before it is appended', async (t) => {
  const cluster = await open(t, frame)
  t.match(await cluster.append(sized(241 * kib), { acks: 1 }), {
    error: 'MESSAGE_TOO_LARGE',
    message: /can replicate 245760/,
  })
  t.equal(cluster.status(11)?.logEndOffset, 0)
})

t.test('a stored batch that no frame can carry is reported, and stalls only its partition', async (t) => {
  const cluster = await open(t, {}, 2)
  await cluster.stop(12)
  const large = sized(300 * kib)
  ok(await cluster.append(['small'], { acks: 1 }))
  ok(await cluster.append(large, { acks: 1 }))
  await cluster.stop(11)
  useLink(cluster, frame)
  await cluster.startBroker(11)
  await cluster.startBroker(12)
  await cluster.clock.advance(2_000)
  ok(await cluster.append(['other'], { partitionId: 1 }))
  await cluster.clock.advance(2_000)
  const stallReason = `t-0 cannot fetch from broker 11: the batch at offset 1 has ${large.length} bytes, which exceeds the transport's frame limit`
  t.match(cluster.replicas(12).health(), { stallReason })
  t.match(cluster.status(12), { stallReason })
  t.same([endOf(cluster, 0), endOf(cluster, 1), ...stalls(cluster)], [1, 1, 1, 1])

  ok(await cluster.clock.settle(cluster.replicas(11).deleteRecords({ ...cluster.id, offset: 2 })))
  await cluster.clock.advance(15_000)
  t.same([endOf(cluster), ...stalls(cluster)], [2, 0, 0])
})

t.test(
  'a follower that cannot reach its leader reports that until it can, also without records',
  async (t) => {
    const cluster = await open(t, {}, 3)
    await cluster.clock.advance(40_000)
    t.same(stalls(cluster), [0, 0], 'idle partitions are not stalled')
    cluster.peerNetwork.partition(['broker-11'], ['broker-12'])
    await cluster.clock.advance(20_000)
    t.same(stalls(cluster), [3, 3])
    t.match(cluster.status(12), { stallReason: /^t-0 cannot fetch from broker 11: no (response|connection)/ })
    cluster.peerNetwork.heal()
    await cluster.clock.advance(10_000)
    t.same([...stalls(cluster), cluster.status(12)?.stallReason], [0, 0, undefined])
  },
)

t.test('a follower that fetches without advancing reports that until it advances', async (t) => {
  const cluster = await open(t, {}, 2)
  ok(await cluster.append(['a']))
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  const read = log.read.bind(log)
  log.read = async (from, maxBytes) =>
    Array.from(await read(from, maxBytes), (batch) => ({ ...batch, payload: batchOf(['misplaced']) }))
  ok(await cluster.append(['b'], { acks: 1 }))
  await cluster.clock.advance(20_000)
  t.same(stalls(cluster), [1, 1])
  log.read = read
  await cluster.clock.advance(3_000)
  t.same([endOf(cluster), ...stalls(cluster)], [2, 0, 0])
})

t.test('a follower whose leader does not know the partition reports that until it does', async (t) => {
  const cluster = await RecordCluster.begin(t, {}, 120_000)
  useLink(cluster, {})
  await cluster.startBroker(11)
  await cluster.startBroker(12)
  cluster.cutOff(11)
  const assignments = [{ partitionIndex: 0, brokerIds: [11, 12] }]
  await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 't', assignments }] }))
  await cluster.clock.advance(25_000)
  t.same(stalls(cluster), [1, 1])
  cluster.network.heal()
  await cluster.clock.advance(15_000)
  t.same(stalls(cluster), [0, 0])
})
