import { join } from 'node:path'
import { memoryPartitionStorage } from '@quorate/broker'
import { laggingTransport } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import type { Test } from 'tap'
import { openNode } from '../../../src/node/open-node.ts'

/** Three controllers, and a broker with a Kafka listener and the topic `t`. The broker's image can lag, and its session outlasts a test. */
export async function startQuorumAndBroker(t: Test) {
  const opened = new AsyncDisposableStack()
  t.teardown(() => opened.disposeAsync())
  const root = t.testdir()
  const network = memoryNetwork({ connectTimeoutMs: 200 })
  const controllers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
  const optionsOf = (id: number) => ({
    id,
    clusterId: 'c',
    controllers,
    sessionTimeoutMs: 120_000,
    path: join(root, String(id)),
    transport: network.transport(`node-${id}`),
  })
  const voters = await Promise.all(
    [1, 2, 3].map((id) => openNode({ ...optionsOf(id), roles: ['controller'] })),
  )
  for (const voter of voters) opened.defer(() => voter.close({ controlled: false }))
  const transport = laggingTransport(network.transport('node-4'))
  const kafka = {
    listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }],
    storage: memoryPartitionStorage(),
  }
  const broker = await openNode({ ...optionsOf(4), roles: ['broker'], listen: 'node-4', transport, kafka })
  opened.defer(() => broker.close({ controlled: false }))
  opened.defer(() => transport.catchUp())
  await broker.ready()
  await broker.store.execute.createTopics({ topics: [{ name: 't' }] })
  return {
    address: broker.kafkaAddresses[0]!,
    controller: voters[0]!.store,
    broker,
    transport,
    /** Silently drops the traffic of the active controller, so that the others must time out before they elect another. */
    isolateLeader(): void {
      const leader = `node-${broker.store.members.view().leaderId}`
      const others = [...Object.values(controllers), 'node-4'].filter((host) => host !== leader)
      network.partition([leader], others)
    },
  }
}
