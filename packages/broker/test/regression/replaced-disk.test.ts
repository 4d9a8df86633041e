// Found by `pnpm sim --cluster`: a broker came back with a new disk, and a partition stayed without a leader for good.
import t from 'tap'
import { openCluster } from '../support/open-cluster.ts'

t.test('a broker with a new disk does not lead in place of one that has everything', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  const lost = await ready()
  await cluster.join(2)
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  await clock.settle(
    cluster.store.execute.createTopics({ topics: [{ name: 'orders', assignments, configs }] }),
  )
  await cluster.beat(2, { wantFence: true })
  await clock.settle(lost.close())
  t.same(cluster.partition('orders').eligibleLeaderReplicas, [1, 2])
  await ready({ logDirs: ['new'] })
  t.equal(cluster.partition('orders').leader, -1)
  await cluster.beat(2)
  t.equal(cluster.partition('orders').leader, 2)
})

t.test(
  'a broker stays fenced until its replicas have directories, then leads them and recovers',
  async (t) => {
    const { cluster, clock, open, ready } = await openCluster(t)
    const lost = await ready()
    await cluster.create('orders', [1])
    await clock.settle(lost.close())
    cluster.onCall = (name) => {
      if (name === 'assignReplicasToDirectories') throw new Error('not now')
    }
    const broker = await open({ logDirs: ['new'] })
    await clock.advance(20_000)
    t.match(cluster.store.image.brokers.get(1), { logDirs: ['new'], fenced: true })
    cluster.onCall = () => undefined
    await clock.settle(broker.ready())
    await clock.advance(100)
    t.match(cluster.partition('orders'), { leader: 1, directories: ['new'], leaderRecoveryState: 0 })
  },
)
