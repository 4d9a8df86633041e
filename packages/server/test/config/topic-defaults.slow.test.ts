import { silentLogger } from '@quorate/base'
import { ConfigOperation, ConfigResource, controller } from '@quorate/controller'
import t, { type Test } from 'tap'
import { openStore } from '../../../store/test/support/patient.ts'
import { storeTopicDefaults } from '../../src/config/properties/topic-defaults.ts'

const minimum = 'min.insync.replicas'
const factor = 'default.replication.factor'

/** A new cluster with one broker. */
async function begin(t: Test) {
  const store = await openStore(controller, { path: t.testdir() })
  t.teardown(() => store.close())
  const { execute } = store
  await execute.beginCluster({ clusterId: 'here' })
  const features = Array.from(store.image.features, ({ name }) => ({
    name,
    minSupportedVersion: 0,
    maxSupportedVersion: 100,
  }))
  const broker = { clusterId: 'here', brokerId: 1, incarnationId: 'i', listeners: [], logDirs: ['directory'] }
  const { brokerEpoch } = await execute.registerBroker({ ...broker, features })
  await execute.heartbeat({ brokerId: 1, brokerEpoch, currentMetadataOffset: store.offset })
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  return {
    warnings,
    createTopic: () => execute.createTopics({ topics: [{ name: 'orders' }] }),
    stored: (name: string) => store.image.configs.get([ConfigResource.broker, '', name])?.value,
    setMinimum: (value: string) => {
      const configs = [{ name: minimum, value, configOperation: ConfigOperation.set }]
      const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs }]
      return execute.incrementalAlterConfigs({ resources })
    },
    startWith: (file: Record<string, string>) => {
      const defaults = Object.entries(file).map(([name, value]) => ({ name, value, origin: name }))
      return storeTopicDefaults(store, defaults, logger)
    },
  }
}

for (const value of ['1', '2', '3']) {
  t.test(`a new cluster gets a file's minimum of ${value}`, async (t) => {
    const { startWith, stored, warnings } = await begin(t)
    await startWith({ [factor]: value, [minimum]: value })
    t.same([stored(factor), stored(minimum), warnings], [value, value, []])
  })

  t.test(`a cluster that release 0.13 has begun gets a file's minimum of ${value}`, async (t) => {
    const { startWith, setMinimum, stored, warnings } = await begin(t)
    await setMinimum('1')
    await startWith({ [minimum]: value })
    t.same([stored(minimum), warnings], [value, []])
  })
}

t.test('a topic that is created while the defaults are stored gets the minimum too', async (t) => {
  const { startWith, createTopic, stored } = await begin(t)
  await Promise.all([createTopic(), startWith({ [factor]: '1', [minimum]: '1' })])
  t.equal(stored(minimum), '1')
})

t.test(
  'a cluster with topics keeps its minimum, and the warning has the command that changes it',
  async (t) => {
    const { startWith, createTopic, stored, warnings } = await begin(t)
    await createTopic()
    await startWith({ [minimum]: '1' })
    t.equal(stored(minimum), '2')
    t.match(warnings, [/cluster has 2.* quorate configs set cluster min\.insync\.replicas=1$/])
  },
)

t.test('a minimum that no release begins with stays', async (t) => {
  const { startWith, setMinimum, stored, warnings } = await begin(t)
  await setMinimum('3')
  await startWith({ [minimum]: '1' })
  t.same([stored(minimum), warnings.length], ['3', 1])
})
