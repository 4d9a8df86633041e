// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { Cluster, type ClusterOptions, codeOf, shard } from './support/cluster.ts'

const all = [11, 12, 13]
const refusal = { code: 'SHARD_UNAVAILABLE', message: /another cluster.*connect a new client/ }

async function startAt(cluster: Cluster, id: number, listen: string) {
  await (await cluster.launch(id, { listen })).broker.ready()
}

async function moveTo(cluster: Cluster, id: number, listen: string) {
  await cluster.stop(id)
  await startAt(cluster, id, listen)
  await cluster.healed()
}

/** Two clusters with a topic `marks`, and a transport on which any address can be given to the second one. */
async function open(t: Test, options: ClusterOptions = {}) {
  const [production, staging] = [await Cluster.open(t, options), await Cluster.open(t, options)]
  const taken = new Set<string>()
  const [own, foreign] = [production, staging].map(({ network }) => network.transport('client'))
  const transport = {
    listen: own!.listen.bind(own),
    connect: (address: string, options?: object) =>
      (taken.has(address) ? foreign! : own!).connect(address, options),
  }
  const connect = (more = {}) => production.connect({ transport, timeoutMs: 8_000, ...more })
  const replaceAll = async () => {
    for (const id of all) await production.stop(id)
    for (const id of all) taken.add(`server-${id}:1`)
  }
  return { production, staging, taken, connect, replaceAll }
}

for (const [kind, options] of [
  ['another id', {}],
  ['the same id', { clusterId: 'shop' }],
] as const) {
  for (const servers of [['server-12:1', 'server-13:1'], ['server-11:1']])
    t.test(
      `clients of ${servers.join()} skip a cluster with ${kind} at the address of their leader`,
      async (t) => {
        const { production, staging, taken, connect } = await open(t, options)
        const clients = Array.from({ length: 20 }, () => connect({ servers }))
        for (const client of clients) await client.write(shard, 'a')
        await moveTo(production, 11, 'server-11:2')
        taken.add('server-11:1')
        for (const client of clients) await client.write(shard, 'b')
        t.strictSame([production.stored(12)!.marks.length, staging.contents()], [40, ['', '', '']])
      },
    )

  t.test(`a client refuses a cluster with ${kind} at all its addresses, and waits for its own`, async (t) => {
    const { production, staging, taken, connect, replaceAll } = await open(t, options)
    const client = connect()
    await client.write(shard, 'a')
    await replaceAll()
    await t.rejects(client.write(shard, 'b'), refusal)
    await t.rejects(client.read(shard, null), refusal)
    await t.rejects(client.shardCount('marks'), refusal)
    await t.rejects(client.shardCount('only-in-production'), refusal)
    await connect().write(shard, 'new')
    await staging.stop(13)
    taken.delete('server-13:1')
    await Promise.all(all.map((id) => startAt(production, id, `server-${id}:${id === 13 ? 1 : 2}`)))
    await client.write(shard, 'c')
    t.strictSame([await client.read(shard, null), staging.contents()[0]], [['a', 'c'], 'new'])
  })

  t.test(`the error names a cluster with ${kind}, although the other addresses are silent`, async (t) => {
    const { production, taken, connect } = await open(t, options)
    const clients = all.map((_, first) => connect({ random: () => first / all.length }))
    for (const client of clients) await client.write(shard, 'a')
    for (const id of all) await production.stop(id)
    taken.add('server-12:1')
    for (const client of clients) await t.rejects(client.write(shard, 'b'), refusal)
  })
}

t.test('with clusterId, a client uses no other cluster, not even at its first call', async (t) => {
  const { production, staging, connect, replaceAll } = await open(t)
  const [early, late] = [1, 2].map(() => connect({ clusterId: production.controller.image.clusterId }))
  await early!.write(shard, 'a')
  await replaceAll()
  for (const client of [early!, late!]) await t.rejects(client.write(shard, 'b'), refusal)
  t.equal(staging.contents()[0], '')
  t.throws(() => connect({ clusterId: 1 }), TypeError)
})

for (const order of [all, all.toReversed()])
  t.test(
    `a busy client follows servers that move to new addresses in the order ${order.join()}`,
    async (t) => {
      const cluster = await Cluster.open(t)
      const stop = cluster.load(2, 20)
      for (const id of order) {
        await sleep(1_500)
        await moveTo(cluster, id, `server-${id}:2`)
      }
      await sleep(500)
      t.strictSame(
        (await stop()).errors.filter((code) => code !== 'SHARD_OUTCOME_UNKNOWN'),
        [],
      )
    },
  )

t.test('shardCount sees a topic that has just grown', async (t) => {
  const cluster = await Cluster.open(t, { network: { latencyMs: { minMs: 0, meanMs: 20 } } })
  const counts = []
  for (let count = 2; count < 22; count++) {
    await cluster.grow(count)
    counts.push((await cluster.client.shardCount('marks')) - count)
  }
  t.strictSame(counts, Array(20).fill(0))
})

t.test('after shardCount, no write goes to a deleted topic whose leader lags', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [[11]], minimum: 1 })
  const client = cluster.connect({ servers: ['server-12:1'] })
  await client.write(shard, 'old')
  cluster.network.block('controller', 'observer-11')
  await cluster.controller.execute.deleteTopics({ topics: [{ name: 'marks' }] })
  await cluster.createTopic('marks', [[12]])
  await client.shardCount('marks')
  await client.write(shard, 'new')
  t.strictSame(cluster.contents(), ['new'])
})

t.test('shardCount responds within a short timeout without a controller', async (t) => {
  const cluster = await Cluster.open(t)
  await until(() => cluster.stored(13) !== undefined)
  await cluster.healed()
  for (const id of all) cluster.network.block(`observer-${id}`, 'controller')
  t.equal(await cluster.connect({ timeoutMs: 500 }).shardCount('marks'), 1)
})

t.test('a client that reaches only its leader does not wait for the other servers', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [[11]], minimum: 1 })
  const client = cluster.connect({ servers: ['server-11:1'], timeoutMs: 1_900 })
  for (const id of [12, 13]) cluster.network.block('client', `server-${id}`)
  await client.write(shard, 'a')
  await cluster.stop(11)
  const write = codeOf(client.write(shard, 'b'))
  await sleep(200)
  await cluster.start(11)
  t.equal(await write, 'ok')
})

t.test('a new client skips a server that is left over from a cluster without controllers', async (t) => {
  const { production, staging, taken, connect } = await open(t)
  taken.add('server-13:1')
  staging.network.block('observer-13', 'controller')
  await sleep(3_000)
  await connect({ servers: ['server-13:1', 'server-12:1'], random: () => 0 }).write(shard, 'a')
  t.equal(production.contents()[0], 'a')
})
