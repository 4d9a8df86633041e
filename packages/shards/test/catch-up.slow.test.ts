// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { Cluster, shard } from './support/cluster.ts'

async function assertKept(t: Test, cluster: Cluster, acknowledged: readonly string[]) {
  await cluster.healed()
  const marks = await cluster.client.read(shard, null)
  const kept = new Set(marks)
  t.equal(kept.size, marks.length, 'no write is repeated')
  t.strictSame(
    acknowledged.filter((mark) => !kept.has(mark)),
    [],
  )
  t.strictSame(
    cluster.contents(),
    cluster.partition.replicas.map(() => marks.join(' ')),
  )
}

t.test('planned elections under writes copy no shard, and shrink no ISR', async (t) => {
  const cluster = await Cluster.open(t)
  const end = cluster.load(4)
  for (const id of [12, 13, 11, 13, 12, 11]) {
    await cluster.lead(id)
    await sleep(250)
  }
  await assertKept(t, cluster, (await end()).acknowledged)
  t.strictSame(
    [cluster.wholeCopies, cluster.metrics.get('broker_isr_shrinks'), cluster.warnings],
    [0, undefined, []],
  )
})

t.test('a rolling restart under writes copies no shard, and fails no write', async (t) => {
  const cluster = await Cluster.open(t)
  const end = cluster.load(2, 10)
  for (const id of [11, 12, 13]) await cluster.restart(id)
  const { acknowledged, errors } = await end()
  await assertKept(t, cluster, acknowledged)
  t.strictSame([cluster.wholeCopies, errors, cluster.warnings], [0, [], []])
})

t.test('a follower catches up with many groups for each sync', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.stop(13)
  await cluster.write(100)
  let syncs = 0
  cluster.disk(13).hook = (call) => call === 'apply' && (syncs += 1)
  await cluster.start(13)
  await cluster.healed()
  t.strictSame([new Set(cluster.contents()).size, syncs], [1, 1])
})

t.test('a killed follower pauses the writes only for a change of the ISR', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1)
  const end = cluster.load(2)
  await cluster.kill(13)
  await sleep(300)
  const { errors, longestMs } = await end()
  t.strictSame(errors, [])
  t.ok(longestMs < 100)
})

t.test(
  'after a crash of all servers, the group in a version repairs the replicas that lack it',
  async (t) => {
    const cluster = await Cluster.open(t)
    await cluster.write(2)
    for (const host of ['server-12', 'server-13']) cluster.network.block('server-11', host)
    const interrupted = t.rejects(cluster.client.write(shard, 'last'), { code: 'SHARD_OUTCOME_UNKNOWN' })
    await sleep(50)
    await cluster.kill(11, 12, 13)
    await interrupted
    cluster.network.heal()
    await cluster.start(11, 12, 13)
    await cluster.healed()
    t.strictSame([cluster.contents(), cluster.wholeCopies], [Array(3).fill('w0 w1 last'), 0])
  },
)

t.test('a write that a read has missed never appears, although its leader returns with it', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1)
  for (const host of ['server-12', 'server-13']) cluster.network.block('server-11', host)
  void cluster.client.write(shard, 'orphan').catch(() => undefined)
  await sleep(50)
  await cluster.kill(11)
  cluster.network.heal()
  t.strictSame(await cluster.client.read(shard, null), ['w0'])
  await cluster.start(11)
  await cluster.healed()
  t.strictSame(cluster.contents(), ['w0', 'w0', 'w0'])
  t.notOk(cluster.codes.includes('SHARD_WRITES_OVERWRITTEN'), 'one group past the fork is normal')
})

const smallMemory = { recentBytes: 3_000, pieceBytes: 2_000 }

t.test(
  'a move sends a slow snapshot in pieces beside the writes, and then removes the old replica',
  async (t) => {
    const cluster = await Cluster.open(t, {
      ids: [11, 12, 13, 14],
      assignments: [[11, 12, 13]],
      server: { limits: smallMemory },
    })
    await cluster.write(20, 'x'.repeat(3_000))
    cluster.disk(11).hook = (call) => call === 'chunk' && sleep(20)
    const end = cluster.load(2, 20)
    await cluster.move([11, 12, 14])
    await until(() => cluster.partition.replicas.length === 3)
    const { acknowledged, errors, longestMs } = await end()
    await assertKept(t, cluster, acknowledged)
    t.strictSame([cluster.wholeCopies, errors, cluster.disk(13).replicas.size], [1, [], 0])
    t.ok(longestMs < 1_000)
    t.ok(cluster.metrics.get('shard_recent_bytes 11')! <= smallMemory.recentBytes)
    t.strictSame(
      [11, 14].map((id) => cluster.disk(id).openTransfers),
      [0, 0],
    )
  },
)

t.test('a follower whose snapshot is too slow for the writes is reported with that cause', async (t) => {
  const limits = { ...smallMemory, pinnedBytes: 4_000 }
  const cluster = await Cluster.open(t, { assignments: [[11, 12]], server: { limits } })
  await cluster.write(20)
  cluster.disk(13).hook = (call) => call === 'commit' && sleep(400)
  const end = cluster.load(1, 20)
  await cluster.move([11, 12, 13])
  await until(() => cluster.warnings.length > 0)
  t.match(cluster.warnings[0], { code: 'BROKER_CATCH_UP_FAILED', message: /too slow for the rate of writes/ })
  await assertKept(t, cluster, (await end()).acknowledged)
})

t.test('a follower that is slightly slower than the writes is reported with that cause', async (t) => {
  const cluster = await Cluster.open(t, {
    assignments: [[11, 12]],
    server: { limits: { pieceBytes: 1_000 } },
  })
  await cluster.write(20)
  cluster.disk(13).hook = (call, _, changes) => call === 'apply' && sleep(1_200 * changes!.length)
  const end = cluster.load(1, 1_000)
  await cluster.move([11, 12, 13])
  await until(() => cluster.codes.includes('BROKER_CATCH_UP_FAILED'), { maxPauseMs: 1_000 })
  t.match(cluster.warnings.at(-1), { message: /broker 13.*more slowly than the writes arrive/ })
  await end()
})

t.test('a busy shard does not cost a quiet one its recent groups', async (t) => {
  const cluster = await Cluster.open(t, {
    assignments: [
      [11, 12, 13],
      [11, 12, 13],
    ],
    server: { limits: { recentBytes: 10_000 } },
  })
  await cluster.stop(13)
  for (const mark of ['a', 'b', 'c']) await cluster.client.write({ ...shard, partitionId: 1 }, mark)
  await cluster.write(60)
  await cluster.start(13)
  await cluster.healed()
  t.strictSame([cluster.contents(1)[2], cluster.wholeCopies], ['a b c', 1])
})

t.test('two revisions run side by side, and a rollback keeps what it can apply', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1, 'old')
  for (const id of [12, 11]) await cluster.restart(id, { maxRevision: 2 })
  await cluster.restart(11, { revision: 2 })
  await cluster.lead(11)
  await cluster.write(1, 'new')
  await until(() => cluster.codes.includes('BROKER_CATCH_UP_FAILED'))
  t.match(cluster.warnings[0], { code: 'SHARD_REVISION_UNSUPPORTED', broker: 13 })
  t.match(cluster.warnings.at(-1), { message: /needs revision 2/ })
  t.equal(cluster.stored(13)!.marks.join(), 'old0')
  await cluster.restart(13, { maxRevision: 2 })
  await cluster.stop(11)
  await t.rejects(cluster.launch(11), { code: 'SHARD_REVISION_UNSUPPORTED' })
  await cluster.launch(11, { maxRevision: 2 })
  await cluster.healed()
  await cluster.write(1, 'back')
  t.strictSame(cluster.contents(), Array(3).fill('old0 new0 back0'))
  t.strictSame([...cluster.disk(13).revisions], [1, 2])
})
