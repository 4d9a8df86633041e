// Virtual time.
import { statfsSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { kafkaCodeName } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, produce } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const warnings: string[] = []
const directory = t.testdir()
const kafka = await startKafka({
  brokers: 2,
  directory,
  topics: ['orders'],
  logger: { ...silentLogger, warn: (_, message) => void warnings.push(message) },
})
const client = await wireClient(kafka.bootstrapServers[0]!)
t.teardown(() => (client[Symbol.dispose](), kafka.close()))
const [topic, broker] = [
  { resourceType: 2, resourceName: 'orders' },
  { resourceType: 4, resourceName: '1' },
]

async function describe(resource: typeof topic, name: string) {
  const resources = [{ ...resource, configurationKeys: [name] }]
  const request = { resources, includeSynonyms: true, includeDocumentation: true }
  return (await client.request(api.DescribeConfigs, request)).results[0]!.configs[0]!
}

t.test('a resource that is named many times is described once', async (t) => {
  const resources = [
    ...Array.from({ length: 10_000 }, () => ({ ...broker, configurationKeys: null })),
    ...['retention.ms', 'segment.ms'].map((key) => Object.assign({ configurationKeys: [key] }, topic)),
  ]
  const { results } = await client.request(api.DescribeConfigs, { resources, includeSynonyms: true })
  // A diff of 10,000 results would take minutes.
  if (results.length !== 2) return void t.fail(`${results.length} results`)
  t.same(
    results.map(({ resourceName, errorCode }) => [resourceName, errorCode]),
    [
      ['1', 0],
      ['orders', 0],
    ],
  )
  t.same(
    results[1]!.configs.map(({ name }) => name),
    ['retention.ms', 'segment.ms'],
  )
})

t.test('configs have documentation, and the synonyms that Kafka 4.1.1 lists', async (t) => {
  t.match((await describe(topic, 'retention.ms')).documentation, /age at which records are deleted/)
  t.match((await describe(topic, 'flush.ms')).documentation, /^No effect: /)
  t.match(
    (await describe(broker, 'log.retention.ms')).documentation,
    /default of the topic config retention.ms/,
  )
  for (const name of ['retention.ms', 'segment.ms', 'flush.ms', 'remote.storage.enable'])
    t.same((await describe(topic, name)).synonyms, [], name)
  t.same((await describe(topic, 'retention.bytes')).synonyms, [
    { name: 'log.retention.bytes', value: '-1', source: 5 },
  ])
})

t.test('default.replication.factor is what a new topic gets', async (t) => {
  const name = 'default.replication.factor'
  t.equal(Array.from(kafka.store.image.partitions)[0]!.replicas.length, 2)
  t.equal((await describe(broker, name)).value, '2')
  t.has(await kafka.store.execute.readConfigs({ resources: [broker], names: [name] }), [
    { configs: [{ value: '2' }] },
  ])
})

t.test('validating a topic returns the configs that creating it returns', async (t) => {
  const topics = [
    { name: 'new', numPartitions: 1, replicationFactor: 1, configs: [{ name: 'retention.ms', value: '5' }] },
  ]
  const create = async (validateOnly: boolean) =>
    (await client.request(api.CreateTopics, { topics, validateOnly })).topics[0]!.configs
  const validated = await create(true)
  t.equal(validated?.length, 33)
  t.same(validated, await create(false))
})

t.test('DescribeLogDirs reports the size of the disk, and a repeated partition once', async (t) => {
  const topics = [1, 2].map(() => ({ topic: 'orders', partitions: [0, 0] }))
  const [result] = (await client.request(api.DescribeLogDirs, { topics })).results
  const { blocks, bsize } = statfsSync(directory)
  t.equal(result!.totalBytes, blocks * bsize)
  t.ok(result!.usableBytes > 0 && result!.usableBytes <= result!.totalBytes)
  t.equal(result!.topics.flatMap(({ partitions }) => partitions).length, 1)
})

t.test('a broker logs the settings without effect that a client sets', async (t) => {
  warnings.length = 0
  const set = (resource: typeof topic, name: string, value: string, validateOnly = false) =>
    client.request(api.IncrementalAlterConfigs, {
      resources: [{ ...resource, configs: [{ name, value, configOperation: 0 }] }],
      validateOnly,
    })
  await set(topic, 'retention.ms', '1000')
  await set(topic, 'preallocate', 'true', true)
  await set(topic, 'preallocate', 'invalid')
  await set(broker, 'max.connections', '100')
  t.same(warnings, [])
  await set(topic, 'max.message.bytes', '15728640')
  await set(broker, 'log.retention.ms', '1')
  await set(broker, 'no.such.config', '1')
  await client.request(api.AlterConfigs, {
    resources: [{ ...topic, configs: [{ name: 'flush.ms', value: '1' }] }],
  })
  await client.request(api.CreateTopics, {
    topics: [
      {
        name: 'other',
        numPartitions: 1,
        replicationFactor: 1,
        configs: [{ name: 'preallocate', value: 'true' }],
      },
    ],
  })
  await client.request(api.AlterClientQuotas, {
    entries: [
      { entity: [{ entityType: 'user', entityName: 'a' }], ops: [{ key: 'request_percentage', value: 5 }] },
    ],
  })
  t.same(warnings, [
    'max.message.bytes has no effect above 8388608: larger batches are refused',
    'log.retention.ms has no effect: it applies only when it is set for the whole cluster',
    'this config has no effect',
    'flush.ms has no effect: every write is synced before it is acknowledged',
    'preallocate has no effect: segment files have no such setting',
    'request_percentage has no effect: this quota is not enforced',
  ])
})

t.test('startKafka without a logger emits a process warning for a config without effect', async (t) => {
  const emitted = t.capture(process, 'emitWarning')
  await using _ = await startKafka({
    configs: { 'num.io.threads': 2, 'num.partitions': 2 },
    topics: [{ name: 'a', configs: { 'flush.ms': 1 } }],
  })
  t.match(
    emitted
      .args()
      .map(([message]) => message)
      .join('\n'),
    /^num.io.threads has no effect.*\nflush.ms has no effect.*\(topic a\)$/,
  )
})

t.test('a follower describes its producers, and a broker without a replica does not', async (t) => {
  using second = await wireClient(kafka.bootstrapServers[1]!)
  const assigned = (name: string, brokerIds: number[]) => ({
    name,
    assignments: [{ partitionIndex: 0, brokerIds }],
  })
  await kafka.store.execute.createTopics({
    topics: [assigned('followed', [1, 2]), assigned('elsewhere', [1])],
  })
  const batch = batchOf(['x'], { producerId: 7, producerEpoch: 0, baseSequence: 0 })
  await until(async () => (await produce(client, 'followed', batch)).errorCode === 0)
  const topics = ['followed', 'elsewhere'].map((name) => ({ name, partitionIndexes: [0] }))
  const described = await second.request(api.DescribeProducers, { topics })
  t.same(
    described.topics.map(({ partitions: [partition] }) => [
      kafkaCodeName(partition!.errorCode),
      partition!.activeProducers.map(({ producerId }) => producerId),
    ]),
    [
      ['NONE', [7]],
      ['NOT_LEADER_OR_FOLLOWER', []],
    ],
  )
})
