// Virtual time.
import { Refusal } from '@quorate/store'
import { memoryNetwork, type MemoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import type { Role } from '../../src/config/schema.ts'
import { openNode, type Node } from '../../src/node/open-node.ts'

const clusterId = 'test-cluster'
const controllers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }

interface Options {
  readonly network: MemoryNetwork
  readonly id: number
  readonly roles: readonly Role[]
  readonly path?: string
  readonly clusterId?: string
  readonly start?: 'join'
  readonly sessionTimeoutMs?: number
  readonly heartbeatIntervalMs?: number
  readonly controllers?: Readonly<Record<number, string>>
}

async function open(t: Test, { network, id, path, ...options }: Options): Promise<Node> {
  const node = await openNode({
    path: path ?? `${t.testdirName}/${id}`,
    id,
    clusterId,
    controllers,
    listen: `node-${id}`,
    transport: network.transport(`node-${id}`),
    controlledShutdownTimeoutMs: 200,
    ...options,
  })
  t.teardown(() => node.close())
  return node
}

t.test('three nodes that are controller and broker in one are a cluster', async (t) => {
  t.testdir()
  const network = memoryNetwork()
  const roles = ['controller', 'broker'] as const
  const nodes = await Promise.all([1, 2, 3].map((id) => open(t, { network, id, roles })))
  await Promise.all(nodes.map((node) => node.ready()))
  t.strictSame(
    nodes.map(({ broker }) => broker?.state),
    ['running', 'running', 'running'],
  )

  const { topics } = await nodes[1]!.store.execute.createTopics({ topics: [{ name: 'orders' }] })
  t.match(topics, [{ name: 'orders', replicationFactor: 3 }], 'as many replicas as there are brokers')
  for (const { store } of nodes) {
    await store.barrier()
    t.equal(store.image.clusterId, clusterId)
    t.same(
      Array.from(store.image.controllers, ({ controllerId }) => controllerId),
      [1, 2, 3],
    )
    t.equal(store.image.partitions.size, 1)
  }
})

t.test('a node alone is a whole cluster, whose topics have one replica', async (t) => {
  t.testdir()
  const roles = ['controller', 'broker'] as const
  const alone = { network: memoryNetwork(), id: 0, controllers: { 0: 'node-0' } }
  const node = await open(t, { ...alone, roles })
  await node.ready()
  const create = () => node.store.execute.createTopics({ topics: [{ name: 'orders' }] })
  t.match(await create(), { topics: [{ replicationFactor: 1 }] })
})

t.test('a node that is a whole cluster leads what it led when it starts again', async (t) => {
  t.testdir()
  const alone = { network: memoryNetwork(), id: 0, controllers: { 0: 'node-0' } }
  const start = async (): Promise<Node> => {
    const node = await open(t, { ...alone, roles: ['controller', 'broker'] })
    await node.ready()
    return node
  }
  const before = await start()
  await before.store.execute.createTopics({ topics: [{ name: 'orders' }] })
  const partitions = [...before.store.image.partitions]
  await before.close()
  const { store, broker } = await start()
  t.same([...store.image.partitions], partitions, 'nothing was written about its partitions')
  t.match([broker?.serving, broker?.partitions.size], [true, 1])
})

t.test('a node that starts again has the metadata it had', async (t) => {
  t.testdir()
  const network = memoryNetwork()
  const start = (...ids: number[]) =>
    Promise.all(ids.map((id) => open(t, { network, id, roles: ['controller'] })))
  const before = await start(1, 2, 3)
  const broker = await open(t, { network, id: 4, roles: ['broker'] })
  await broker.ready()
  await Promise.all([broker, ...before].map((node) => node.close()))

  for (const node of await start(1, 2)) {
    await node.store.barrier()
    t.ok(node.store.image.brokers.get(4), `node ${node.id} knows the broker`)
  }
})

t.test('a controller on a new disk replaces the lost voter automatically', async (t) => {
  t.testdir()
  const network = memoryNetwork()
  const start = (id: number, more: Partial<Options> = {}) =>
    open(t, { network, id, roles: ['controller'], ...more })
  const nodes = await Promise.all([1, 2, 3].map((id) => start(id)))
  await Promise.all(nodes.map((node) => node.ready()))
  const [one, two, three] = nodes
  await three!.close()
  const replaced = await start(3, { path: `${t.testdirName}/new`, start: 'join' })
  await replaced.ready()
  const { directoryId } = replaced.store.members.view()
  t.match(await one!.store.members.list(), [{ id: 1 }, { id: 2 }, { id: 3, isVoter: true, directoryId }])

  // Were it none, one of three would be left.
  await two!.close()
  await one!.store.barrier()
  t.pass('another one may go')
})

t.test('an address in use is found before the disk is touched, and leaves nothing behind', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const first = await open(t, { network, id: 1, roles: ['controller'] })
  const second = { network, id: 1, roles: ['controller'] as const, path: `${path}/second` }
  await t.rejects(open(t, second), { code: 'TRANSPORT_ADDRESS_IN_USE' })
  await first.close()
  await open(t, second)
  t.pass('the address is free again')
})

t.test('options that make no sense are refused, and leave nothing behind', async (t) => {
  t.testdir()
  const wrong = {
    network: memoryNetwork(),
    id: 1,
    roles: ['controller', 'broker'],
    sessionTimeoutMs: 3_000,
    heartbeatIntervalMs: 2_000,
  } as const
  await t.rejects(open(t, wrong), TypeError)
  await open(t, { ...wrong, sessionTimeoutMs: 9_000 })
  t.pass('the address and the directory are free again')
})

t.test('a node that is closed before it is ready rejects the wait', async (t) => {
  t.testdir()
  const node = await open(t, { network: memoryNetwork(), id: 4, roles: ['broker'] })
  const ready = t.rejects(node.ready(), { code: 'NODE_CLOSED' })
  await node.close()
  await ready
})

t.test('a controller whose disk belongs to another cluster reports that, and stops', async (t) => {
  t.testdir()
  const network = memoryNetwork()
  const alone = { network, id: 1, roles: ['controller'] as const, controllers: { 1: 'node-1' } }
  const first = await open(t, alone)
  await first.ready()
  await first.close()
  const confused = await open(t, { ...alone, clusterId: 'another' })
  const failure = await confused.failed
  t.ok(failure instanceof Refusal)
  t.match(failure, { code: 'INCONSISTENT_CLUSTER_ID' })
  await t.rejects(confused.ready(), { code: 'INCONSISTENT_CLUSTER_ID' })
})
