// Found by `pnpm sim --cluster`: a reassignment removed the last leader of a partition, which was later elected without a replica.
import t from 'tap'
import { waitingOf } from '../../src/operations/partitions/waiting.ts'
import { TestCluster } from '../plane/cluster.ts'

/** Broker 1 led last. The reassignment completed while all brokers were fenced but not yet swept, and its targets then lost records. */
function reassignedTo(replicas: readonly number[], configs: readonly object[] = []) {
  const cluster = new TestCluster({ partitionsInTurn: 1 })
  const all = [1, 2, 3]
  cluster.create('a', [all, all, all], configs)
  for (const id of all) cluster.turn('heartbeat', cluster.heartbeat(id, { wantFence: true }))
  cluster.reassign('a', 2, replicas)
  for (const id of replicas) cluster.register(id, { hasLockedLogDirs: true })
  cluster.beat(1)
  return cluster
}

for (const value of ['false', 'true'])
  t.test(`the only replica leads instead of a removed leader, with unclean elections ${value}`, async (t) => {
    const cluster = reassignedTo([2], [{ name: 'unclean.leader.election.enable', value }])
    t.equal(cluster.partition('a', 2).leader, -1)
    cluster.beat(2)
    t.has(cluster.partition('a', 2), { leader: 2, isr: [2], replicas: [2], leaderRecoveryState: 1 })
  })

t.test('a partition with several replicas neither elects nor waits for a removed leader', async (t) => {
  const cluster = reassignedTo([2, 3])
  t.equal(cluster.partition('a', 2).leader, -1)
  t.same(waitingOf(cluster.image, cluster.partition('a', 2)).brokers, [])
  cluster.beat(3)
  t.equal(cluster.partition('a', 2).leader, -1)
  cluster.run('electLeaders', { election: 'unclean', topicPartitions: null })
  t.has(cluster.partition('a', 2), { leader: 3, isr: [3], leaderRecoveryState: 1 })
})

t.test('a partition does not wait for a running last leader that it cannot elect', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]], [{ name: 'min.insync.replicas', value: '2' }])
  cluster.run('unregisterBroker', { brokerId: 2 })
  cluster.register(1, { hasLockedLogDirs: true })
  cluster.beat(1)
  t.equal(cluster.partition('a').leader, -1)
  t.same(waitingOf(cluster.image, cluster.partition('a')).brokers, [])
})
