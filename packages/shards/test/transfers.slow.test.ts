// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { Cluster, codeOf, defaultLag, msOf, outcomesOf, shard } from './support/cluster.ts'

const exportOf = async (cluster: Cluster) =>
  Buffer.concat(await Array.fromAsync(cluster.client.export(shard)))

t.test('imports beyond the places of all servers wait, and shrink no ISR', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag })
  await cluster.write(4, 'x'.repeat(10_000))
  const file = await exportOf(cluster)
  const rotations = [
    [11, 12, 13],
    [12, 13, 11],
    [13, 11, 12],
  ]
  await cluster.createTopic(
    'copy',
    Array.from({ length: 60 }, (_, index) => rotations[index % 3]!),
  )
  await sleep(1_000)
  async function* slowly() {
    yield file.subarray(0, 30_000)
    await sleep(12_000)
    yield file.subarray(30_000)
  }
  const imports = Array.from({ length: 60 }, (_, partitionId) =>
    cluster.client.import({ topicName: 'copy', partitionId }, slowly()),
  )
  t.strictSame(
    [await outcomesOf(imports), cluster.metrics.get('broker_isr_shrinks')],
    [{ ok: 60 }, undefined],
  )
})

t.test('an import takes no place of a repair, and a repair none of an import', async (t) => {
  const cluster = await Cluster.open(t, { server: { limits: { copies: 1, backups: 1, recentBytes: 1 } } })
  await cluster.write(4, 'x'.repeat(10_000))
  const file = await exportOf(cluster)
  await cluster.move([11, 12])
  await cluster.createTopic('copy', [
    [11, 13],
    [11, 13],
  ])
  const into = (partitionId: number) => ({ topicName: 'copy', partitionId })
  await cluster.client.import(
    into(0),
    (async function* () {
      yield file.subarray(0, 30_000)
      await cluster.move([11, 12, 13])
      await until(() => cluster.partition.isr.length === 3)
      yield file.subarray(30_000)
    })(),
  )
  await cluster.move([11, 12])
  await until(() => cluster.stored(13) === undefined)
  cluster.disk(11).hook = (call) => call === 'chunk' && sleep(200)
  await cluster.move([11, 12, 13])
  await until(() => cluster.disk(13).openTransfers === 1)
  t.equal(await codeOf(cluster.connect({ timeoutMs: 200 }).import(into(1), file)), 'ok')
})

/** A shard of 4 MB, whose leader always runs a query of 500 ms. */
async function busy(t: Test) {
  const cluster = await Cluster.open(t, {
    assignments: [[11, 12]],
    server: { ...defaultLag, limits: { recentBytes: 1 } },
  })
  await cluster.write(40, 'x'.repeat(100_000))
  const file = await exportOf(cluster)
  await cluster.createTopic('copy', [[11, 12]])
  cluster.disk(11).hook = (call) =>
    call === 'query' && sleep(500).then(() => Promise.reject(new Error('no rows')))
  const keepReading = (topicName: string) => {
    const read = async (): Promise<unknown> =>
      (await codeOf(cluster.client.read({ ...shard, topicName }, null))) === 'SHARD_CLOSED' || read()
    for (let caller = 0; caller < 4; caller++) void read()
  }
  return { cluster, file, keepReading }
}

t.test('a copy from a busy leader keeps its pace', async (t) => {
  const { cluster, keepReading } = await busy(t)
  keepReading('marks')
  await cluster.move([11, 12, 13])
  await t.resolves(until(() => cluster.partition.isr.length === 3, { timeoutMs: 20_000 }))
})

t.test('an export from a busy leader keeps its pace', async (t) => {
  const { cluster, keepReading } = await busy(t)
  keepReading('marks')
  const startMs = performance.now()
  for await (const _ of cluster.client.export(shard)) if (performance.now() - startMs > 20_000) break
  t.ok(performance.now() - startMs < 20_000)
})

t.test('an import into a busy leader keeps its pace', async (t) => {
  const { cluster, file, keepReading } = await busy(t)
  keepReading('copy')
  const signal = new AbortController()
  const timer = setTimeout(() => signal.abort(), 20_000)
  t.equal(await codeOf(cluster.client.import({ ...shard, topicName: 'copy' }, file, signal)), 'ok')
  clearTimeout(timer)
})

t.test('the slow chunks of a copy pause the writes only briefly', async (t) => {
  const cluster = await Cluster.open(t, {
    assignments: [[11, 12]],
    server: { ...defaultLag, limits: { recentBytes: 1 } },
  })
  await cluster.write(400, 'x'.repeat(1_000))
  cluster.disk(11).hook = (call) => call === 'chunk' && sleep(10)
  const stop = cluster.load(1, 50)
  await cluster.move([11, 12, 13])
  t.ok((await msOf(() => cluster.healed())) > 4_000)
  t.ok((await stop()).longestMs < 1_000)
})

t.test('an import that an unclean election overwrites is reported', async (t) => {
  const cluster = await Cluster.open(t, { minimum: 1, assignments: [[11, 12]] })
  const source = await Cluster.open(t)
  await source.write(2)
  await cluster.healed()
  await cluster.stop(12)
  await cluster.client.import(shard, await exportOf(source))
  await cluster.stop(11)
  await cluster.start(12)
  await cluster.controller.execute.electLeaders({
    election: 'unclean',
    topicPartitions: [{ topic: 'marks', partitions: [0] }],
  })
  await cluster.write(1, 'later')
  await cluster.start(11)
  await cluster.healed()
  t.strictSame(
    [cluster.contents(), cluster.codes.includes('SHARD_WRITES_OVERWRITTEN')],
    [['later0', 'later0'], true],
  )
})
