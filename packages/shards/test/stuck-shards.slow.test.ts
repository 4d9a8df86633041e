// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { Cluster, codeOf, defaultLag, msOf, outcomesOf, shard, timeoutOf } from './support/cluster.ts'

const all = [11, 12, 13]
const shardOf = (partitionId: number) => ({ ...shard, partitionId })

/** Server 11 leads every shard. `hang` makes a call of the first `count` wait until `release`. */
async function open(t: Test, shards: number, server = {}) {
  const { promise, resolve: release } = Promise.withResolvers<void>()
  const cluster = await Cluster.open(t, {
    assignments: Array.from({ length: shards }, () => all),
    server: { ...defaultLag, ...server },
  })
  // Teardowns run in reverse.
  t.teardown(() => release())
  for (let id = 0; id < shards; id++) await cluster.client.write(shardOf(id), 'first')
  const calls: string[] = []
  const hang = (method: string, count = 1, id = 11) => {
    cluster.disk(id).hook = (call, key) => {
      if (Number(key.split('-').at(-1)) >= count || !key.includes(cluster.partition.topicId)) return undefined
      calls.push(call)
      return call === method && promise
    }
  }
  return { cluster, hang, release, calls }
}

for (const method of ['query', 'apply'])
  t.test(
    `a server that closes beside a hung ${method} hands over all shards, and keeps its lock`,
    async (t) => {
      const { cluster, hang, release, calls } = await open(t, 2)
      hang(method)
      const stuck = codeOf(
        method === 'query' ? cluster.client.read(shard, null) : cluster.client.write(shard, 'a'),
      )
      await sleep(100)
      let isClosed = false
      const closed = cluster.stop(11).then(() => (isClosed = true))
      t.ok((await msOf(() => cluster.client.write(shardOf(1), 'b'))) < 2_500)
      t.equal(await stuck, method === 'query' ? 'ok' : 'SHARD_OUTCOME_UNKNOWN')
      await sleep(20_000)
      await t.rejects(cluster.launch(11), { code: 'SHARD_LOCKED' })
      t.strictSame([isClosed, calls], [false, [method]])
      t.ok(cluster.warnings.some(({ message }) => message.includes(`cannot close until ${method} of shard-`)))
      release()
      await closed
    },
  )

t.test('a closing server passes its backlog to the next leader, and no write has an error', async (t) => {
  const { cluster } = await open(t, 1)
  for (const id of all)
    cluster.disk(id).hook = (call, _, changes) => call === 'apply' && sleep(5 * changes!.length)
  const writes = outcomesOf(
    Array.from({ length: 1_000 }, (_, index) => cluster.client.write(shard, `m${index}`)),
  )
  await sleep(500)
  await cluster.stop(11)
  t.strictSame([await writes, cluster.stored(12)!.marks.length], [{ ok: 1_000 }, 1_001])
})

for (const ids of [[11], all])
  t.test(
    `a leader of ${ids.length} replicas finishes a slow write before it closes, if no other shard waits`,
    async (t) => {
      const cluster = await Cluster.open(t, { ids, minimum: 1, server: defaultLag })
      await cluster.write(1)
      cluster.disk(11).hook = (call) => call === 'apply' && sleep(5_000)
      const write = codeOf(cluster.client.write(shard, 'a'))
      await sleep(100)
      await cluster.stop(11)
      t.equal(await write, 'ok')
    },
  )

t.test('after the suspension of a hung shard, only its running write has an unknown outcome', async (t) => {
  const { cluster, hang } = await open(t, 1)
  hang('apply')
  const running = codeOf(cluster.client.write(shard, 'running'))
  await sleep(100)
  const waiting = outcomesOf(Array.from({ length: 50 }, () => cluster.client.write(shard, 'waiting')))
  await sleep(100)
  await cluster.servers.get(11)!.service.broker.suspend(cluster.partition)
  t.ok((await msOf(() => Promise.all([running, waiting]))) < 500)
  t.strictSame([await running, await waiting], ['SHARD_OUTCOME_UNKNOWN', { ok: 50 }])
})

t.test('several hung shards leave memory for the others, and free that of departed callers', async (t) => {
  const { cluster, hang, release } = await open(t, 7, { limits: { waitingBytes: 400_000 } })
  hang('apply', 6)
  const signal = timeoutOf(2_000)
  for (let id = 0; id < 6; id++) {
    for (let count = 0; count < 60; count++) void codeOf(cluster.client.write(shardOf(id), 'a', { signal }))
    await sleep(20)
  }
  t.equal(await codeOf(cluster.connect({ timeoutMs: 500 }).write(shardOf(6), 'b')), 'ok')
  await sleep(11_000)
  const refusals = cluster.metrics.get('shard_busy_refusals')
  await Promise.all(Array.from({ length: 40 }, () => cluster.client.write(shardOf(6), 'c')))
  t.equal(cluster.metrics.get('shard_busy_refusals'), refusals)
  release()
})

t.test('a server whose hung replica has moved away still opens new shards', async (t) => {
  const { cluster, hang, release, calls } = await open(t, 1)
  hang('apply')
  void codeOf(cluster.client.write(shard, 'a'))
  await sleep(100)
  await cluster.move([12, 13])
  await until(() => cluster.partition.replicas.length === 2)
  await cluster.createTopic('other', [all])
  t.equal(
    await codeOf(cluster.connect({ timeoutMs: 1_000 }).write({ ...shard, topicName: 'other' }, 'b')),
    'ok',
  )
  t.strictSame(calls, ['apply'], 'the removal waits for the call')
  release()
  await until(() => cluster.stored(11) === undefined)
})

t.test("a follower's hung replica keeps no place from the copies of other shards", async (t) => {
  const { cluster, hang } = await open(t, 2, { maxCopiesPerFollower: 1 })
  hang('apply', 1, 13)
  await cluster.client.write(shard, 'a')
  await sleep(35_000)
  const { broker } = cluster.servers.get(13)!.service
  await broker.suspend(cluster.partitions[1]!)
  broker.resume(cluster.partitions[1]!)
  t.ok(
    (await msOf(() => until(() => cluster.partitions[1]!.isr.length === 3, { timeoutMs: 60_000 }))) < 2_000,
  )
})

t.test('a closing server finishes the waiting writes of a shard that cannot serve without it', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [[11, 12]], server: defaultLag })
  await cluster.write(1)
  cluster.disk(11).hook = (call) => call === 'apply' && sleep(100)
  const writes = outcomesOf(Array.from({ length: 100 }, () => cluster.client.write(shard, 'a')))
  await sleep(50)
  await cluster.stop(11)
  t.strictSame(await writes, { ok: 100 })
})

t.test(
  'a closing server finishes a slow write, moves its other shards first, and leads again after its restart',
  async (t) => {
    const { cluster } = await open(t, 2)
    cluster.disk(11).hook = (call, key) => call === 'apply' && key.endsWith('-0') && sleep(7_000)
    const slow = codeOf(cluster.client.write(shard, 'a'))
    await sleep(100)
    const closed = cluster.stop(11)
    t.ok((await msOf(() => cluster.client.write(shardOf(1), 'b'))) < 2_500)
    await closed
    t.equal(await slow, 'ok')
    cluster.disk(11).hook = () => undefined
    await cluster.start(11)
    await cluster.healed()
    await cluster.lead(11)
    t.strictSame(cluster.contents(1), Array(3).fill('first b'))
  },
)

t.test('a closing leader does not hand a shard to the follower that hangs in its write', async (t) => {
  const { cluster, hang } = await open(t, 2)
  hang('apply', 1, 12)
  const write = codeOf(cluster.client.write(shard, 'a'))
  await sleep(700)
  await cluster.stop(11)
  t.strictSame([await write, cluster.partition.leader], ['ok', 13])
})

t.test('a hung follower that is elected resigns', async (t) => {
  const { cluster, hang } = await open(t, 1)
  hang('apply', 1, 12)
  void codeOf(cluster.client.write(shard, 'a'))
  await sleep(700)
  await cluster.lead(12)
  await sleep(40_000)
  t.equal(await codeOf(cluster.client.write(shard, 'b')), 'ok')
})
