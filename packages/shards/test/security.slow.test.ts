// Virtual time.
import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import { secretMode, tlsTraits } from '@quorate/base/internal'
import { openStore } from '@quorate/store'
import {
  type Api,
  rpcClient,
  scramCredential,
  scramLogin,
  scramMechanism,
  type Transport,
} from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { tcpWithVariable } from '@quorate/transport-tcp/internal'
import t from 'tap'
import { roomApi } from '../src/protocol/command-apis.ts'
import { replicationApis } from '../src/protocol/replication-apis.ts'
import { counters, Service } from './built-in/service.ts'
import { Cluster, metadata, shard } from './support/cluster.ts'

const mechanism = 'SCRAM-SHA-512'
const credential = await scramCredential(mechanism, 'secret')
const login = (user: string, password = 'secret') => ({ credentials: scramLogin({ user, password }) })
const rights: Record<string, string[]> = {
  'User:server': ['clusterAction kafka-cluster'],
  'User:reader': ['read marks'],
  'User:writer': ['write marks', 'read marks', 'describe marks', 'alter kafka-cluster'],
}
const authentication = { mechanisms: [scramMechanism({ mechanism, credentialOf: () => credential })] }
const secured = {
  ...login('server'),
  authentication,
  authorization: {
    isAllowed: ({
      principal,
      operation,
      resourceName,
    }: Record<'principal' | 'operation' | 'resourceName', string>) =>
      rights[principal]?.includes(`${operation} ${resourceName}`) === true,
  },
}
const isOpen = { code: 'SHARD_LISTENER_OPEN' }
const denied = { code: 'SHARD_NOT_AUTHORIZED' }

t.test('each request needs its right, and no right of a client allows replication', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11, 12], server: secured })
  const [reader, writer] = ['reader', 'writer'].map((user) => cluster.connect(login(user)))
  await writer!.write(shard, 'a')
  t.strictSame([await reader!.read(shard, null), cluster.contents()], [['a'], ['a', 'a']])
  await t.rejects(reader!.write(shard, 'b'), denied)
  await t.rejects(reader!.import(shard, await Array.fromAsync(reader!.export(shard))), denied)
  await t.rejects(writer!.shardCount('other'), denied, 'also of a topic that does not exist')
  for (const client of [cluster.client, cluster.connect(login('writer', 'wrong'))])
    await t.rejects(client.read(shard, null), denied)

  const ports = { clock: systemClock, random: systemRandom, transport: cluster.network.transport('client') }
  await using raw = rpcClient({ ...ports, ...login('writer'), address: 'server-12:1' })
  const position = [0, 0, 0, 0]
  const step = { stream: 's', index: 0, bytes: new Uint8Array(), isLast: true, importedIn: null }
  const body = { token: '', after: position, previous: position, groups: [], maxBytes: 1, ...step }
  for (const api of Object.values(replicationApis))
    await t.rejects(raw.request(api as Api, body), { code: 'RPC_NOT_AUTHORIZED' }, api.name)
})

t.test('a command needs the right to write, and a query the right to read', async (t) => {
  const service = await Service.of(t, counters, { ids: [11, 12], server: secured })
  const [reader, writer] = ['reader', 'writer'].map((user) => service.typed(counters, login(user)))
  service.freeBytes.set(12, 0)
  await t.rejects(writer!.execute.add('k'), { code: 'SHARD_DISK_FULL' }, 'the servers may ask each other')
  t.equal(await reader!.read.count('k'), 0)
  await t.rejects(reader!.execute.peek('k'), denied)
  await t.rejects(service.typed(counters).read.count('k'), denied)
  const ports = { clock: systemClock, random: systemRandom, transport: service.network.transport('client') }
  await using raw = rpcClient({ ...ports, ...login('writer'), address: 'server-12:1' })
  await t.rejects(raw.request(roomApi, null), { code: 'RPC_NOT_AUTHORIZED' })
})

t.test('a server is refused if it is less secured than its store, or has half of the options', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], assignments: [] })
  t.strictSame(cluster.codes, [])
  const transport = cluster.network.transport('other')
  const clientListeners = [{ listen: 'other:1', authentication }]
  await using store = await openStore(metadata, {
    peers: { 1: 'controller:1' },
    transport,
    clientListeners,
    logger: silentLogger,
  })
  await cluster.launch(12, { store, ...secured })
  t.strictSame(cluster.codes, [])
  await t.rejects(cluster.launch(13, { store }), isOpen)
  for (const half of [{ authentication }, { authorization: secured.authorization }])
    await t.rejects(cluster.launch(14, half), /need each other/)
  await t.rejects(cluster.launch(14, { listen: '0.0.0.0:1' }), /advertised must give/)
  await t.rejects(cluster.launch(14, { tls: {} } as never), /tls is unknown/)
  const misplaced = { ...secured, authentication: { ...authentication, transport } }
  await t.rejects(cluster.launch(14, misplaced), /`authentication.transport` has no effect/)
})

t.test(
  'a server is refused if it lacks the TLS or the secret of its store, or admits every client of that TLS',
  async (t) => {
    const cluster = await Cluster.open(t, { ids: [], assignments: [] })
    const withTraits = (traits: object) => Object.assign(cluster.network.transport('other'), traits)
    const [mutual, encrypted] = [true, false].map((requiresCertificate) => ({
      [tlsTraits]: { requiresCertificate },
    })) as [object, object]
    const secret = { [secretMode]: { requiresSecret: true } }
    const onTcp = (transport?: Transport) => ({ transport: transport as never, listen: '127.0.0.1:0' })
    const cases = [
      [mutual, { transport: withTraits(mutual) }, false],
      [mutual, { transport: withTraits(secret) }, false],
      [mutual, onTcp(tcp({ secret: 'none' })), false],
      [mutual, onTcp(tcp()), true],
      [mutual, { transport: withTraits(encrypted) }, true],
      [encrypted, { transport: withTraits(encrypted) }, true],
      [encrypted, onTcp(), true],
      [secret, onTcp(), true],
      [secret, { transport: withTraits({}) }, false],
      [mutual, onTcp(tcpWithVariable({}, 'none')), true],
    ] as const
    for (const [index, [ofStore, own, isRefused]] of cases.entries()) {
      await using store = await openStore(metadata, {
        peers: { 1: 'controller:1' },
        transport: withTraits(ofStore),
        logger: silentLogger,
      })
      const launched = cluster.launch(11 + index, { store, ...own })
      if (isRefused) await t.rejects(launched, isOpen, `case ${index}`)
      else
        await t.resolves(
          launched.then(() => cluster.stop(11 + index)),
          `case ${index}`,
        )
    }
  },
)
