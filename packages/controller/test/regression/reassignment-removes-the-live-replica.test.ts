import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

t.test('a reassignment is not cancelled while only an added replica can lead', async (t) => {
  const cluster = new TestCluster({ haveStorage: true, partitionsInTurn: 1 })
  cluster.create('a', [[1], [1], [1]])
  cluster.reassign('a', 2, [2, 3])
  cluster.sync('a', 2, [1, 2])
  cluster.turn('heartbeat', cluster.heartbeat(1, { wantFence: true }))
  t.match(cluster.reassign('a', 2, null), {
    topics: [{ partitions: [{ error: 'INVALID_REPLICA_ASSIGNMENT' }] }],
  })
  cluster.beat(1)
  cluster.sync('a', 2, [1, 2])
  cluster.reassign('a', 2, null)
  t.equal(cluster.partition('a', 2).leader, 1)
  t.same(cluster.partition('a', 2).replicas, [1])
})
