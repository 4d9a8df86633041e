// Virtual time.
import { memoryPartitionStorage } from '@quorate/broker'
import { freeAddress } from '@quorate/base/testing'
import { configByTopic, ConfigOperation, ConfigResource, type Controller } from '@quorate/controller'
import * as api from '@quorate/kafka-protocol/messages'
import type { Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { openNode } from '../../src/node/open-node.ts'
import { batchOf, fetchValues, produce } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const minimum = 'min.insync.replicas'

/** The replicas and the minimum of each topic. */
function sizesOf({ image }: Store<Controller>) {
  return Object.fromEntries(
    Array.from(image.topics, ({ name, topicId }) => [
      name,
      [image.partitions.get([topicId, 0])!.replicas.length, configByTopic(image, minimum)(name)],
    ]),
  )
}

/** Brokers, of which the first is also the controller. */
async function openNodes(t: Test, count: number) {
  const root = t.testdir()
  const parts = new AsyncDisposableStack()
  t.teardown(() => parts.disposeAsync())
  const common = { clusterId: 'shop', controllers: { 1: await freeAddress() } }
  const settings = { autoCreateTopics: true, offsetsTopicPartitions: 1, transactionsTopicPartitions: 1 }
  const open = async (id: number) => {
    const listeners = [{ name: 'CLIENTS', host: '127.0.0.1', port: 0 }]
    const node = await openNode({
      ...common,
      id,
      path: `${root}/${id}`,
      ...(id === 1
        ? { roles: ['controller', 'broker'] }
        : { roles: ['broker'], listen: await freeAddress() }),
      kafka: { listeners, settings, storage: memoryPartitionStorage() },
    })
    parts.defer(() => node.close({ controlled: false }))
    await node.ready()
    return node
  }
  const first = await open(1)
  for (let id = 2; id <= count; id++) await open(id)
  return { store: first.store, client: parts.use(await wireClient(first.kafkaAddresses[0]!)) }
}

for (const count of [1, 2, 4])
  t.test(`every kind of topic gets the defaults on ${count} nodes`, async (t) => {
    const { store, client } = await openNodes(t, count)
    const replicas = Math.min(3, count)
    const topics = [{ name: 'created', numPartitions: -1, replicationFactor: -1 }]
    const [created] = (await client.request(api.CreateTopics, { topics })).topics
    t.equal(created!.replicationFactor, replicas)
    t.equal(created!.configs!.find(({ name }) => name === minimum)!.value, '2')
    await client.request(api.Metadata, { topics: [{ name: 'used' }], allowAutoTopicCreation: true })
    for (const keyType of [0, 1])
      await client.request(api.FindCoordinator, { keyType, coordinatorKeys: ['k'] })
    await until(() => store.image.topics.size === 4)
    const size = [replicas, '2']
    t.same(sizesOf(store), { created: size, used: size, __consumer_offsets: size, __transaction_state: size })
    const resources = [
      { resourceType: 4, resourceName: '1', configurationKeys: ['default.replication.factor'] },
    ]
    const { results } = await client.request(api.DescribeConfigs, { resources })
    t.equal(results[0]!.configs[0]!.value, String(replicas))
    if (count === 1) t.equal((await produce(client, 'created', batchOf(['a']))).error, 'NONE')
  })

for (const brokers of [1, 2, 3])
  t.test(`startKafka with ${brokers} brokers takes writes on the last that runs`, async (t) => {
    await using kafka = await startKafka({ brokers, topics: ['orders'], sessionTimeoutMs: 500 })
    for (let id = 2; id <= brokers; id++) await kafka.kill(id)
    await until(() => [...kafka.store.image.partitions][0]!.isr.join() === '1')
    using client = await wireClient(kafka.bootstrapServers[0]!)
    await until(async () => (await produce(client, 'orders', batchOf(['a']))).error === 'NONE')
    t.same((await fetchValues(client, 'orders')).values, ['a'])
  })

t.test("startKafka's coordinators need only one of two brokers", async (t) => {
  await using kafka = await startKafka({ brokers: 2 })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  for (const keyType of [0, 1]) await client.request(api.FindCoordinator, { keyType, coordinatorKeys: ['k'] })
  await until(() => kafka.store.image.topics.size === 2)
  t.same(sizesOf(kafka.store), { __consumer_offsets: [2, '1'], __transaction_state: [2, '1'] })
})

t.test('startKafka keeps a minimum that was given, or set before it reopened', async (t) => {
  const directory = t.testdir()
  {
    await using kafka = await startKafka({ directory, topics: ['orders'], configs: { [minimum]: 3 } })
    t.same(sizesOf(kafka.store), { orders: [1, '3'] })
    const configs = [{ name: minimum, value: '2', configOperation: ConfigOperation.set }]
    const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs }]
    await kafka.store.execute.incrementalAlterConfigs({ resources })
  }
  await using kafka = await startKafka({ directory })
  t.same(sizesOf(kafka.store), { orders: [1, '2'] })
})
