// Three controllers and three brokers in one process, on the in-memory transport.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { controller } from '@quorate/controller'
import { openNode, type Node, type Role } from '@quorate/server'
import { connectStore } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'

const directory = await mkdtemp(join(tmpdir(), 'quorate-'))
const network = memoryNetwork()
const controllers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }

const nodes = await Promise.all([
  ...[1, 2, 3].map((id) => startNode(id, 'controller')),
  ...[4, 5, 6].map((id) => startNode(id, 'broker')),
])
await Promise.all(nodes.map((node) => node.ready()))

// Any node accepts commands and forwards them to the active controller.
const names = Array.from({ length: 60 }, (_, index) => `topic-${index + 1}`)
const created = await nodes[5]!.store.execute.createTopics({
  topics: names.map((name) => ({ name, numPartitions: 10, replicationFactor: 3 })),
})
const refused = created.topics.filter((topic) => 'error' in topic)

const client = connectStore(controller, { peers: controllers, transport: network.transport('client') })
await Promise.all(nodes.map((node) => node.store.barrier()))
const views = await Promise.all(nodes.map((node) => client.view(node.address)))
for (const { nodeId, offset, stateHash } of views)
  console.log(`node ${nodeId}  offset ${offset}  hash ${stateHash.toString(16)}`)
const agree = refused.length === 0 && new Set(views.map(({ stateHash }) => stateHash)).size === 1

// performance.now counts from the start of the process.
console.log(`${agree ? 'six nodes agree' : 'THE NODES DIFFER'} on ${names.length} topics`)
console.log(`${performance.now().toFixed(0)} ms since the process started`)

await client.close()
for (const node of nodes.toReversed()) await node.close()
await rm(directory, { recursive: true })
process.exitCode = agree ? 0 : 1

function startNode(id: number, role: Role): Promise<Node> {
  return openNode({
    path: join(directory, `${id}`),
    id,
    clusterId: 'embedded',
    roles: [role],
    controllers,
    listen: `node-${id}`,
    transport: network.transport(`node-${id}`),
    // In-memory messages are never delayed for long, so the election timeout can be short.
    raft: { electionTimeoutMs: 50, electionBackoffMaxMs: 50 },
    heartbeatIntervalMs: 200,
    controlledShutdownTimeoutMs: 1000,
  })
}
