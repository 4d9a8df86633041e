// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { Cluster, codeOf, defaultLag, msOf, outcomesOf, shard, timeoutOf } from './support/cluster.ts'

const block = (ms: number) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const times = <Result>(count: number, call: (index: number) => Result) =>
  Array.from({ length: count }, (_, index) => call(index))
const writes = (cluster: Cluster, count: number) =>
  outcomesOf(times(count, (index) => cluster.client.write(shard, `m${index}`)))

/** @returns also the sizes of the leader's groups */
async function open(t: Test, { syncMs = 0, changeMs = 0, latencyMs = 1 }) {
  const cluster = await Cluster.open(t, { server: defaultLag, network: { latencyMs } })
  await cluster.healed()
  const groups: number[] = []
  for (const id of [11, 12, 13])
    cluster.disk(id).hook = (call, _, changes) => {
      if (call !== 'apply') return undefined
      if (id === 11) groups.push(changes!.length)
      return syncMs + changeMs > 0 && sleep(syncMs + changeMs * changes!.length)
    }
  return { cluster, groups }
}

for (const [count, changeMs, syncMs] of [
  [2_500, 5, 0],
  [2_500, 5, 200],
  [250, 50, 1],
] as const)
  t.test(`${count} writes of ${changeMs} ms with a sync of ${syncMs} ms evict no follower`, async (t) => {
    const { cluster } = await open(t, { changeMs, syncMs })
    const client = cluster.connect({ timeoutMs: 60_000 })
    t.strictSame(await outcomesOf(times(count, () => client.write(shard, 'm'))), { ok: count })
    t.equal(cluster.metrics.get('broker_isr_shrinks'), undefined)
  })

t.test('a fast storage takes thousands of changes in one round trip', async (t) => {
  const { cluster, groups } = await open(t, { latencyMs: 10 })
  await writes(cluster, 3_000)
  t.ok(groups.length <= 3, groups.join())
})

t.test('a storage with a slow sync gets whole bursts, also after single writes', async (t) => {
  const { cluster, groups } = await open(t, { syncMs: 200 })
  await writes(cluster, 3_000)
  t.ok(groups.length <= 3, groups.join())
  await cluster.write(20)
  groups.length = 0
  await writes(cluster, 3_000)
  t.ok(groups.length <= 2, groups.join())
})

t.test('shards that wait for one disk get at most one more round for their first burst', async (t) => {
  const cluster = await Cluster.open(t, {
    assignments: times(100, () => [11]),
    minimum: 1,
    server: defaultLag,
  })
  await cluster.healed()
  let [disk, calls] = [Promise.resolve(), 0]
  cluster.disk(11).hook = (call) => call === 'apply' && (calls++, (disk = disk.then(() => sleep(20))))
  for (const most of [300, 210]) {
    calls = 0
    await Promise.all(
      times(5_000, (index) => cluster.client.write({ ...shard, partitionId: index % 100 }, 'm')),
    )
    t.ok(calls <= most, `${calls} calls`)
  }
})

t.test('one passing error of apply costs a burst a few rounds', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag, network: { latencyMs: 5 } })
  let errors = 1
  cluster.disk(11).hook = (call, _, changes) => {
    if (call === 'apply' && changes!.length > 50 && errors-- > 0) throw new Error('the database is locked')
  }
  t.ok((await msOf(async () => t.strictSame(await writes(cluster, 3_000), { ok: 3_000 }))) < 1_500)
})

t.test('reads continue while every write fails', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag })
  await cluster.write(1)
  cluster.disk(11).hook = (call) =>
    call === 'apply' && sleep(10).then(() => Promise.reject(new Error('ENOSPC')))
  const stop = cluster.load(20)
  await sleep(500)
  t.ok((await msOf(() => cluster.client.read(shard, null))) < 500)
  t.strictSame([...new Set((await stop()).errors)], ['SHARD_STORAGE_FAILED'])
})

for (const ids of [[11, 12, 13], [11]])
  t.test(`a burst of synchronous reads on ${ids.length} replicas does not stop the event loop`, async (t) => {
    const cluster = await Cluster.open(t, { ids, minimum: 1, server: defaultLag })
    await cluster.write(1)
    cluster.disk(11).hook = (call) => call === 'query' && block(5)
    let [lastMs, longestMs] = [performance.now(), 0]
    const timer = setInterval(() => {
      longestMs = Math.max(longestMs, performance.now() - lastMs)
      lastMs = performance.now()
    }, 10)
    t.strictSame(await outcomesOf(times(2_500, () => cluster.client.read(shard, null))), { ok: 2_500 })
    clearInterval(timer)
    t.ok(longestMs < 500, `${longestMs} ms`)
  })

t.test('the first of many slow reads get their responses, and so does a write behind them', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag })
  await cluster.write(1)
  cluster.disk(11).hook = (call) => call === 'query' && sleep(10)
  const reads = outcomesOf(times(3_500, () => cluster.client.read(shard, null)))
  await sleep(1_000)
  t.ok((await msOf(() => codeOf(cluster.client.write(shard, 'a')))) < 500)
  t.ok((await reads)['ok']! > 2_500)
})

t.test('slow reads keep their rate with distant followers', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag, network: { latencyMs: 50 } })
  await cluster.write(1)
  cluster.disk(11).hook = (call) => call === 'query' && sleep(10)
  t.ok((await msOf(() => Promise.all(times(500, () => cluster.client.read(shard, null))))) < 6_200)
})

t.test('a loaded shard recovers from a burst whose callers have left', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag })
  await cluster.write(1)
  cluster.disk(11).hook = (call) => call === 'query' && sleep(10)
  const read = () => codeOf(cluster.client.read(shard, null, { signal: timeoutOf(2_000) }))
  void Promise.all(times(1_000, read))
  const steady = []
  for (let count = 0; count < 1_200; count++) {
    steady.push(read())
    await sleep(12.5)
  }
  t.strictSame([...new Set(await Promise.all(steady.slice(800)))], ['ok'])
})

t.test('a burst of failing writes beside readers takes no round trip for each', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag, network: { latencyMs: 10 } })
  await cluster.write(1)
  let calls = 0
  cluster.disk(11).hook = (call) => call === 'apply' && (calls++, Promise.reject(new Error('a constraint')))
  const readers = setInterval(() => void codeOf(cluster.client.read(shard, null)), 2)
  t.ok((await msOf(() => writes(cluster, 300))) < 1_000)
  clearInterval(readers)
  t.ok(calls < 375, `${calls} calls`)
})

t.test('a burst on many shards of a synchronous storage does not stop the heartbeats', async (t) => {
  const cluster = await Cluster.open(t, { assignments: times(24, () => [11, 12]), server: defaultLag })
  await cluster.healed()
  for (const id of [11, 12])
    cluster.disk(id).hook = (call, _, changes) => call === 'apply' && block(4 * changes!.length)
  const calls = times(960, (index) => cluster.client.write({ ...shard, partitionId: index % 24 }, 'm'))
  t.strictSame([await outcomesOf(calls), cluster.warnings], [{ ok: 960 }, []])
})

for (const method of ['apply', 'query'])
  t.test(`a server keeps its session through a series of long synchronous calls of ${method}`, async (t) => {
    const cluster = await Cluster.open(t, {
      ids: [11],
      assignments: times(20, () => [11]),
      minimum: 1,
      server: { maxLagMs: 30_000 },
    })
    await cluster.healed()
    cluster.disk(11).hook = (call) => call === method && block(600)
    const calls = times(20, (partitionId) =>
      method === 'apply'
        ? cluster.client.write({ ...shard, partitionId }, 'm')
        : cluster.client.read({ ...shard, partitionId }, null),
    )
    t.strictSame([await outcomesOf(calls), cluster.warnings], [{ ok: 20 }, []])
  })
