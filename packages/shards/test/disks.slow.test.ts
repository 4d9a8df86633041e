// Virtual time.
import { readFile, rm, writeFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { keyOf } from '../src/format/keys.ts'
import { Cluster, sessionTimeoutMs, shard } from './support/cluster.ts'

/** Server 12 is ten writes old, and 11 and 13 have fifteen. All have stopped. */
async function outdatedFollower(cluster: Cluster) {
  await cluster.write(10, 'a')
  const old = structuredClone(cluster.stored(11)!)
  await cluster.stop(12)
  await cluster.write(5, 'b')
  for (const id of [13, 11]) await cluster.stop(id)
  return old
}

t.test(
  'a leader that lacks its file, beside an outdated follower, waits for the complete replica',
  async (t) => {
    const cluster = await Cluster.open(t)
    await outdatedFollower(cluster)
    cluster.disk(11).replicas.clear()
    let wasRecorded = false
    cluster.disk(11).hook = (call) =>
      call === 'open' && (wasRecorded = cluster.controller.image.emptyReplicas.size === 1)
    await cluster.start(11, 12)
    t.strictSame(cluster.codes, ['SHARD_REPLICAS_MISSING'])
    t.ok(wasRecorded, 'the controller knows of the loss before the replica is created')
    await t.rejects(cluster.connect({ timeoutMs: 3_000 }).write(shard, 'c'), { code: 'SHARD_UNAVAILABLE' })
    await cluster.start(13)
    await cluster.healed()
    t.equal((await cluster.client.read(shard, null)).length, 15)
    t.equal(new Set(cluster.contents()).size, 1)
  },
)

t.test('a leader on an old disk adopts the complete replica that it meets', async (t) => {
  const cluster = await Cluster.open(t)
  const old = await outdatedFollower(cluster)
  Object.assign(cluster.stored(11)!, old)
  await cluster.start(11)
  await cluster.start(12, 13)
  await cluster.healed()
  t.strictSame(
    cluster.contents().map((marks) => marks!.split(' ').length),
    [15, 15, 15],
  )
})

t.test('an old disk beside a lagging follower loses writes, with a warning', async (t) => {
  const cluster = await Cluster.open(t)
  const old = await outdatedFollower(cluster)
  Object.assign(cluster.stored(11)!, old)
  await cluster.start(11)
  await cluster.start(12)
  await cluster.write(7, 'c')
  await cluster.start(13)
  await cluster.healed()
  t.match(
    cluster.warnings.find(({ broker }) => broker === 13),
    { code: 'SHARD_WRITES_OVERWRITTEN', groups: 5 },
  )
})

for (const absent of [11, 12, 13])
  t.test(
    `after a power loss, two servers serve without ${absent}, also a shard that was never used`,
    async (t) => {
      const cluster = await Cluster.open(t, {
        assignments: [
          [11, 12, 13],
          [12, 13, 11],
        ],
      })
      await cluster.write(2)
      await cluster.kill(11, 12, 13)
      await sleep(2 * sessionTimeoutMs)
      await cluster.start(...[11, 12, 13].filter((id) => id !== absent))
      t.strictSame(await cluster.client.read(shard, null), ['w0', 'w1'])
      t.equal(await cluster.client.write({ ...shard, partitionId: 1 }, 'a'), 1)
    },
  )

t.test('after a crash of all servers while shards are created, every shard serves', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [] })
  // The bits of a shard's number say which servers have created it.
  const assignments = Array.from({ length: 8 }, () => [11, 12, 13])
  for (const [bit, id] of [11, 12, 13].entries())
    cluster.disk(id).hook = (_, key) => {
      if (!(Number(key.at(-1)) & (1 << bit))) throw new Error('not yet')
    }
  await cluster.createTopic('marks', assignments)
  await sleep(100)
  await cluster.kill(11, 12, 13)
  await sleep(2 * sessionTimeoutMs)
  for (const id of [11, 12, 13]) {
    cluster.disk(id).hook = () => undefined
    await cluster.start(id)
  }
  const writes = assignments.map((_, partitionId) => cluster.client.write({ ...shard, partitionId }, 'a'))
  t.strictSame(await Promise.all(writes), Array(8).fill(1))
})

t.test(
  'a server refuses storage that it cannot trust, before it registers or removes anything',
  async (t) => {
    const cluster = await Cluster.open(t, {
      assignments: [
        [11, 12],
        [11, 12],
      ],
    })
    await cluster.write(1)
    await t.rejects(cluster.launch(11, { listen: 'server-11:2' }), { code: 'SHARD_LOCKED' })
    await cluster.stop(11)
    const { brokerEpoch } = cluster.controller.image.brokers.get(11)!
    const disk = cluster.disk(11)
    const stray = keyOf({ topicId: 'A'.repeat(22), partitionId: 0 })
    for (const key of [stray, 'shard-of-mine', 'settings']) disk.replicas.set(key, { marks: [] })
    const mismatch = (message: RegExp) => ({ code: 'SHARD_STORAGE_MISMATCH', message })

    await t.rejects(cluster.launch(11, { path: `${cluster.root}/elsewhere` }), mismatch(/no label/))
    await t.rejects(cluster.launch(11, { id: 15 }), { code: 'BROKER_STORAGE_MISMATCH' })
    const own = cluster.stored(11)!.version!
    const versions = [
      [Buffer.from('a version of the application'), /another program/],
      ['text', /not a Uint8Array/],
      [own.with(own.length - 1, 0), /damaged/],
      [own, /belongs to shard-/],
    ] as const
    for (const [version, message] of versions) {
      cluster.stored(11, 1)!.version = version as Uint8Array
      await t.rejects(cluster.launch(11), mismatch(message))
    }
    cluster.stored(11, 1)!.version = undefined
    disk.hook = (call) => call === 'list' && Promise.reject(new Error('EIO'))
    await t.rejects(cluster.launch(11), { code: 'SHARD_STORAGE_FAILED', message: /list has thrown: EIO/ })
    disk.hook = () => undefined
    const labelFile = `${cluster.root}/11/shards-label.json`
    const label = await readFile(labelFile, 'utf8')
    await writeFile(labelFile, label.slice(0, 20))
    await t.rejects(cluster.launch(11), mismatch(/not JSON/))
    t.strictSame(
      [disk.replicas.size, cluster.controller.image.brokers.get(11)!.brokerEpoch],
      [5, brokerEpoch],
    )

    await writeFile(labelFile, `\uFEFF${label.replaceAll('\n', '\r\n')}`)
    await cluster.start(11)
    t.strictSame([...disk.replicas.keys()], [...cluster.partitions.map(keyOf), 'shard-of-mine', 'settings'])
  },
)

t.test('a wiped machine is filled again, and a deleted topic leaves every disk', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(3)
  await cluster.stop(12)
  cluster.disks.delete(12)
  await rm(`${cluster.root}/12`, { recursive: true })
  await sleep(sessionTimeoutMs)
  await cluster.start(12)
  await cluster.healed()
  t.strictSame(cluster.contents(), Array(3).fill('w0 w1 w2'))
  await cluster.controller.execute.deleteTopics({ topics: [{ name: 'marks' }] })
  await until(() => [...cluster.disks.values()].every(({ replicas }) => replicas.size === 0))
  await cluster.createTopic('marks', [[12, 13]])
  t.equal(await cluster.client.write(shard, 'a'), 1, 'the client finds the new topic of that name')
  t.equal(cluster.metrics.get('shard_recent_bytes 11'), 0)
})

for (const fault of ['throws', 'hangs'])
  t.test(`an open or a removal that ${fault} holds up only its own replica`, async (t) => {
    const cluster = await Cluster.open(t, { assignments: [] })
    const repaired = Promise.withResolvers<void>()
    cluster.disk(11).hook = (call, key) => {
      if (!(call === 'open' && key.endsWith('-1')) && call !== 'remove') return undefined
      return fault === 'hangs' ? repaired.promise : Promise.reject(new Error('EMFILE'))
    }
    t.teardown(repaired.resolve)
    await cluster.createTopic('gone', [[11, 12]])
    await cluster.client.write({ ...shard, topicName: 'gone' }, 'a')
    await cluster.controller.execute.deleteTopics({ topics: [{ name: 'gone' }] })
    await cluster.createTopic('marks', [
      [11, 12, 13],
      [11, 12, 13],
    ])
    for (const partitionId of [0, 1]) t.equal(await cluster.client.write({ ...shard, partitionId }, 'a'), 1)
    t.ok(cluster.codes.includes('SHARD_STORAGE_FAILED'))
    cluster.disk(11).hook = () => undefined
    repaired.resolve()
    await cluster.healed()
    await until(() => cluster.disk(11).replicas.size === 2)
    t.strictSame(cluster.contents(1), ['a', 'a', 'a'])
  })

t.test('a storage that forgets its version gets no write acknowledged', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
  cluster.disk(11).hook = (call) => call === 'applied' && (cluster.stored(11)!.version = undefined)
  for (const mark of ['a', 'b'])
    await t.rejects(cluster.client.write(shard, mark), {
      code: 'SHARD_OUTCOME_UNKNOWN',
      message: /does not return the bytes/,
    })
  t.strictSame(cluster.codes, ['SHARD_STORAGE_MISMATCH'])
})

t.test('an error of version() does not fail a write that the storage has confirmed', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
  await cluster.healed()
  cluster.disk(11).failsVersion = true
  t.equal(await cluster.client.write(shard, 'a'), 1)
  t.strictSame(cluster.codes, ['SHARD_STORAGE_FAILED'])
})
