// Virtual time.
import { controller } from '@quorate/controller'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { connectStore } from '@quorate/store'
import { describeCluster, describeQuorum } from '../../src/client/describe.ts'
import { describeTopics, partitionPages } from '../../src/client/pages.ts'
import { openNode } from '../../src/node/open-node.ts'

const controllers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }

t.test('one node describes the cluster when the others are gone', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const nodes = await Promise.all(
    [1, 2, 3].map((id) =>
      openNode({
        path: `${path}/${id}`,
        id,
        clusterId: 'test',
        roles: ['controller', 'broker'],
        controllers,
        transport: network.transport(`node-${id}`),
        controlledShutdownTimeoutMs: 50,
      }),
    ),
  )
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  await Promise.all(nodes.map((node) => node.ready()))
  await nodes[0]!.store.execute.createTopics({
    topics: ['b', 'a'].map((name) => ({ name, numPartitions: 1_050 })),
  })
  await Promise.all(nodes.map((node) => node.store.barrier()))

  const transport = network.transport('client')
  await using client = connectStore(controller, { peers: ['nobody', 'node-2'], transport })
  const quorum = await describeQuorum(client)
  t.equal(quorum.nodeId, quorum.leaderId, 'the leader was asked')
  t.match(
    quorum.members,
    [1, 2, 3].map((id) => ({ id, isVoter: true, address: `node-${id}` })),
  )

  const [first, , third] = nodes
  await Promise.all([first!.close(), third!.close()])
  t.match(await describeCluster(client), {
    clusterId: 'test',
    topics: 2,
    partitions: 2_100,
    brokers: [1, 2, 3].map((brokerId) => ({ brokerId, replicas: 2_100 })),
  })
  t.match(await describeTopics(client), [
    { name: 'a', partitions: 1_050, replicationFactor: 3 },
    { name: 'b', partitions: 1_050 },
  ])
  const seen: string[] = []
  for await (const page of partitionPages(client))
    seen.push(...page.map(({ topic, partitionId }) => `${topic}-${partitionId}`))
  t.equal(seen.length, 2_100)
  t.equal(new Set(seen).size, 2_100, 'each once')
  t.strictSame([seen[0], seen[1_050], seen.at(-1)], ['a-0', 'b-0', 'b-1049'], 'in order')
  await t.rejects(describeTopics(client, ['c']), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
})
