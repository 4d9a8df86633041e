// A topic that named no replication factor got one replica, and a leader of three replicas continued alone.
import t, { type Test } from 'tap'
import { ConfigResource, configByTopic, describeConfigs } from '../../src/index.ts'
import { type Controller, defineController } from '../../src/definition.ts'
import type { ControllerSettings } from '../../src/operations/settings.ts'
import { given, type RecordOf } from '@quorate/store'

const elr = 'eligible.leader.replicas.version'
const minimum = 'min.insync.replicas'
const factor = 'default.replication.factor'
const stored = (name: string, value: string) =>
  ({ type: 'configs', set: { resourceType: ConfigResource.broker, resourceName: '', name, value } }) as const

/** Begins a cluster after `before`, registers brokers, and creates the topic `a` from its name alone. */
function defaultTopic(
  t: Test,
  brokers: number,
  {
    before = [],
    features = {},
    settings = {},
  }: {
    before?: readonly RecordOf<Controller>[]
    features?: Record<string, number>
    settings?: ControllerSettings
  } = {},
) {
  const definition = defineController(settings)
  const records = [...before]
  const when = () => given(definition, records).when
  records.push(...when().beginCluster({ clusterId: 'c', features }).records)
  for (let brokerId = 1; brokerId <= brokers; brokerId++) {
    const broker = { brokerId, brokerEpoch: brokerId, incarnationId: 'i', endPoints: [], features: [] }
    const state = { rack: null, fenced: false, inControlledShutdown: false, logDirs: [], registeredAt: 0 }
    records.push({ type: 'brokers', set: { ...broker, ...state } })
  }
  const { image, answer } = when().createTopics({ topics: [{ name: 'a' }] })
  const replicas = [...image.partitions][0]!.replicas.length
  t.match(answer, { topics: [{ replicationFactor: replicas }] })
  return { image, size: { replicas, minimum: configByTopic(image, minimum)('a') } }
}

t.test('a default topic has three replicas, or one on each broker, and a minimum of 2', async (t) => {
  for (const brokers of [1, 2, 3, 4])
    t.same(defaultTopic(t, brokers).size, { replicas: Math.min(3, brokers), minimum: '2' })
})

t.test('that also holds without eligible leader replicas', async (t) => {
  t.same(defaultTopic(t, 3, { features: { [elr]: 0 } }).size, { replicas: 3, minimum: '2' })
})

t.test('values that are set stay', async (t) => {
  const before = [stored(minimum, '1'), stored(factor, '1')]
  t.same(defaultTopic(t, 3, { before }).size, { replicas: 1, minimum: '1' })
  t.equal(defaultTopic(t, 3, { settings: { defaultReplicationFactor: 1 } }).size.replicas, 1)
})

t.test('a cluster that has begun keeps its minimum of 1, stored or not', async (t) => {
  const begun = { type: 'clusterId', set: 'c' } as const
  for (const before of [[begun], [begun, stored(minimum, '1')]])
    t.same(defaultTopic(t, 3, { before }).size, { replicas: 3, minimum: '1' })
})

t.test('describeConfigs reports both defaults', async (t) => {
  const { image } = defaultTopic(t, 3)
  const broker = { resourceType: ConfigResource.broker, resourceName: '1' }
  t.match(describeConfigs(image, broker, [factor]), [{ value: '3' }])
  t.match(describeConfigs(image, broker, [minimum]), [{ value: '2' }])
})
