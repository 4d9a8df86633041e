// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '@quorate/base/testing'
import { AclOperation, ResourceType } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import * as api from '@quorate/kafka-protocol/messages'
import { eventually, until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { startKafka, type StartKafkaOptions } from '../../src/embedded/index.ts'
import { batchOf, produce, produceRequest, transactionalProducer } from './support/requests.ts'
import { positions, sessionOn } from './support/session-client.ts'
import { wireClient } from './support/wire-client.ts'

const longPoll = { maxWaitMs: 20_000 }
const forget = (...topics: string[]) => ({
  forgottenTopicsData: topics.map((topic) => ({ topic, partitions: [0] })),
})

async function start(t: Test, options: StartKafkaOptions = {}) {
  const kafka = await startKafka({ topics: ['a', 'b', 'c'], ...options })
  t.teardown(() => kafka.close())
  const connect = async (user = 'admin') => {
    const client = await wireClient(kafka.bootstrapServers[kafka.leaderOf('a')! - 1]!)
    t.teardown(() => client[Symbol.dispose]())
    if (options.users === undefined) return client
    await client.request(api.SaslHandshake, { mechanism: 'PLAIN' })
    await client.request(api.SaslAuthenticate, { authBytes: Buffer.from(`\0${user}\0secret`) })
    return client
  }
  const admin = await connect()
  const write = (topic: string, value: string) =>
    until(async () => (await produce(admin, topic, batchOf([value]))).error === 'NONE')
  return { kafka, admin, connect, write, next: sessionOn(await connect()) }
}

/** Runs `action` while a fetch waits. */
async function during<Result>(poll: Promise<Result>, action: () => unknown): Promise<Result> {
  await sleep(100)
  await action()
  return poll
}

t.test('an incremental response lists only what has changed', async (t) => {
  const { next, write, admin } = await start(t)
  t.same((await next({ a: 0, b: 0 }, forget('a'))).listed, { a: [], b: [] }, 'a full one lists everything')
  const idle = await next({}, { maxWaitMs: 300 })
  t.same([idle.listed, idle.ms >= 300], [{}, true])
  const woken = await during(next({}, longPoll), () => write('b', '1'))
  t.same([woken.listed, woken.ms < 1_000], [{ b: ['1'] }, true])
  t.same((await next()).listed, { b: ['1'] }, 'the broker never advances an offset')
  t.same((await next({ b: 1, c: 0 })).listed, { c: [] })
  await admin.request(api.DeleteRecords, {
    topics: [{ name: 'b', partitions: [{ partitionIndex: 0, offset: 1 }] }],
    timeoutMs: 1_000,
  })
  t.same((await next()).listed, { b: [] }, 'a new log start offset')
  await write('a', '2')
  t.same((await next({}, forget('a', 'unknown'))).listed, {})
  const last = await next({}, { ...forget('b', 'c'), ...longPoll })
  t.same([last.sessionId, last.ms < 100], [0, true], 'a session ends with its last partition')
})

t.test('a refused request leaves the session as it was', async (t) => {
  const { next, connect } = await start(t)
  const { sessionId } = await next({ a: 0 })
  const notFound = { error: 'FETCH_SESSION_ID_NOT_FOUND', sessionId: 0 }
  t.has(await sessionOn(await connect())({}, { sessionId, sessionEpoch: 1 }), notFound, 'another connection')
  t.has(await next({}, { sessionId: -sessionId, sessionEpoch: 9 }, 13), notFound)
  t.has(await next({}, { sessionEpoch: 9 }, 13), { error: 'INVALID_FETCH_SESSION_EPOCH' })
  t.has(await next({}, {}, 13), { error: 'FETCH_SESSION_TOPIC_ID_ERROR' })
  t.has(await next({ b: 0 }, { sessionId: -1, sessionEpoch: -1 }), { error: 'NONE', sessionId: 0 })
  t.has(await next({}, { sessionId, sessionEpoch: 1 }), { error: 'NONE', sessionId })
  await next({}, { sessionEpoch: -1 })
  t.has(await next({}, { sessionId, sessionEpoch: 2 }), notFound, 'a closed session')
})

t.test('partitions take turns in small responses, and minBytes counts those that join', async (t) => {
  const { next, write } = await start(t)
  await next({ a: 0, b: 0, c: 0 })
  const { listed } = await during(next({}, { ...longPoll, minBytes: 200 }), async () => {
    for (const topic of 'abc') await write(topic, topic)
  })
  t.same(listed, { a: ['a'], b: ['b'], c: ['c'] })
  for (const topic of 'abca') t.same((await next({}, { maxBytes: 1 })).listed, { [topic]: [topic] })
})

t.test('a deletion ends the wait, and only a session by name follows a recreated topic', async (t) => {
  const { kafka, next, write, connect } = await start(t)
  const { topicId } = topicNamed(kafka.store.image, 'b')!
  const byId = sessionOn(await connect())
  await byId({}, { topics: [{ ...positions({ b: 0 })[0], topicId }] }, 17)
  await next({ b: 0 })
  const { ms } = await during(next({}, longPoll), () =>
    kafka.store.execute.deleteTopics({ topics: [{ name: 'b' }] }),
  )
  t.ok(ms < 2_000)
  t.same((await next()).listed, { b: 'UNKNOWN_TOPIC_OR_PARTITION' }, 'the error is repeated')
  await kafka.store.execute.createTopics({ topics: [{ name: 'b', numPartitions: 1, replicationFactor: 1 }] })
  await sleep(1_000)
  t.same((await next()).listed, { b: [] }, 'the first result after it is listed')
  await write('b', 'new')
  t.same((await next()).listed, { b: ['new'] })
  t.same((await byId({}, {}, 17)).listed, { [topicId]: 'UNKNOWN_TOPIC_ID' })
})

t.test('a session watches the new replica of a partition that has left and returned', async (t) => {
  const { kafka, next, write } = await start(t, { brokers: 2, topics: [{ name: 'a', replicationFactor: 1 }] })
  const home = kafka.leaderOf('a')!
  await next({ a: 0 })
  for (const id of [3 - home, home]) {
    const partitions = [{ partitionIndex: 0, replicas: [id] }]
    await kafka.store.execute.alterPartitionReassignments({ topics: [{ name: 'a', partitions }] })
    await until(() => kafka.leaderOf('a') === id)
    await sleep(1_000)
  }
  t.same((await next()).listed, {})
  await write('a', 'back')
  t.same((await next()).listed, { a: ['back'] })
})

t.test('a partition that joins during the wait is authorized again', async (t) => {
  const { admin, connect, write } = await start(t, {
    users: { admin: 'secret', alice: 'secret' },
    superUsers: ['User:admin'],
  })
  const acl = {
    resourceType: ResourceType.topic,
    resourceName: 'a',
    resourcePatternType: 3,
    principal: 'User:alice',
    host: '*',
    operation: AclOperation.read,
  }
  const [deny, allow] = [2, 3].map((permissionType) => ({ creations: [{ ...acl, permissionType }] }))
  await admin.request(api.CreateAcls, allow!)
  const next = sessionOn(await connect('alice'))
  t.same((await next({ a: 0 })).listed, { a: [] })
  const { listed, ms } = await during(next({}, longPoll), async () => {
    await admin.request(api.CreateAcls, deny!)
    await write('a', 'private')
  })
  t.same([listed, ms < 2_000], [{ a: 'TOPIC_AUTHORIZATION_FAILED' }, true])
})

t.test('another isolation level and a commit both reveal the records of a transaction', async (t) => {
  const { admin, next } = await start(t)
  const producer = await transactionalProducer(admin, 'id')
  const batch = batchOf(['open'], { ...producer, baseSequence: 0, isTransactional: true })
  await admin.request(api.Produce, { ...produceRequest('a', batch), transactionalId: 'id' })
  const committed = { isolationLevel: 1 }
  t.same((await next({ a: 0 }, committed)).listed, { a: [] })
  t.same((await next()).listed, { a: ['open'] })
  t.same((await next({}, committed)).listed, {})
  const commit = () => admin.request(api.EndTxn, { ...producer, committed: true })
  t.has((await during(next({}, { ...committed, ...longPoll }), commit)).listed, { a: { 0: 'open' } })
})

t.test('one limit covers the partitions of all sessions, and metrics report them', async (t) => {
  let httpPort = 0
  let started!: Awaited<ReturnType<typeof start>>
  await eventually('the broker finds the port after that of the controller free', async () => {
    httpPort = await freePort()
    return (started = await start(t, { httpPort, settings: { maxFetchSessionPartitions: 3 } }))
  })
  const { next, connect } = started
  const counts = async () => {
    const response = await fetch(`http://127.0.0.1:${httpPort + 1}/metrics`)
    return Array.from(
      (await response.text()).matchAll(/^kafka_server_fetchsessioncache\S+ (\d+)/gm),
      ([, count]) => Number(count),
    )
  }
  for (let count = 0; count < 3; count++) await next({ a: 0, b: 0 }, { sessionId: 0, sessionEpoch: 0 })
  t.same(await counts(), [1, 2], 'epoch 0 replaces the session of the connection')
  const client = await connect()
  const other = sessionOn(client)
  t.has(await other({ a: 0, b: 0 }), { sessionId: 0, listed: { a: [], b: [] } })
  t.equal((await other({ ['x'.repeat(250)]: 0 })).sessionId, 0)
  await other({ a: 0 })
  t.equal((await next({ c: 0 }, forget('a'))).error, 'NONE')
  t.same(await counts(), [2, 3])
  t.equal((await next({ a: 0 })).error, 'FETCH_SESSION_ID_NOT_FOUND')
  t.same(await counts(), [1, 1])
  await t.rejects(during(other({}, longPoll), () => client[Symbol.dispose]()))
  await sleep(100)
  t.same(await counts(), [0, 0], 'a session ends with its connection')
})

t.test('a limit of 0 turns sessions off', async (t) => {
  const { next } = await start(t, { settings: { maxFetchSessionPartitions: 0 } })
  t.has(await next({ a: 0 }), { sessionId: 0, listed: { a: [] } })
})

t.test('a throttled request keeps its session and its changes, but opens no session', async (t) => {
  const { admin, next, write, connect } = await start(t, { settings: { maxFetchSessionPartitions: 3 } })
  const entity = [{ entityType: 'client-id', entityName: 'test' }]
  await admin.request(api.AlterClientQuotas, {
    entries: [{ entity, ops: [{ key: 'consumer_byte_rate', value: 100 }] }],
  })
  await write('a', 'x'.repeat(1_500))
  const { sessionId } = await next({ a: 0 })
  const throttled = await next({ a: 1, b: 0 })
  t.same([throttled.sessionId, throttled.listed], [sessionId, {}])
  const client = await connect()
  const full = await sessionOn(client)({ a: 0 })
  t.same([full.sessionId, full.listed, full.throttleTimeMs > 0], [0, { a: [] }, true])
  await t.rejects(during(sessionOn(client)({ c: 0 }, longPoll), () => client[Symbol.dispose]()))
  await sleep(throttled.throttleTimeMs + 2_000)
  t.same((await next({ c: 0 })).listed, { b: [], c: [] }, 'the closed connection has left no session')
})

t.test('an injected fault matches the topics of a session', async (t) => {
  const { kafka, next } = await start(t)
  await next({ a: 0, b: 0 })
  const fault = kafka.injectFault({ api: 'Fetch', topic: 'b', error: 'KAFKA_STORAGE_ERROR' })
  t.same((await next()).listed, { b: 'KAFKA_STORAGE_ERROR' })
  t.same((await next({}, forget('b'))).listed, {})
  t.equal(fault.hits, 1)
})

t.test('a throttled session shows an injected error, and loses no records by it', async (t) => {
  const { kafka, admin, next, write } = await start(t)
  const entity = [{ entityType: 'client-id', entityName: 'test' }]
  await admin.request(api.AlterClientQuotas, {
    entries: [{ entity, ops: [{ key: 'consumer_byte_rate', value: 100 }] }],
  })
  await write('a', 'x'.repeat(1_500))
  await next({ a: 0, b: 0 })
  await write('a', 'later')
  kafka.injectFault({ api: 'Fetch', topic: 'b', error: 'KAFKA_STORAGE_ERROR', times: 1 })
  const { listed, throttleTimeMs } = await next({ a: 1 })
  t.same(listed, { a: [], b: 'KAFKA_STORAGE_ERROR' })
  await sleep(throttleTimeMs)
  t.same((await next()).listed, { a: ['later'], b: [] })
})

t.test('a fetch without partitions does not wait', async (t) => {
  const { next } = await start(t)
  for (const topics of [[], [{ topic: 'a', partitions: [] }]])
    t.ok((await next({}, { ...longPoll, sessionEpoch: -1, topics })).ms < 100)
})

t.test('an idle fetch ends when its broker is fenced', async (t) => {
  const { kafka, next } = await start(t)
  await next({ a: 0 })
  const { ms } = await during(next({}, longPoll), () => kafka.isolate(1))
  t.ok(ms > 100 && ms < 10_000, `${ms} ms`)
  await kafka.heal()
})

t.test('a client that discards a response with a partition error can repeat its epoch', async (t) => {
  const { next, write } = await start(t, { topics: ['a', 'b', 'c', 'd'] })
  for (const topic of 'abcd') await write(topic, topic)
  await next({ a: 0, b: 0, d: 1 })
  const again = { sessionEpoch: 1 }
  t.has((await next({ a: 1, c: 9 }, forget('b'))).listed, { c: 'OFFSET_OUT_OF_RANGE' })
  const topics = [...positions({ a: 1, b: 1, c: 0 }), ...positions({ a: 9 })]
  t.same((await next({}, { ...again, ...forget('b', 'c'), topics })).listed, {
    a: 'OFFSET_OUT_OF_RANGE',
    d: [],
  })
  t.same((await next({}, again)).listed, { a: ['a'], b: ['b'], d: [] }, 'both requests are undone')
  t.equal((await next({}, again)).error, 'INVALID_FETCH_SESSION_EPOCH', 'that response had no error')
  await next({ a: 9, b: 1 })
  t.same((await next({ a: 1 })).listed, { a: [] }, 'the next epoch undoes nothing')
})

t.test('the forgotten partitions that sessions keep for a repeated epoch have a limit', async (t) => {
  const { connect } = await start(t, { settings: { maxFetchSessionPartitions: 5 } })
  const fail = async () => {
    const client = await connect()
    const next = sessionOn(client)
    await next({ a: 0, b: 0, c: 0 })
    await next({ a: 9 }, forget('b', 'c'))
    return { client, repeat: async () => (await next({}, { sessionEpoch: 1 })).error }
  }
  const sessions = [await fail(), await fail(), await fail()]
  t.equal(await sessions[2]!.repeat(), 'INVALID_FETCH_SESSION_EPOCH')
  sessions[0]!.client[Symbol.dispose]()
  await sleep(100)
  t.equal(await (await fail()).repeat(), 'NONE')
})
