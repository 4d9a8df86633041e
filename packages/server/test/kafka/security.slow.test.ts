// Virtual time.
import { connect } from 'node:tls'
import { AclOperation, ResourceType } from '@quorate/controller'
import { KafkaCode } from '@quorate/kafka-protocol'
import { decodeRequestHeader, decodeResponse } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { sampleFrames } from './fuzz/samples.ts'
import { batchOf, errorsOf, fetchValues, kafkajs, produce } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const kafka = await startKafka({
  users: { admin: 'a-secret', alice: 'wonderland', guest: 'guest' },
  superUsers: ['User:admin'],
  topics: ['mine', 'secret', 'limited'],
})
t.teardown(() => kafka.close())
const address = kafka.bootstrapServers[0]!
const token = (user: string, password: string) => Buffer.from(`\0${user}\0${password}`)

async function logIn(user: string, password: string, clientId?: string) {
  const client = await wireClient(address, clientId)
  await client.request(api.SaslHandshake, { mechanism: 'PLAIN' })
  const { errorCode } = await client.request(api.SaslAuthenticate, { authBytes: token(user, password) })
  return Object.assign(client, { errorCode })
}

/** The test of the handshake compares this list with the broker's. */
const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512']

t.test('kafkajs logs in with every mechanism, and not with a wrong password', async (t) => {
  for (const mechanism of mechanisms.map((name) => name.toLowerCase() as 'plain')) {
    const admin = (password: string) =>
      kafkajs(kafka, { sasl: { mechanism, username: 'admin', password }, retry: { retries: 0 } }).admin()
    const accepted = admin('a-secret')
    await accepted.connect()
    t.ok((await accepted.listTopics()).includes('secret'), mechanism)
    await accepted.disconnect()
    const refused = admin('wrong')
    await t.rejects(refused.connect(), /invalid credentials/)
    await refused.disconnect()
  }
})

t.test('SaslHandshake lists the mechanisms, also after a success', async (t) => {
  using client = await wireClient(address)
  const handshake = (mechanism: string) => client.request(api.SaslHandshake, { mechanism })
  t.same(await handshake('GSSAPI'), { errorCode: KafkaCode.UNSUPPORTED_SASL_MECHANISM, mechanisms })
  t.same(await handshake('PLAIN'), { errorCode: 0, mechanisms })
})

t.test('after SaslHandshake version 0, tokens have no envelope', async (t) => {
  using client = await wireClient(address)
  await client.request(api.SaslHandshake, { mechanism: 'PLAIN' }, 0)
  client.write(token('admin', 'a-secret'))
  t.same(await client.read(), Buffer.alloc(0))
  t.equal((await fetchValues(client, 'secret')).error, 'NONE')
})

t.test('a client that has not logged in is served nothing', async (t) => {
  using anonymous = await wireClient(address)
  t.equal(
    (await anonymous.request(api.SaslAuthenticate, { authBytes: token('admin', 'a-secret') })).errorCode,
    KafkaCode.ILLEGAL_SASL_STATE,
  )
  await t.rejects(anonymous.request(api.Metadata, {}), /closed/)
  using failed = await logIn('admin', 'wrong')
  t.equal(failed.errorCode, KafkaCode.SASL_AUTHENTICATION_FAILED)
  await t.rejects(
    failed.request(api.SaslHandshake, { mechanism: 'PLAIN' }),
    /closed/,
    'one guess per connection',
  )
})

t.test('a connection can reauthenticate, but not as another user', async (t) => {
  using client = await logIn('alice', 'wonderland')
  const again = async (user: string, password: string) => {
    await client.request(api.SaslHandshake, { mechanism: 'PLAIN' })
    return client.request(api.SaslAuthenticate, { authBytes: token(user, password) })
  }
  t.has(await again('alice', 'wonderland'), { errorCode: 0, sessionLifetimeMs: 3_600_000 })
  t.equal((await again('admin', 'a-secret')).errorCode, KafkaCode.SASL_AUTHENTICATION_FAILED)
  await t.rejects(client.request(api.Metadata, {}), /closed/)
})

t.test('ACLs are enforced topic by topic', async (t) => {
  using admin = await logIn('admin', 'a-secret')
  const acl = {
    resourceType: ResourceType.topic,
    resourceName: 'mine',
    resourcePatternType: 4,
    principal: 'User:alice',
    host: '127.0.0.1',
    permissionType: 3,
  }
  await admin.request(api.CreateAcls, {
    creations: Array.from([AclOperation.write, AclOperation.create], (operation) => ({ ...acl, operation })),
  })
  using alice = await logIn('alice', 'wonderland')
  const { topics } = await alice.request(api.Metadata, {
    topics: null,
    includeTopicAuthorizedOperations: true,
  })
  const mask = (1 << AclOperation.write) | (1 << AclOperation.create) | (1 << AclOperation.describe)
  t.same(
    topics.map(({ name, topicAuthorizedOperations }) => [name, topicAuthorizedOperations]),
    [['mine', mask]],
  )
  t.equal((await produce(alice, 'mine', batchOf(['a']))).error, 'NONE')
  t.equal((await fetchValues(alice, 'mine')).error, 'TOPIC_AUTHORIZATION_FAILED')
  t.equal((await alice.request(api.InitProducerId, { transactionalId: null })).errorCode, 0)
  const names = ['other', 'mine-2'].map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
  t.same(errorsOf((await alice.request(api.CreateTopics, { topics: names })).topics), [
    'TOPIC_AUTHORIZATION_FAILED',
    'NONE',
  ])
  const automatic = await alice.request(api.Metadata, {
    topics: [{ name: 'another' }, { name: 'mine-3' }, { name: 'secret' }],
  })
  t.same(errorsOf(automatic.topics), ['TOPIC_AUTHORIZATION_FAILED', 'NONE', 'TOPIC_AUTHORIZATION_FAILED'])
})

t.test('every API denies a user without ACLs', async (t) => {
  const open = new Set([
    'ApiVersions',
    'SaslHandshake',
    'SaslAuthenticate',
    'DescribeCluster',
    'ListGroups',
    'ListTransactions',
  ])
  const secretId = Array.from(kafka.store.image.topics).find(({ name }) => name === 'secret')!.topicId
  using guest = await logIn('guest', 'guest')
  const served = new Set<string>()
  for (const frame of sampleFrames(secretId)) {
    const { apiKey, version } = decodeRequestHeader(frame)
    const table = Object.values(api).find(({ key }) => key === apiKey)!
    if (open.has(table.name)) continue
    guest.write(frame)
    const { response } = decodeResponse(table, version, (await guest.read())!)
    // Old versions of DescribeLogDirs have no top-level error code; they list nothing.
    if (!/[eE]rrorCode":(29|30|31|53)\b|"errorCode":0,"results":\[]/.test(JSON.stringify(response)))
      served.add(`${table.name} ${version}`)
  }
  t.same([...served], [], 'call `access.denial` in the handler of each API')
})

t.test('a denied reassignment has a result for each partition, as the Java client requires', async (t) => {
  using guest = await logIn('guest', 'guest')
  const topics = [{ name: 'secret', partitions: [{ partitionIndex: 0, replicas: [1] }] }]
  const errorCode = KafkaCode.CLUSTER_AUTHORIZATION_FAILED
  t.match(await guest.request(api.AlterPartitionReassignments, { topics }), {
    errorCode,
    responses: [{ name: 'secret', partitions: [{ partitionIndex: 0, errorCode }] }],
  })
})

t.test('a client above its byte rate is told to wait, and other clients are not', async (t) => {
  using limited = await logIn('admin', 'a-secret', 'slow')
  using other = await logIn('admin', 'a-secret', 'fast')
  const ops = ['producer_byte_rate', 'consumer_byte_rate'].map((key) => ({ key, value: 1_000 }))
  await other.request(api.AlterClientQuotas, {
    entries: [{ entity: [{ entityType: 'client-id', entityName: 'slow' }], ops }],
  })
  const batch = () => batchOf(['x'.repeat(10_200)])
  const started = performance.now()
  const { throttleTimeMs } = await produce(limited, 'limited', batch())
  t.ok(throttleTimeMs > 200 && throttleTimeMs < 400, `${throttleTimeMs} ms`)
  await produce(limited, 'limited', batchOf(['next']))
  t.ok(performance.now() - started >= 200, 'a client that ignores the throttle time is delayed')
  t.ok((await fetchValues(limited, 'limited')).throttleTimeMs > 200)
  t.equal((await produce(other, 'limited', batch())).throttleTimeMs, 0)
})

t.test('mutual TLS admits only clients with a certificate, whose first request may be large', async (t) => {
  const authority = await makeAuthority()
  await using secure = await startKafka({
    tls: { credentials: await authority.issue({ name: 'broker' }) },
    topics: ['t'],
  })
  const { certificate: cert, key, authorities: ca } = await authority.issue({ name: 'app' })
  const port = Number(secure.bootstrapServers[0]!.split(':')[1])
  using client = await wireClient(connect({ host: '127.0.0.1', port, cert, key, ca }))
  t.equal((await produce(client, 't', batchOf(['x'.repeat(500_000)]))).error, 'NONE')
  using stranger = await wireClient(connect({ host: '127.0.0.1', port, ca }))
  await t.rejects(stranger.request(api.Metadata, {}), /closed/)
})
