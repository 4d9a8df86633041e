// Virtual time.
import { once } from 'node:events'
import { connect, type ConnectionOptions } from 'node:tls'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { kafkajs } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

t.test('TLS 1.2 is an opt-in, without weak ciphers', async (t) => {
  const credentials = await (await makeAuthority()).issue({ name: 'broker' })
  const old = {
    ca: credentials.authorities,
    cert: credentials.certificate,
    key: credentials.key,
    maxVersion: 'TLSv1.2',
  } as const
  const handshake = async (address: string, options: ConnectionOptions = {}) => {
    const socket = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), ...old, ...options })
    await once(socket, 'secureConnect').finally(() => socket.destroy())
  }
  await using strict = await startKafka({ tls: { credentials } })
  await t.rejects(handshake(strict.bootstrapServers[0]!), { code: /PROTOCOL_VERSION/ })
  await using lenient = await startKafka({ tls: { credentials, minVersion: 'TLSv1.2' }, topics: ['orders'] })
  await t.rejects(handshake(lenient.bootstrapServers[0]!, { ciphers: 'ECDHE-ECDSA-AES128-SHA' }))
  for (const ssl of [old, { ...old, maxVersion: 'TLSv1.3' } as const]) {
    const admin = kafkajs(lenient, { ssl }).admin()
    t.same(await admin.listTopics(), ['orders'])
    await admin.disconnect()
  }
})

for (const loginLifetimeMs of [0, 200])
  t.test(`a login lifetime of ${loginLifetimeMs} ms is announced and enforced`, async (t) => {
    await using kafka = await startKafka({ users: { alice: 'secret' }, loginLifetimeMs })
    using client = await wireClient(kafka.bootstrapServers[0]!)
    await client.request(api.SaslHandshake, { mechanism: 'PLAIN' })
    const login = await client.request(api.SaslAuthenticate, { authBytes: Buffer.from('\0alice\0secret') })
    t.has(login, { errorCode: 0, sessionLifetimeMs: loginLifetimeMs })
    const isServed = () =>
      client.request(api.Metadata, {}).then(
        () => true,
        () => false,
      )
    if (loginLifetimeMs === 0) t.ok(await isServed())
    else await until(async () => !(await isServed()))
  })

t.test('a low default replication factor does not apply to the offsets topic', async (t) => {
  await using kafka = await startKafka({ brokers: 3, configs: { 'default.replication.factor': 1 } })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  await client.request(api.FindCoordinator, { coordinatorKeys: ['billing'] })
  await until(() => kafka.store.image.partitions.size > 0)
  t.same(new Set(Array.from(kafka.store.image.partitions, ({ replicas }) => replicas.length)), new Set([3]))
})
