// Virtual time.
import { readFile, writeFile } from 'node:fs/promises'
import { silentLogger, systemClock as clock, systemRandom as random } from '@quorate/base'
import { backupStore, moveStore, restoreStore } from '@quorate/store'
import { handle, rpcClient, serveRpc } from '@quorate/transport'
import t from 'tap'
import { locateApi } from '../src/protocol/client-apis.ts'
import { Cluster, metadata, shard } from './support/cluster.ts'

/** As release 0.13 has it. */
const firstLocateApi = { ...locateApi, versions: locateApi.versions.slice(0, 1) }

const labelFile = (cluster: Cluster, id: number) => `${cluster.root}/${id}/shards-label.json`
const labelOf = async (cluster: Cluster, id: number) =>
  JSON.parse(await readFile(labelFile(cluster, id), 'utf8'))

t.test(
  'a client continues after a restore from a backup that is older than the id of the store',
  async (t) => {
    const cluster = await Cluster.open(t, { ids: [], assignments: [], minimum: 1 })
    await backupStore(cluster.controller, `${cluster.root}/backup`)
    await cluster.start(11)
    await cluster.createTopic('marks', [[11]])
    await cluster.client.write(shard, 'a')
    await cluster.stop(11)
    await cluster.controller.close()
    cluster.controller = await restoreStore(metadata, `${cluster.root}/backup`, {
      id: 1,
      path: `${cluster.root}/restored`,
      peers: { 1: 'controller:1' },
      transport: cluster.network.transport('controller'),
      logger: silentLogger,
    })
    await cluster.start(12)
    const label = await labelOf(cluster, 11)
    t.not((await labelOf(cluster, 12)).storeId, label.storeId)
    await cluster.createTopic('marks', [[12]])
    await cluster.client.write(shard, 'b')

    const late = cluster.connect()
    await late.write(shard, 'c')
    await writeFile(
      labelFile(cluster, 11),
      JSON.stringify({ ...label, restoredAt: cluster.controller.restoredAt }),
    )
    await cluster.start(11)
    await cluster.move([11])
    await cluster.healed()
    await cluster.stop(12)
    for (const client of [cluster.client, late]) t.strictSame(await client.read(shard, null), ['b', 'c'])
  },
)

t.test('a client continues after a move of the metadata, also on a new server', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
  const client = cluster.connect({ servers: ['server-11:1', 'server-12:1'] })
  await client.write(shard, 'a')
  await cluster.stop(11)
  await (await moveStore(cluster.controller, { path: `${cluster.root}/moved` })).close()
  await cluster.controller.close()
  await cluster.openController('moved')
  await cluster.start(11, 12)
  t.equal((await labelOf(cluster, 12)).storeId, (await labelOf(cluster, 11)).storeId)
  await cluster.move([12])
  await cluster.healed()
  await cluster.stop(11)
  t.strictSame(await client.read(shard, null), ['a'])
})

t.test('a server refuses controllers that have started empty, and keeps its shards', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
  await cluster.client.write(shard, 'a')
  await cluster.stop(11)
  const { clusterId } = cluster.controller.image
  await cluster.controller.close()
  await cluster.openController('empty')
  await cluster.controller.attempt.beginCluster({ clusterId })
  await t.rejects((await cluster.launch(11)).broker.ready(), {
    code: 'BROKER_STORAGE_MISMATCH',
    message: /another store/,
  })
  await cluster.stop(11)
  await cluster.controller.close()
  await cluster.openController('controller')
  await cluster.start(11)
  t.strictSame(await cluster.client.read(shard, null), ['a'])
})

t.test('a client uses servers of release 0.13 and current ones in turn', async (t) => {
  const cluster = await Cluster.open(t)
  const transport = cluster.network.transport('old')
  await using current = rpcClient({ clock, random, transport, address: 'server-12:1' })
  const handlers = [handle(firstLocateApi, (request) => current.request(firstLocateApi, request))]
  const client = cluster.connect({ servers: ['old:1', 'server-13:1'] })
  for (let round = 0; round < 2; round++) {
    for (const id of [11, 12, 13]) cluster.network.block('client', `server-${id}`)
    {
      await using _old = await serveRpc({ transport, address: 'old:1', handlers })
      t.equal(await client.shardCount('marks'), 1)
    }
    cluster.network.heal()
    t.equal(await client.shardCount('marks'), 1)
  }
})

t.test('a server names its store only from version 2', async (t) => {
  const cluster = await Cluster.open(t)
  await using client = rpcClient({
    clock,
    random,
    transport: cluster.network.transport('c'),
    address: 'server-11:1',
  })
  const store = { id: (await labelOf(cluster, 11)).storeId, isRestored: false }
  t.strictSame((await client.request(locateApi, shard)).store, store)
  const missing = { ...shard, topicName: 'missing' }
  t.strictSame((await client.request(locateApi, missing).catch((error) => error.details)).store, store)
  t.notOk('store' in (await client.request(firstLocateApi, missing).catch((error) => error.details)))
})
