import t from 'tap'
import type { Test } from 'tap'
import { deltaApplierReader } from '../../src/delta-applier/store-reader.ts'
import { PartitionTable } from '../../src/isr/partition-table.ts'
import { LocalCluster } from '../support/local-cluster.ts'

/** A cluster with brokers 1, 2 and 3, and the table of broker 1. */
async function openTable(t: Test) {
  const cluster = await LocalCluster.open()
  const { clock, store } = cluster
  const table = new PartitionTable({ brokerId: 1, logDirs: ['directory-1'], clock })
  for (const id of [1, 2, 3]) await cluster.join(id)
  const following = store.follow([deltaApplierReader({ brokerId: 1, clock, publishers: [table] })])
  t.teardown(async () => {
    await following.close()
    await cluster[Symbol.asyncDispose]()
  })
  /** Lets the table read what there is. */
  const read = () => clock.settle(following.reached(store.offset))
  const roles = () =>
    Array.from(table, ({ topicName, partitionId, role }) => `${topicName}-${partitionId} ${role}`)
  return { cluster, table, read, roles }
}

t.test('roles and epochs follow every change, and a leaderless partition is followed', async (t) => {
  const { cluster, table, read, roles } = await openTable(t)
  await cluster.create('orders', [1, 2], [2, 1], [2, 3])
  await read()
  t.same(roles(), ['orders-0 leader', 'orders-1 follower'])
  t.match([table.size, table.led], [2, 1])
  await cluster.beat(1, { wantFence: true })
  await read()
  t.same(roles(), ['orders-0 follower', 'orders-1 follower'])
  const { topicId } = cluster.partition('orders')
  t.match(table.get(topicId, 0), { leader: 2, leaderEpoch: 1, partitionEpoch: 1, isr: [2] })
  await cluster.beat(2, { wantFence: true })
  await read()
  t.match(table.get(topicId, 0), { leader: -1, role: 'follower' })
  t.equal(table.led, 0)
})

t.test('a deleted topic is forgotten, also when its name is created again at once', async (t) => {
  const { cluster, read, roles, table } = await openTable(t)
  await cluster.create('orders', [1, 2], [1, 3])
  await read()
  await cluster.clock.settle(cluster.store.execute.deleteTopics({ topics: [{ name: 'orders' }] }))
  await cluster.create('orders', [2, 1])
  await read()
  t.same(roles(), ['orders-0 follower'])
  t.equal(table.led, 0)
})

t.test('led partitions with an incomplete ISR are tracked', async (t) => {
  const { cluster, read, table } = await openTable(t)
  await cluster.beat(3, { wantFence: true })
  await cluster.create('orders', [1, 3], [1, 2], [2, 3])
  await read()
  t.same(
    Array.from(table.incomplete, ({ partitionId }) => partitionId),
    [0],
  )
})

t.test('a replica that is being added does not make its partition degraded', async (t) => {
  const { cluster, read, table } = await openTable(t)
  await cluster.create('orders', [1, 2])
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [1, 3] }] }]
  await cluster.clock.settle(cluster.store.execute.alterPartitionReassignments({ topics }))
  await read()
  t.same([table.incompleteCount, table.degradedCount], [1, 0])
  await cluster.beat(2, { wantFence: true })
  await read()
  t.same([table.incompleteCount, table.degradedCount], [1, 1])
  await cluster.beat(1, { wantFence: true })
  await read()
  t.same([table.incompleteCount, table.degradedCount], [0, 0])
})

t.test('a copy that a retargeted move has kept does not make its partition degraded', async (t) => {
  const { cluster, read, table } = await openTable(t)
  await cluster.create('orders', [1])
  await cluster.beat(1, { wantFence: true })
  for (const replicas of [[2], [3]]) {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }]
    await cluster.clock.settle(cluster.store.execute.alterPartitionReassignments({ topics }))
  }
  await cluster.beat(1)
  await read()
  t.same([table.incompleteCount, table.degradedCount], [1, 0])
})

t.test('a table that starts late finds its replicas, and follows a change of thousands', async (t) => {
  const { cluster, table, read } = await openTable(t)
  const { clock, store } = cluster
  await cluster.create('orders', ...Array.from({ length: 2_500 }, (_, i) => [1 + (i % 2), 3]))
  await read()
  t.match([table.size, table.led, [...table].length], [1_250, 1_250, 1_250])
  const late = new PartitionTable({ brokerId: 3, logDirs: ['directory-3'], clock })
  const following = store.follow([deltaApplierReader({ brokerId: 3, clock, publishers: [late] })])
  await clock.settle(following.reached(store.offset))
  t.match([late.size, late.led, [...late.incomplete].length], [2_500, 0, 0])
  for (const id of [1, 2]) await cluster.beat(id, { wantFence: true })
  await clock.settle(following.reached(store.offset))
  t.match([late.size, late.led, [...late.incomplete].length], [2_500, 2_500, 2_500])
  await following.close()
})
