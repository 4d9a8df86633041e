import t from 'tap'
import { openLeader } from '../support/open-leader.ts'

t.test(
  'a replica that comes online is proposed for the in-sync set, with the epochs of all members',
  async (t) => {
    const { cluster, clock, proposals } = await openLeader(t)
    await cluster.beat(3, { wantFence: true })
    await cluster.create('orders', [1, 3, 2], [2, 3, 1])
    await clock.advance(10)
    t.same(
      proposals(),
      [],
      'a fenced replica is not proposed, nor anything for a partition that another leads',
    )
    await cluster.beat(3)
    await clock.advance(10)
    const { topicId } = cluster.partition('orders')
    const newIsrWithEpochs = [1, 3, 2].map((brokerId) => ({
      brokerId,
      brokerEpoch: cluster.store.image.brokers.get(brokerId)?.brokerEpoch,
    }))
    const partitions = [{ partitionIndex: 0, leaderEpoch: 0, partitionEpoch: 0, newIsrWithEpochs }]
    t.match(proposals(), [{ input: { brokerId: 1, topics: [{ topicId, partitions }] } }])
    t.same(cluster.partition('orders').isr, [1, 3, 2])
  },
)

t.test('a replica in controlled shutdown is not proposed', async (t) => {
  const { cluster, clock, proposals } = await openLeader(t)
  await cluster.create('carts', [2])
  await cluster.beat(2, { wantShutDown: true })
  await cluster.create('orders', [1, 2])
  await clock.advance(3_000)
  t.same(proposals(), [])
})

t.test('all proposals go in one request', async (t) => {
  const { cluster, clock, proposals } = await openLeader(t)
  await cluster.beat(3, { wantFence: true })
  await cluster.create('orders', [1, 3], [1, 3])
  await cluster.create('carts', [1, 3])
  await cluster.beat(3)
  await clock.advance(10)
  t.equal(proposals().length, 1)
  for (const name of ['orders', 'carts']) t.same(cluster.partition(name).isr, [1, 3])
})

t.test('an unanswered proposal is recomputed and sent again', async (t) => {
  const { cluster, clock, proposals } = await openLeader(t)
  for (const id of [2, 3]) await cluster.beat(id, { wantFence: true })
  await cluster.create('orders', [1, 2, 3])
  cluster.way = 'silent'
  await cluster.beat(2)
  await clock.advance(1_000)
  t.equal(proposals().length, 1)
  await cluster.beat(3)
  cluster.way = 'fine'
  await clock.advance(4_000)
  t.equal(proposals().length, 2)
  t.same(cluster.partition('orders').isr, [1, 2, 3])
})
