// Virtual time.
// Own process: it counts the uses of a private class.
import t, { type Test } from 'tap'
import { Replica } from '../../src/records/replicas/replica.ts'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

/** Notes each replica whose log or partition is read. */
const visited = new Set<string>()
const assign = Object.getOwnPropertyDescriptor(Replica.prototype, 'assign')!.value
Replica.prototype.assign = function (partition) {
  for (const field of ['log', 'partition'] as const) {
    let value = this[field]
    Object.defineProperty(this, field, {
      get: () => (visited.add(`${partition.topicName}-${partition.partitionId}`), value),
      set: (next) => {
        value = next
      },
    })
  }
  assign.call(this, partition)
}

/** Beside `t`, a topic whose 20 partitions each have a record. */
async function withIdleTopic(t: Test) {
  const cluster = await RecordCluster.create(t, [11, 12])
  const { clock } = cluster
  await clock.settle(
    cluster.execute.createTopics({ topics: [{ name: 'idle', numPartitions: 20, replicationFactor: 2 }] }),
  )
  await clock.advance(1_000)
  const [topic] = cluster.image.topics.where({ name: 'idle' })
  for (const { topicId, partitionId, leader } of cluster.image.partitions.rows.of(topic!.topicId))
    ok(await cluster.append(batchOf(['a']), { topicId, partitionId, on: leader }))
  await clock.advance(11_000)
  t.ok(visited.size >= 20)
  visited.clear()
  return cluster
}

t.test('an idle minute, a status and a watch of another topic visit no idle replica', async (t) => {
  const cluster = await withIdleTopic(t)
  await cluster.clock.advance(60_000)
  cluster.replicas(11).health()
  t.strictSame([...visited], [])
  cluster.replicas(11).watchLeadership('t', () => undefined)
  await cluster.append(['a'])
  await cluster.clock.advance(6_000)
  t.strictSame([...visited], ['t-0'])
})

t.test('a leader is not reviewed while it waits for a follower outside its ISR', async (t) => {
  const cluster = await withIdleTopic(t)
  cluster.separate(12)
  await cluster.append(['a'])
  await cluster.untilIsr(11)
  await cluster.clock.advance(6_000)
  const review = t.capture(
    Replica.prototype,
    'review',
    Object.getOwnPropertyDescriptor(Replica.prototype, 'review')!.value,
  )
  await cluster.clock.advance(5_000)
  t.equal(review().length, 0)
  cluster.network.heal()
  await cluster.untilIsr(11, 12)
})

t.test('an idle log is compacted once its topic asks for that', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  for (const record of ['a=1', 'a=2']) await cluster.append([record])
  await cluster.clock.advance(11_000)
  await cluster.configure({ 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 1 })
  await cluster.clock.advance(16_000)
  for (const id of [11, 12]) t.strictSame(await cluster.stored(id), ['1:a=2'])
})
