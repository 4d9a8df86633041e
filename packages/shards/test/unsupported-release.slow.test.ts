// Virtual time.
import { systemClock as clock, systemRandom as random } from '@quorate/base'
import { type Api, handle, rpcClient, serveRpc } from '@quorate/transport'
import t, { type Test } from 'tap'
import { exportApi, importApi, locateApi } from '../src/protocol/client-apis.ts'
import { Cluster, shard } from './support/cluster.ts'

const message = /before 0\.13.*to 0\.13 first, or stop them all/
const refused = { code: 'SHARD_RELEASE_UNSUPPORTED', message }
const inVersion0 = (api: Api): Api => ({ ...api, minVersion: 0, versions: api.versions.slice(0, 1) })
const oldHandlers = [locateApi, exportApi, importApi].map((api) =>
  handle(inVersion0(api), () => t.fail('a request of version 0 is sent')),
)

async function serve(t: Test, { network }: Cluster, host: string, handlers = oldHandlers): Promise<string> {
  const server = await serveRpc({ transport: network.transport(host), address: `${host}:1`, handlers })
  t.teardown(() => server.close())
  return server.address
}

/** Starts more servers of release 0.12 than one attempt usually asks. */
const oldServers = (t: Test, cluster: Cluster): Promise<string[]> =>
  Promise.all([1, 2, 3, 4, 5].map((id) => serve(t, cluster, `old-${id}`)))

t.test('a client of release 0.12 is refused with a code after which it does not retry', async (t) => {
  const { network } = await Cluster.open(t)
  await using old = rpcClient({ clock, random, transport: network.transport('old'), address: 'server-11:1' })
  await t.rejects(old.request(inVersion0(locateApi), shard), refused)
})

t.test('a call fails at once if all servers are of release 0.12', async (t) => {
  const cluster = await Cluster.open(t)
  const client = cluster.connect({ servers: await oldServers(t, cluster) })
  const startMs = clock.now()
  await t.rejects(client.write(shard, 'a'), refused)
  await t.rejects(client.shardCount('marks'), refused)
  t.ok(clock.now() - startMs < 1_000)
})

t.test('servers of release 0.12 fail no call that a current one can serve', async (t) => {
  const cluster = await Cluster.open(t)
  const servers = [...(await oldServers(t, cluster)), 'server-11:1']
  for (const first of servers.keys()) {
    const client = cluster.connect({ servers, random: () => first / servers.length })
    t.equal(await client.write(shard, 'a'), first + 1)
  }
})

t.test('a call waits for a server that is down, and its timeout names the old one', async (t) => {
  const cluster = await Cluster.open(t)
  const servers = [await serve(t, cluster, 'old'), 'late:1']
  const impatient = cluster.connect({ servers, timeoutMs: 2_000 })
  const count = cluster.connect({ servers, timeoutMs: 10_000 }).shardCount('marks')
  await t.rejects(impatient.shardCount('marks'), { code: 'SHARD_UNAVAILABLE', message })
  const located = { topicId: 't', count: 7, leader: null, clusterId: 'c', servers: [] }
  await serve(t, cluster, 'late', [handle(locateApi, () => located)])
  t.equal(await count, 7)
})

t.test('an export from a leader of release 0.12, or an import, fails with the message', async (t) => {
  const cluster = await Cluster.open(t)
  const leader = { id: 1, address: await serve(t, cluster, 'old') }
  const located = { topicId: 't', count: 1, leader, clusterId: 'c', servers: [] }
  const client = cluster.connect({
    servers: [await serve(t, cluster, 'new', [handle(locateApi, () => located)])],
  })
  await t.rejects(Array.fromAsync(client.export(shard)), refused)
  await t.rejects(client.import(shard, Uint8Array.of(1)), refused)
})
