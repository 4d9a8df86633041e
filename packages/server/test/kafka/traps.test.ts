// Virtual time.
// Behaviour that real clients depend on, and that other implementations of Kafka's protocol have got wrong.
import { encodeBatch, KafkaCode } from '@quorate/kafka-protocol'
import { decodeResponse, encodeRequest } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, errorsOf, fetchValues, produce, produceRequest } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const kafka = await startKafka({
  topics: [
    'plain',
    'middle',
    'silent',
    'times',
    { name: 'small', configs: { 'max.message.bytes': 200 } },
    { name: 'compacted', configs: { 'cleanup.policy': 'compact' } },
  ],
})
const address = kafka.bootstrapServers[0]!
const client = await wireClient(address)
t.teardown(() => kafka.close())
await client.request(api.FindCoordinator, { coordinatorKeys: ['any'] })

t.test('ApiVersions advertises Produce from version 0, and only what is served', async (t) => {
  const { apiKeys, finalizedFeatures } = await client.request(api.ApiVersions, {})
  t.same(apiKeys[0], { apiKey: 0, minVersion: 0, maxVersion: 12 })
  t.same(
    apiKeys.map(({ apiKey }) => apiKey),
    Object.values(api)
      .map(({ key }) => key)
      .toSorted((a, b) => a - b),
  )
  t.same(
    finalizedFeatures.map(({ name }) => name),
    [
      'metadata.version',
      'kraft.version',
      'eligible.leader.replicas.version',
      'group.version',
      'transaction.version',
    ],
  )
})

t.test(
  'an ApiVersions request that is too new gets a version 0 response with the supported ranges',
  async (t) => {
    const frame = encodeRequest(api.ApiVersions, { version: 4, correlationId: 9, clientId: null }, {})
    frame.writeInt16BE(99, 2)
    client.write(frame)
    const { correlationId, response } = decodeResponse(api.ApiVersions, 0, (await client.read())!)
    t.match([correlationId, response.errorCode], [9, KafkaCode.UNSUPPORTED_VERSION])
    t.same(
      response.apiKeys.find(({ apiKey }) => apiKey === 18),
      { apiKey: 18, minVersion: 0, maxVersion: 4 },
    )
  },
)

t.test('OffsetFetch for an unknown group returns offset -1 and no error', async (t) => {
  const topics = [{ name: 'plain', partitionIndexes: [0] }]
  const expected = [{ name: 'plain', partitions: [{ committedOffset: -1, errorCode: 0 }] }]
  for (const version of [1, 7])
    t.has(await client.request(api.OffsetFetch, { groupId: 'new', topics }, version), {
      errorCode: 0,
      topics: expected,
    })
  const { groups } = await client.request(api.OffsetFetch, { groups: [{ groupId: 'new', topics }] })
  t.has(groups, [{ errorCode: 0, topics: expected }])
})

t.test('arrays that the Java client dereferences are never null', async (t) => {
  const topics = ['fresh', 'plain', 'bad name'].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
  }))
  for (const validateOnly of [true, false])
    for (const { configs } of (await client.request(api.CreateTopics, { topics, validateOnly })).topics)
      t.type(configs, Array)
  const described = await client.request(api.DescribeTopicPartitions, { topics: [{ name: 'plain' }] })
  const { eligibleLeaderReplicas, lastKnownElr } = described.topics[0]!.partitions[0]!
  t.strictSame([eligibleLeaderReplicas, lastKnownElr], [[], []])
})

t.test('InitProducerId ignores the id and epoch that a new producer sends', async (t) => {
  const request = { transactionalId: null, producerId: 0, producerEpoch: 0 }
  const [first, second] = [
    await client.request(api.InitProducerId, request),
    await client.request(api.InitProducerId, request),
  ]
  t.has(first, { errorCode: 0, producerEpoch: 0 })
  t.not(first.producerId, second.producerId)
})

t.test('a batch without a producer id is not deduplicated, whatever its epoch and sequence', async (t) => {
  const send = () =>
    produce(client, 'plain', batchOf(['x'], { producerId: -1, producerEpoch: 0, baseSequence: 0 }))
  t.same([(await send()).baseOffset, (await send()).baseOffset], [0, 1])
})

t.test('an empty topic list means all topics in Metadata version 0, and none after it', async (t) => {
  const count = async (topics: [] | null, version: number) =>
    (await client.request(api.Metadata, { topics }, version)).topics.length
  const { size } = kafka.store.image.topics
  t.same([await count([], 0), await count([], 1), await count(null, 1)], [size, 0, size])
})

t.test('Metadata creates topics implicitly before version 4, and on request after it', async (t) => {
  const ask = async (name: string, allowAutoTopicCreation: boolean, version: number) =>
    errorsOf(
      (await client.request(api.Metadata, { topics: [{ name }], allowAutoTopicCreation }, version)).topics,
    )
  t.same(await ask('auto-old', false, 3), ['NONE'])
  t.same(await ask('auto-new', false, 4), ['UNKNOWN_TOPIC_OR_PARTITION'])
  t.same(await ask('auto-new', true, 4), ['NONE'])
  t.same(await ask('bad name', true, 12), ['INVALID_TOPIC_EXCEPTION'])
})

t.test('Metadata advertises an IP address, which cannot resolve to another interface', async (t) => {
  const { brokers } = await client.request(api.Metadata, { topics: [] })
  t.same(brokers, [{ nodeId: 1, host: '127.0.0.1', port: Number(address.split(':')[1]), rack: null }])
})

t.test('a fetch from the middle of a batch returns the whole batch', async (t) => {
  await produce(client, 'middle', batchOf(['a', 'b', 'c']))
  t.same((await fetchValues(client, 'middle', 2)).values, ['a', 'b', 'c'])
})

t.test('Produce with acks=0 gets no response', async (t) => {
  const header = { version: 7, correlationId: 1_000, clientId: null }
  client.write(encodeRequest(api.Produce, header, produceRequest('silent', batchOf(['a']), 0)))
  t.same((await fetchValues(client, 'silent', 0, { maxWaitMs: 10_000 })).values, ['a'])
})

t.test('invalid topics and records get the error codes that test suites expect', async (t) => {
  const configs = [{ name: 'retention.ms', value: 'soon' }]
  const size = { numPartitions: 1, replicationFactor: 1 }
  const topics = [
    { name: 'configured', configs, ...size },
    { name: 'no/slash', ...size },
  ]
  t.same(errorsOf((await client.request(api.CreateTopics, { topics })).topics), [
    'INVALID_CONFIG',
    'INVALID_TOPIC_EXCEPTION',
  ])
  t.equal((await produce(client, 'small', batchOf(['x'.repeat(200)]))).error, 'MESSAGE_TOO_LARGE')
  const value = Buffer.from('v')
  const timestamp = Date.now()
  const keyless = await produce(
    client,
    'compacted',
    encodeBatch([
      { key: value, value, timestamp },
      { value, timestamp },
    ]),
  )
  t.has(keyless, { error: 'INVALID_RECORD', recordErrors: [{ batchIndex: 1 }] })
})

t.test('the metadata of a committed offset is returned unchanged', async (t) => {
  const partitions = [
    { partitionIndex: 0, committedOffset: 7, committedLeaderEpoch: 3, committedMetadata: 'ünï ✓' },
  ]
  await client.request(api.OffsetCommit, { groupId: 'meta', topics: [{ name: 'plain', partitions }] })
  const { topics } = await client.request(api.OffsetFetch, { groupId: 'meta', topics: null }, 7)
  t.has(topics, [{ partitions: [{ committedOffset: 7, committedLeaderEpoch: 3, metadata: 'ünï ✓' }] }])
})

t.test('ListOffsets finds the exact record for a timestamp', async (t) => {
  const base = Date.now()
  await produce(
    client,
    'times',
    encodeBatch([0, 10, 20].map((ms) => ({ value: null, timestamp: base + ms }))),
  )
  const lookUp = async (timestamp: number) => {
    const topics = [{ name: 'times', partitions: [{ partitionIndex: 0, timestamp }] }]
    return (await client.request(api.ListOffsets, { replicaId: -1, topics })).topics[0]!.partitions[0]!.offset
  }
  t.same(await Promise.all([base + 5, base + 20, base + 21, -1, -2, -3].map(lookUp)), [1, 2, -1, 3, 0, 2])
})

t.test('DescribeConfigs returns the defaults too', async (t) => {
  const resources = [{ resourceType: 2, resourceName: 'small', configurationKeys: null }]
  const { configs } = (await client.request(api.DescribeConfigs, { resources })).results[0]!
  const find = (name: string) => configs.find((config) => config.name === name)
  t.has(find('max.message.bytes'), { value: '200', configSource: 1, configType: 3 })
  t.has(find('retention.ms'), { value: '604800000', configSource: 5, configType: 5 })
})

t.test('JoinGroup hands out a member id first, and responses echo the protocol', async (t) => {
  const protocols = [{ name: 'range', metadata: Buffer.from('m') }]
  const join = {
    groupId: 'echo',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 60_000,
    protocolType: 'consumer',
    protocols,
  }
  const { errorCode, memberId } = await client.request(api.JoinGroup, join)
  t.equal(errorCode, KafkaCode.MEMBER_ID_REQUIRED)
  const echo = { errorCode: 0, protocolType: 'consumer', protocolName: 'range' }
  t.has(await client.request(api.JoinGroup, { ...join, memberId }), {
    ...echo,
    generationId: 1,
    leader: memberId,
  })
  t.has(await client.request(api.SyncGroup, { groupId: 'echo', generationId: 1, memberId }), echo)
})
