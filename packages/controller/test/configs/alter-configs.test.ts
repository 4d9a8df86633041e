import { given, type RecordOf, Refusal } from '@quorate/store'
import t from 'tap'
import { ConfigResource } from '../../src/state/configs.ts'
import { ConfigOperation } from '../../src/operations/configs/incremental-alter-configs.ts'
import { controller } from '../../src/definition.ts'

type Records = readonly RecordOf<typeof controller>[]
const topic = { resourceType: ConfigResource.topic, resourceName: 'orders' }
const allBrokers = { resourceType: ConfigResource.broker, resourceName: '' }
const begun: Records = [
  { type: 'topics', set: { topicId: 'a', name: 'orders' } },
  { type: 'configs', set: { ...topic, name: 'retention.ms', value: '1000' } },
]
const eligibleLeaders: Records = [
  { type: 'features', set: { name: 'eligible.leader.replicas.version', featureLevel: 1 } },
]

/** What one change to a resource comes to. */
function altered(
  resource: { resourceType: number; resourceName: string },
  name: string,
  value: string | null,
  { configOperation = 0, records = begun } = {},
) {
  const resources = [{ ...resource, configs: [{ name, configOperation, value }] }]
  const { answer, ...rest } = given(controller, records).when.incrementalAlterConfigs({ resources })
  if (answer instanceof Refusal) throw answer
  return { ...rest, error: answer[0]!.error, message: answer[0]!.message }
}

t.test('configs are set and deleted, and the others stay', async (t) => {
  const set = altered(topic, 'cleanup.policy', 'compact')
  t.same(
    Array.from(set.image.configs, ({ name, value }) => [name, value]),
    [
      ['cleanup.policy', 'compact'],
      ['retention.ms', '1000'],
    ],
  )
  t.equal(
    altered(topic, 'retention.ms', null, { configOperation: ConfigOperation.delete }).image.configs.size,
    0,
  )
})

t.test('lists are appended to and subtracted from, beginning with their defaults', async (t) => {
  const value = (configOperation: number, given: string, records = begun): string | undefined =>
    altered(topic, 'cleanup.policy', given, { configOperation, records }).image.configs.get([
      topic.resourceType,
      'orders',
      'cleanup.policy',
    ])?.value
  t.equal(value(ConfigOperation.append, 'compact'), 'delete,compact')
  t.equal(value(ConfigOperation.subtract, 'delete'), '')
  t.equal(altered(topic, 'retention.ms', '1', { configOperation: 2 }).error, 'INVALID_CONFIG', 'not a list')
  t.equal(altered(topic, 'cleanup.policy', null, { configOperation: 2 }).error, 'INVALID_REQUEST')
  t.equal(altered(topic, 'cleanup.policy', 'compact', { configOperation: 4 }).error, 'INVALID_REQUEST')
})

t.test('a value that a config cannot have is refused with its name', async (t) => {
  for (const [name, value] of [
    ['retention.ms', 'soon'],
    ['retention.ms', '9223372036854775808'],
    ['min.insync.replicas', '0'],
    ['min.insync.replicas', '2147483648'],
    ['min.cleanable.dirty.ratio', '1.1'],
    ['min.cleanable.dirty.ratio', ''],
    ['cleanup.policy', 'compact,shred'],
    ['preallocate', 'yes'],
    ['compression.gzip.level', '0'],
    ['leader.replication.throttled.replicas', '1:2,3'],
    ['remote.storage.enable', 'true'],
    ['min.compaction.lag.ms', 'x'],
    ['max.colour', 'red'],
    ['__proto__', '1'],
  ] as const) {
    const { error, message, records } = altered(topic, name, value)
    t.equal(error, 'INVALID_CONFIG', `${name}=${value}`)
    t.match(message, name)
    t.same(records, [])
  }
  t.equal(altered(allBrokers, 'min.insync.replicas', 'many').error, 'INVALID_CONFIG')
  t.equal(altered(topic, 'retention.ms', ' +5 ').error, undefined)
  t.equal(altered(topic, 'retention.ms', `${' '.repeat(32_767)}1`).error, 'INVALID_CONFIG', 'too long')
})

t.test('a topic cannot compact its records before it may', async (t) => {
  const records: Records = [
    ...begun,
    { type: 'configs', set: { ...allBrokers, name: 'log.cleaner.max.compaction.lag.ms', value: '10' } },
  ]
  t.equal(altered(topic, 'min.compaction.lag.ms', '10', { records }).error, undefined)
  t.equal(altered(topic, 'min.compaction.lag.ms', '11', { records }).error, 'INVALID_CONFIG')
})

t.test('a resource must be there, and have a name that it can have', async (t) => {
  for (const [resourceType, resourceName, code] of [
    [ConfigResource.topic, 'payments', 'UNKNOWN_TOPIC_OR_PARTITION'],
    [ConfigResource.topic, '', 'INVALID_REQUEST'],
    [ConfigResource.topic, '*', 'INVALID_TOPIC_EXCEPTION'],
    [ConfigResource.broker, '7', 'BROKER_ID_NOT_REGISTERED'],
    [ConfigResource.broker, '-7', 'INVALID_REQUEST'],
    [ConfigResource.broker, '9'.repeat(20), 'INVALID_REQUEST'],
    [ConfigResource.group, '', 'INVALID_REQUEST'],
    [ConfigResource.group, 'g', undefined],
    [ConfigResource.brokerLogger, '1', 'INVALID_REQUEST'],
    [99, 'x', 'UNSUPPORTED_VERSION'],
  ] as const) {
    const resources = [{ resourceType, resourceName, configs: [] }]
    const { answer } = given(controller, begun).when.incrementalAlterConfigs({ resources })
    t.match(answer, [{ resourceType, resourceName, error: code }])
  }
})

t.test('each resource changes atomically, independently of the others', async (t) => {
  const configs = [
    { name: 'retention.ms', configOperation: 0, value: '5' },
    { name: 'segment.ms', configOperation: 0, value: 'never' },
  ]
  const resources = [
    { ...topic, configs },
    {
      resourceType: ConfigResource.group,
      resourceName: 'g',
      configs: [{ ...configs[0]!, name: 'share.isolation.level', value: 'read_committed' }],
    },
    { resourceType: ConfigResource.group, resourceName: 'h', configs: [] },
    { resourceType: ConfigResource.group, resourceName: 'h', configs: [] },
  ]
  const { when } = given(controller, begun)
  const { answer, records } = when.incrementalAlterConfigs({ resources })
  t.match(answer, [{ error: 'INVALID_CONFIG' }, { error: undefined }, { error: 'INVALID_REQUEST' }])
  t.equal(records.length, 1)
  const validated = when.incrementalAlterConfigs({ resources, validateOnly: true })
  t.same(validated.answer, answer)
  t.same(validated.records, [])
})

t.test('a config is named once for a resource', async (t) => {
  const config = { name: 'segment.ms', value: '7' }
  const { answer, records } = given(controller, begun).when.legacyAlterConfigs({
    resources: [{ ...topic, configs: [config, config] }],
  })
  t.match(answer, [{ error: 'INVALID_REQUEST' }])
  t.same(records, [])
})

t.test('a request that names too much is refused as a whole', async (t) => {
  const configs = Array.from({ length: 10_000 }, (_, i) => ({ name: `x${i}`, value: '1' }))
  const { answer, records } = given(controller, begun).when.legacyAlterConfigs({
    resources: [{ ...allBrokers, configs }],
  })
  t.match(answer, { code: 'POLICY_VIOLATION' })
  t.same(records, [])
})

t.test('the legacy way replaces all configs of a resource', async (t) => {
  const resources = [{ ...topic, configs: [{ name: 'segment.ms', value: '7' }] }]
  const { image } = given(controller, begun).when.legacyAlterConfigs({ resources })
  t.same([...image.configs], [{ ...topic, name: 'segment.ms', value: '7' }])
})

t.test('changing min.insync.replicas clears the eligible leader replicas', async (t) => {
  const partition = {
    topicId: 'a',
    replicas: [1, 2],
    isr: [1],
    leader: 1,
    leaderEpoch: 3,
    partitionEpoch: 4,
    directories: [],
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [2],
    lastKnownElr: [],
    leaderRecoveryState: 0,
  }
  const records: Records = [
    ...begun,
    ...eligibleLeaders,
    { type: 'partitions', set: { ...partition, partitionId: 0 } },
    { type: 'partitions', set: { ...partition, partitionId: 1, eligibleLeaderReplicas: [] } },
  ]
  for (const resource of [topic, allBrokers]) {
    const { image } = altered(resource, 'min.insync.replicas', '2', { records })
    t.same(
      Array.from(image.partitions, (one) => [
        one.eligibleLeaderReplicas,
        one.partitionEpoch,
        one.leaderEpoch,
      ]),
      [
        [[], 5, 3],
        [[], 4, 3],
      ],
    )
    t.same([...image.partitions.rows.remembering()], [])
  }
  t.same(altered(topic, 'retention.ms', '2', { records }).image.partitions.rows.remembering(), ['a'])
  t.equal(altered(allBrokers, 'min.insync.replicas', null, { records }).error, 'INVALID_CONFIG')
})
