// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { Cluster, codeOf, defaultLag, msOf, outcomesOf, shard } from './support/cluster.ts'

const cause = new Error('ENOSPC')

/** The server `id` declares the failure of its storage. */
async function open(t: Test, id = 11) {
  const { promise, resolve: fail, reject } = Promise.withResolvers<unknown>()
  const cluster = await Cluster.open(t, {
    ids: [11, 12, 13].filter((other) => other !== id),
    assignments: [],
    server: defaultLag,
  })
  const { broker } = await cluster.launch(id, { failed: promise.then((error) => error) })
  await broker.ready()
  await cluster.createTopic('marks', [
    [11, 12, 13],
    [11, 12, 13],
  ])
  await cluster.write(1)
  return { cluster, broker, fail, reject }
}

t.test(
  'after the declared failure of a leader, its write is unknown, and another server takes the waiting ones',
  async (t) => {
    const { cluster, broker, fail } = await open(t)
    cluster.disk(11).hook = async (call) => {
      if (call !== 'apply') return
      await sleep(50)
      fail(cause)
      throw cause
    }
    const running = codeOf(cluster.client.write(shard, 'a'))
    await sleep(10)
    const waiting = outcomesOf(['b', 'c'].map((mark) => cluster.client.write(shard, mark)))
    t.ok((await msOf(() => waiting)) < 1_000)
    t.strictSame([await running, await waiting], ['SHARD_OUTCOME_UNKNOWN', { ok: 2 }])
    t.equal(await broker.failed, cause)
    await t.rejects(cluster.network.transport('client').connect('server-11:1'), { code: 'TRANSPORT_REFUSED' })
    await t.rejects(cluster.launch(11), { code: 'SHARD_LOCKED' })
    await cluster.stop(11)
    cluster.disk(11).hook = () => undefined
    await cluster.start(11)
    await cluster.healed()
    t.equal(new Set(cluster.contents()).size, 1)
  },
)

t.test(
  'a failure ends the wait for writes of other shards, even if their apply hangs or has succeeded',
  async (t) => {
    const { cluster, broker, fail } = await open(t)
    const { promise: hung, resolve: release } = Promise.withResolvers<void>()
    t.teardown(() => release())
    cluster.disk(11).hook = (call, key) => call === 'apply' && key.endsWith('-0') && hung
    cluster.disk(12).hook = (call) => call === 'apply' && sleep(200)
    const writes = outcomesOf(
      [0, 1].map((partitionId) => cluster.client.write({ ...shard, partitionId }, 'a')),
    )
    await sleep(100)
    fail(cause)
    t.ok((await msOf(() => Promise.all([writes, broker.failed]))) < 1_000)
    t.strictSame(await writes, { SHARD_OUTCOME_UNKNOWN: 2 })
  },
)

t.test('a write whose group has thrown is unknown if the failure is declared before its retry', async (t) => {
  const { cluster, fail } = await open(t)
  cluster.disk(11).hook = async (call, _, changes) => {
    if (call !== 'apply' || changes!.includes('first')) return sleep(20)
    if (changes!.length === 1) fail(cause)
    throw cause
  }
  const first = cluster.client.write(shard, 'first')
  await sleep(10)
  const writes = outcomesOf(['a', 'b', 'c', 'd'].map((mark) => cluster.client.write(shard, mark)))
  await first
  t.strictSame(await writes, { SHARD_OUTCOME_UNKNOWN: 4 })
})

t.test('a follower acknowledges no group that it has applied during its failure', async (t) => {
  const { cluster, broker, reject } = await open(t, 12)
  await cluster.stop(13)
  cluster.disk(12).hook = (call) => call === 'apply' && (reject('a text'), sleep(10))
  t.equal(await codeOf(cluster.client.write(shard, 'a')), 'SHARD_OUTCOME_UNKNOWN')
  t.match(await broker.failed, { code: 'SHARD_STORAGE_FAILED', cause: 'a text' })
})

t.test('a server does not start on a storage that has failed, or with an invalid option', async (t) => {
  const cluster = await Cluster.open(t, { ids: [], assignments: [] })
  await t.rejects(cluster.launch(11, { failed: Promise.resolve(cause) }), { code: 'SHARD_STORAGE_FAILED' })
  await t.rejects(cluster.launch(11, { failed: (() => cause) as never }), TypeError)
})

for (const damaged of [[13], [12, 13]])
  t.test(`a snapshot replaces ${damaged.length} followers that cannot apply their groups`, async (t) => {
    const cluster = await Cluster.open(t, { server: defaultLag })
    await cluster.write(1)
    for (const id of damaged)
      cluster.disk(id).hook = (call) => {
        if (call === 'apply' && cluster.disk(id).commits === 0) throw new Error('the database is malformed')
      }
    await codeOf(cluster.client.write(shard, 'a'))
    await until(() => cluster.wholeCopies === damaged.length, { timeoutMs: 15_000 })
    await cluster.healed()
    await cluster.write(1, 'b')
    t.strictSame(cluster.contents(), Array(3).fill('w0 a b0'))
  })

t.test('a full follower costs one snapshot in ten minutes, and catches up when it has room', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag })
  await cluster.write(1)
  let snapshots = 0
  cluster.disk(13).hook = (call) => {
    if (call === 'commit') snapshots += 1
    if (call === 'apply' || call === 'commit') throw cause
  }
  await cluster.write(1, 'a')
  await sleep(120_000)
  t.equal(snapshots, 1)
  cluster.disk(13).hook = () => undefined
  await cluster.healed()
  t.strictSame([cluster.contents()[2], cluster.wholeCopies], ['w0 a0', 0])
})

t.test('a snapshot that opens during the failure is ended', async (t) => {
  const { promise: failed, resolve: fail } = Promise.withResolvers<Error>()
  const cluster = await Cluster.open(t, { ids: [], assignments: [], minimum: 1 })
  const disk = cluster.disk(11)
  const openReplica = disk.open.bind(disk)
  let openViews = 0
  function* chunks() {
    try {
      yield Uint8Array.of(1)
    } finally {
      openViews -= 1
    }
  }
  disk.open = async (key) => ({
    ...(await openReplica(key)),
    async snapshot() {
      openViews += 1
      fail(cause)
      await sleep(10)
      return { version: undefined, chunks: chunks() }
    },
  })
  await (await cluster.launch(11, { failed })).broker.ready()
  await cluster.createTopic('marks', [[11]])
  await t.rejects(Array.fromAsync(cluster.connect({ timeoutMs: 1_000 }).export(shard)))
  t.strictSame([await failed, openViews], [cause, 0])
})

t.test('a replica does not count as failing while some of its exports succeed', async (t) => {
  const cluster = await Cluster.open(t, { server: defaultLag })
  await cluster.write(1)
  let chunks = 0
  cluster.disk(11).hook = (call) => call === 'chunk' && ++chunks % 2 === 1 && Promise.reject(cause)
  const outcomes = []
  for (let count = 0; count < 3; count++) {
    outcomes.push(await codeOf(Array.fromAsync(cluster.client.export(shard))))
    await sleep(10_000)
  }
  t.strictSame(outcomes, ['SHARD_STORAGE_FAILED', 'ok', 'SHARD_STORAGE_FAILED'])
  t.equal(cluster.metrics.get('shard_failing_replicas 11'), undefined)
})

t.test('a leader whose apply suspends its replica after an error is replaced at once', async (t) => {
  const { cluster, broker } = await open(t)
  cluster.disk(11).hook = (call) => {
    if (call !== 'apply') return
    void broker.suspend(cluster.partition)
    throw cause
  }
  await codeOf(cluster.client.write(shard, 'a'))
  t.ok((await msOf(() => cluster.write(1, 'b'))) < 500)
  t.equal(cluster.stored(12)!.marks.join(' '), 'w0 b0')
})

t.test('a replica that its apply has suspended stays suspended if its version throws too', async (t) => {
  const { cluster, broker } = await open(t)
  cluster.disk(11).hook = (call) => {
    if (call !== 'apply') return
    cluster.disk(11).failsVersion = true
    void broker.suspend(cluster.partition)
    throw cause
  }
  t.equal(await codeOf(cluster.client.write(shard, 'a')), 'SHARD_OUTCOME_UNKNOWN')
  Object.assign(cluster.disk(11), { failsVersion: false, hook: () => undefined })
  await sleep(10_000)
  t.strictSame(cluster.partition.isr, [12, 13])
  broker.resume(cluster.partition)
  await cluster.healed()
})
