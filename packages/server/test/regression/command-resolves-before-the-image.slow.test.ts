// Virtual time.
// After commandTimeoutMs, a committed command resolves although the node's image lacks its records.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { systemClock } from '@quorate/base'
import { memoryPartitionStorage } from '@quorate/broker'
import { topicNamed } from '@quorate/controller/internal'
import { KafkaCode } from '@quorate/kafka-protocol'
import { CreateTopics, FindCoordinator, InitProducerId } from '@quorate/kafka-protocol/messages'
import { laggingTransport } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { introduceController } from '../../src/node/introduce-controller.ts'
import { openNode } from '../../src/node/open-node.ts'
import { wireClient } from '../kafka/support/wire-client.ts'

/** A controller, and a broker whose image can lag. */
async function start(t: Test) {
  const opened = new AsyncDisposableStack()
  t.teardown(() => opened.disposeAsync())
  const root = t.testdir()
  const network = memoryNetwork()
  const transport = laggingTransport(network.transport('two'))
  const cluster = {
    clusterId: 'c',
    controllers: { 1: 'one' },
    sessionTimeoutMs: 60_000,
    raft: { fetchTimeoutMs: 60_000, requestTimeoutMs: 30_000 },
  }
  const controller = opened.use(
    await openNode({
      ...cluster,
      id: 1,
      path: join(root, '1'),
      roles: ['controller'],
      transport: network.transport('one'),
    }),
  )
  const kafka = {
    listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }],
    storage: memoryPartitionStorage(),
  }
  const node = opened.use(
    await openNode({
      ...cluster,
      id: 2,
      path: join(root, '2'),
      roles: ['broker'],
      listen: 'two',
      transport,
      kafka,
    }),
  )
  opened.defer(() => transport.catchUp())
  await node.ready()
  return {
    controller,
    store: node.store,
    transport,
    client: opened.use(await wireClient(node.kafkaAddresses[0]!)),
  }
}

t.test(
  'CreateTopics returns the configs of the new topics, also if the image has a deleted one of that name',
  async (t) => {
    const { controller, store, transport, client } = await start(t)
    await store.execute.createTopics({
      topics: [{ name: 'reused', configs: [{ name: 'cleanup.policy', value: 'compact' }] }],
    })
    const configsOf = async (names: readonly string[], validateOnly = false) => {
      const configs = [{ name: 'retention.ms', value: '1234' }]
      const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, configs }))
      return (await client.request(CreateTopics, { topics, validateOnly })).topics.map(
        (topic) => topic.configs,
      )
    }
    const [expected] = await configsOf(['healthy'])
    t.equal(expected?.find(({ name }) => name === 'retention.ms')?.value, '1234')

    transport.lag()
    await controller.store.execute.deleteTopics({ topics: [{ name: 'reused' }] })
    t.same(await configsOf(['new', 'reused'], true), [expected, expected])
    t.same(await configsOf(['new', 'reused']), [expected, expected])
    t.equal(topicNamed(store.image, 'new'), undefined)
  },
)

t.test(
  'a lagging broker hands out producer ids, and finds a coordinator once it has caught up',
  async (t) => {
    const { transport, client } = await start(t)
    const find = async () =>
      (await client.request(FindCoordinator, { keyType: 1, coordinatorKeys: ['billing'] })).coordinators[0]!
        .errorCode
    transport.lag()
    t.has(await client.request(InitProducerId, { transactionalId: null }), {
      errorCode: KafkaCode.NONE,
      producerId: 0,
    })
    t.equal(await find(), KafkaCode.COORDINATOR_NOT_AVAILABLE)
    transport.catchUp()
    t.equal(await find(), KafkaCode.NONE)
  },
)

t.test('a controller is introduced only when its image has its registration', async (t) => {
  const { store, transport } = await start(t)
  const introduction = {
    controllerId: 2,
    incarnationId: 'new',
    clusterId: 'c',
    firstUsers: [],
    listeners: [],
  }
  transport.lag()
  const registered = introduceController(store, introduction, {
    clock: systemClock,
    signal: new AbortController().signal,
  }).then(() => store.image.controllers.get(2)?.incarnationId)
  await delay(20_000)
  transport.catchUp()
  t.equal(await registered, 'new')
})
