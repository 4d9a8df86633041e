// Virtual time.
import { join } from 'node:path'
import { memoryPartitionStorage } from '@quorate/broker'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { storageOf } from '../../src/client/broker-storage.ts'
import { type Node, openNode } from '../../src/node/open-node.ts'
import { batchOf, produce } from '../kafka/support/requests.ts'
import { wireClient } from '../kafka/support/wire-client.ts'

/** One broker at each address. The first is also the controller. */
async function open(t: Test, addresses: readonly string[], maxFrameBytes = 256 * 1024) {
  const root = t.testdir()
  const network = memoryNetwork({ maxFrameBytes })
  const nodes: Node[] = []
  t.teardown(async () => {
    for (const node of nodes.toReversed()) await node.close({ controlled: false })
  })
  for (const [id, listen] of addresses.entries())
    nodes.push(
      await openNode({
        path: join(root, String(id)),
        id,
        clusterId: 'c',
        controllers: { 0: addresses[0]! },
        roles: id === 0 ? ['controller', 'broker'] : ['broker'],
        listen,
        transport: network.transport(`host-${id}`),
        kafka: {
          listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }],
          storage: memoryPartitionStorage(),
          // This must not hide the transport's limit.
          replication: { maxFrameBytes: undefined },
        },
      }),
    )
  await Promise.all(nodes.map((node) => node.ready()))
  return { network, nodes }
}

/** Creates a topic whose only partition `leader` leads, and every node replicates. */
async function createTopic(nodes: readonly Node[], leader: Node, name: string) {
  const brokerIds = [leader.id, ...nodes.filter((node) => node !== leader).map(({ id }) => id)]
  await leader.store.execute.createTopics({
    topics: [{ name, assignments: [{ partitionIndex: 0, brokerIds }] }],
  })
  const partition = {
    topicId: Array.from(leader.store.image.topics.where({ name }))[0]!.topicId,
    partitionId: 0,
  }
  await until(() => nodes.every(({ broker }) => broker!.replicas!.status(partition) !== undefined))
  return partition
}

t.test('brokers and tools reach a broker at exactly the address at which it listens', async (t) => {
  const addresses = [
    'node-1',
    '/run/q/1.sock',
    'nats://bus/node.1',
    'nats://bus:4222',
    'a:b:c',
    'x:007',
    'x:70000',
    '[::1]:9092',
    '[x]:1',
    'name:0',
    `${'long/'.repeat(200)}:1`,
    'узел №1 🛰',
  ]
  const { network, nodes } = await open(t, addresses)
  for (const node of nodes) {
    const partition = await createTopic(nodes, node, `t${node.id}`)
    const appended = await node.broker!.replicas!.append({
      ...partition,
      acks: -1,
      batch: batchOf(['a']),
      timeoutMs: 5_000,
    })
    const copies = nodes.filter(
      ({ broker }) => broker!.replicas!.status(partition)?.logEndOffset === 1,
    ).length
    const { storage } = await storageOf(
      { transport: network.transport('tool') },
      node.store.image.brokers.get(node.id)!,
    )
    t.same(
      [appended.error, copies, storage?.stalledReplicas],
      [undefined, nodes.length, 0],
      node.address.slice(0, 20),
    )
  }
})

t.test(
  "a node takes the limit of its batches from its transport, although Kafka's default is larger",
  async (t) => {
    const { nodes } = await open(t, ['one:1', 'two:1'], 1024 * 1024)
    await createTopic(nodes, nodes[0]!, 'orders')
    using client = await wireClient(nodes[0]!.kafkaAddresses[0]!)
    const errorOf = async (bytes: number) =>
      (await produce(client, 'orders', batchOf(['x'.repeat(bytes)]))).error
    t.same([await errorOf(1_048_500), await errorOf(1_030_000)], ['MESSAGE_TOO_LARGE', 'NONE'])
  },
)
