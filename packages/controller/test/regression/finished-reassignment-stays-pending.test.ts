// Every target replica was in the ISR, but the reassignment waited for some other change of its partition.
import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

const replicasOf = (cluster: TestCluster): string[] =>
  Array.from(cluster.image.partitions, ({ replicas }) => String(replicas)).toSorted()

for (const partitionsInTurn of [1, 2, 1_000])
  t.test(`reassignments complete when a target is unfenced, in steps of ${partitionsInTurn}`, async (t) => {
    const cluster = new TestCluster({ haveStorage: true, partitionsInTurn })
    const all = [1, 2, 3]
    cluster.create('a', [all, all, all, all])
    cluster.create('offline', [[2], [2], [2]])
    const previousBrokerEpoch = cluster.image.brokers.get(2)!.brokerEpoch
    cluster.register(2, { hasLockedLogDirs: true, previousBrokerEpoch })
    for (const partitionId of [0, 1, 3]) cluster.reassign('a', partitionId, [1, 2])
    t.equal(cluster.image.partitions.rows.reassigning, 3)
    cluster.beat(2)
    t.same(replicasOf(cluster), ['1,2', '1,2', '1,2', '1,2,3', '2', '2', '2'])
    t.same([cluster.image.partitions.rows.leaderships(-1), cluster.image.sweeps.size], [0, 0])
  })

t.test('a reassignment completes when its target is elected', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]])
  for (const id of [2, 1]) cluster.beat(id, { wantFence: true })
  cluster.reassign('a', 0, [1])
  cluster.beat(1)
  t.same([replicasOf(cluster), cluster.partition('a').leader], [['1'], 1])
})

t.test('a reassignment completes when a comparison finds its held target in sync', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1]])
  cluster.reassign('a', 0, [2])
  const name = { topicId: cluster.partition('a').topicId, partitionId: 0 }
  cluster.run('holdPartitions', { restoredAt: null, partitions: [name] })
  const logs = [{ ...name, leaderEpoch: cluster.partition('a').leaderEpoch, lastEpoch: 0, endOffset: 5 }]
  for (const brokerId of [1, 2]) {
    const { brokerEpoch } = cluster.image.brokers.get(brokerId)!
    cluster.run('reportLogEnds', { brokerId, brokerEpoch, logs })
  }
  t.same([replicasOf(cluster), cluster.partition('a').leader], [['2'], 2])
})
