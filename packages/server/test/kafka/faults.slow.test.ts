// Virtual time.
import { topicNamed } from '@quorate/controller/internal'
import { encodeBatch, KafkaCode } from '@quorate/kafka-protocol'
import { decodeResponse, type KafkaApi } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { otherApis, topicApis } from '../../src/embedded/faults.ts'
import { type FaultOptions, startKafka } from '../../src/embedded/index.ts'
import { sampleFrames, topic as sampleTopic } from './fuzz/samples.ts'
import { batchOf, errorsOf, fetchValues, kafkajs, produce, produceRequest } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const kafka = await startKafka({
  brokers: 3,
  topics: [
    sampleTopic,
    'orders',
    'retried',
    'slow',
    { name: 'single', replicationFactor: 1 },
    { name: 'prices', configs: { 'cleanup.policy': 'compact' } },
  ],
})
t.teardown(() => kafka.close())
t.afterEach(() => kafka.clearFaults())
const at = (id: number) => wireClient(kafka.bootstrapServers[id - 1]!)
const leaderOf = (topic: string) => at(kafka.leaderOf(topic)!)

t.test('every version of every API reports the injected error, and changes nothing', async (t) => {
  using client = await leaderOf(sampleTopic)
  const tables = Object.values(api).filter(
    (table): table is typeof table & KafkaApi => typeof table === 'object',
  )
  const { offset } = kafka.store
  const failed = new Set<string>()
  for (const frame of sampleFrames(topicNamed(kafka.store.image, sampleTopic)!.topicId)) {
    const table = tables.find(({ key }) => key === frame.readInt16BE(0))!
    if (/^(ApiVersions|Sasl)/.test(table.name)) continue
    const version = frame.readInt16BE(2)
    // These versions have no field for the error.
    if (table === api.DescribeLogDirs && version < 3) continue
    using fault = kafka.injectFault({ api: table.name as FaultOptions['api'], error: 'NETWORK_EXCEPTION' })
    client.write(frame)
    const response = JSON.stringify(decodeResponse(table, version, (await client.read())!).response)
    if (fault.hits === 1 && response.includes(`rrorCode":${KafkaCode.NETWORK_EXCEPTION}`))
      failed.add(table.name)
    else t.fail(`${table.name} ${version}: ${response}`)
  }
  t.same(failed, new Set([...topicApis, ...otherApis]), 'list each API in src/embedded/faults.ts')
  t.equal(kafka.store.offset, offset)
  t.same((await fetchValues(client, sampleTopic)).values, [])
})

t.test('a fault for one topic counts and fails only that topic', async (t) => {
  await kafka.moveLeader('slow', 0, kafka.leaderOf('orders'))
  using client = await leaderOf('orders')
  const fault = kafka.injectFault({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS', times: 2 })
  t.equal((await produce(client, 'slow', batchOf(['a']))).error, 'NONE')
  const topicData = ['orders', 'slow'].flatMap((name) => produceRequest(name, batchOf(['b'])).topicData)
  const { responses } = await client.request(api.Produce, { acks: -1, timeoutMs: 10_000, topicData })
  t.same(errorsOf(responses.flatMap((one) => one.partitionResponses)), ['NOT_ENOUGH_REPLICAS', 'NONE'])
  t.equal((await produce(client, 'orders', batchOf(['c']))).error, 'NOT_ENOUGH_REPLICAS')
  t.equal((await produce(client, 'orders', batchOf(['d']))).error, 'NONE')
  t.equal(fault.hits, 2)
  t.same((await fetchValues(client, 'orders')).values, ['d'])

  kafka.injectFault({ api: 'Fetch', topic: 'orders', error: 'OFFSET_OUT_OF_RANGE' })
  const byId = { topicId: topicNamed(kafka.store.image, 'orders')!.topicId, partitions: [{ partition: 0 }] }
  t.same(errorsOf((await client.request(api.Fetch, { topics: [byId] })).responses[0]!.partitions), [
    'OFFSET_OUT_OF_RANGE',
  ])

  kafka.injectFault({ api: 'Metadata', topic: 'orders', error: 'LEADER_NOT_AVAILABLE' })
  const { topics } = await client.request(api.Metadata, { topics: null })
  t.same(
    [topics.length, topics.filter(({ errorCode }) => errorCode !== 0).map(({ name }) => name)],
    [6, ['orders']],
  )

  kafka.injectFault({ api: 'CreateTopics', topic: 'b', error: 'POLICY_VIOLATION' })
  const wanted = ['a', 'b'].map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
  t.same(errorsOf((await client.request(api.CreateTopics, { topics: wanted })).topics), [
    'NONE',
    'POLICY_VIOLATION',
  ])
})

t.test('a client retries through a retriable error', async (t) => {
  const producer = kafkajs(kafka).producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const fault = kafka.injectFault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 3 })
  t.has(await producer.send({ topic: 'retried', messages: [{ value: 'a' }] }), [{ baseOffset: '0' }])
  t.equal(fault.hits, 3)
})

t.test(
  'a delay holds one broker’s request while others are served, and does not hold up closing',
  async (t) => {
    using slow = await at(1)
    using other = await at(2)
    const fault = kafka.injectFault({ api: 'Metadata', brokerId: 1, delayMs: 3_600_000, times: Infinity })
    let isAnswered = false
    slow.request(api.Metadata, {}).then(
      () => (isAnswered = true),
      () => undefined,
    )
    await until(() => fault.hits === 1)
    await other.request(api.Metadata, {})
    t.same([isAnswered, fault.hits], [false, 1])
    fault.cancel()
    using next = await at(1)
    kafka.injectFault({ api: 'Metadata', delayMs: 30 })
    t.equal((await next.request(api.Metadata, {})).brokers.length, 3)
  },
)

t.test('invalid faults are refused', async (t) => {
  for (const [options, message] of [
    [{ api: 'produce', error: 'NOT_CONTROLLER' }, /Produce/],
    [{ api: 'Produce', error: 6 }, /name of a Kafka error/],
    [{ api: 'Produce', error: 'NONE' }, /name of a Kafka error/],
    [{ api: 'Produce' }, /needs `error`/],
    [{ api: 'Produce', delayMs: 1, times: 0 }, /times/],
    [{ api: 'Heartbeat', delayMs: 1, topic: 'orders' }, /applies only to/],
    [{ api: 'Produce', delayMs: 1, brokerId: 9 }, /no broker 9/],
  ] as const)
    t.throws(() => kafka.injectFault(options as never), { message })
})

t.test('moveLeader moves a partition to a replica, or to another broker with its records', async (t) => {
  for (const topic of ['prices', 'single']) {
    const before = kafka.leaderOf(topic)!
    using old = await at(before)
    await produce(
      old,
      topic,
      encodeBatch([{ key: Buffer.from('k'), value: Buffer.from('1'), timestamp: Date.now() }]),
    )
    const after = await kafka.moveLeader(topic)
    t.same([after !== before, kafka.leaderOf(topic)], [true, after])
    t.equal((await fetchValues(old, topic)).error, 'NOT_LEADER_OR_FOLLOWER')
    using leader = await at(after)
    await until(async () => (await fetchValues(leader, topic)).values.join() === '1')
    t.equal(await kafka.moveLeader(topic, 0, after), after)
  }
  await t.rejects(kafka.moveLeader('missing'), RangeError)
  await t.rejects(kafka.moveLeader('orders', 1), RangeError)
  await t.rejects(kafka.moveLeader('orders', 0, 0), RangeError)
})

t.test('compact keeps the last value of each key, on followers too', async (t) => {
  using client = await leaderOf('prices')
  for (const [key, value] of ['k2', 'j3', 'k4'])
    await produce(
      client,
      'prices',
      encodeBatch([{ key: Buffer.from(key!), value: Buffer.from(value!), timestamp: Date.now() }]),
    )
  await kafka.compact('prices')
  t.same((await fetchValues(client, 'prices')).values, ['3', '4'])
  using next = await at(await kafka.moveLeader('prices'))
  t.same((await fetchValues(next, 'prices')).values, ['3', '4'])
  await t.rejects(kafka.compact('missing'), RangeError)
})
