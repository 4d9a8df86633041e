import t from 'tap'
import { planMoves } from '../../src/index.ts'
import { BalancedCluster, range, replaceAfterMs, spread } from './cluster.ts'

function tolerant(): BalancedCluster {
  const cluster = new BalancedCluster(range(6), { balancer: { replaceAfterMs, tolerance: 0.2 } })
  cluster.topic('old', 240, 3)
  cluster.settle()
  cluster.changes = cluster.copies = 0
  return cluster
}

const countsOf = (cluster: BalancedCluster, brokers: number): number[] =>
  range(brokers).map((id) => cluster.replicasOn(id))

t.test('with a tolerance, small topics, a restart and a failover move nothing', async (t) => {
  const cluster = tolerant()
  for (const index of range(100)) {
    cluster.topic(`new-${index}`, 1, 3)
    if (index > 10) cluster.run('deleteTopics', { topics: [{ name: `new-${index - 10}` }] })
    cluster.tick()
  }
  cluster.stop(1)
  cluster.failOver()
  cluster.tick()
  cluster.start(1)
  cluster.settle()
  t.equal(cluster.changes, 0)
  t.not(planMoves(cluster.image).moves.length, 0, 'planMoves stays exact')
})

t.test("an operator's move stays, and a larger difference is reduced to the tolerance", async (t) => {
  const cluster = tolerant()
  const { replicas } = cluster.partition('old')
  cluster.reassign(
    'old',
    0,
    replicas.with(
      0,
      range(6).find((id) => !replicas.includes(id))!,
    ),
  )
  cluster.settle()
  t.equal(cluster.changes, 0)
  cluster.create(
    'skewed',
    range(60).map(() => [1]),
  )
  cluster.settle()
  const counts = countsOf(cluster, 6)
  t.ok(spread(counts) > 1 && spread(counts) <= 0.2 * Math.max(...counts), counts.join())
})

t.test('a failover does not take a broker that was replaced long ago for a change', async (t) => {
  const cluster = tolerant()
  cluster.stop(6)
  cluster.tick(replaceAfterMs)
  cluster.settle()
  cluster.create('skewed', [[1], [1], [1], [1]])
  cluster.changes = 0
  cluster.failOver()
  cluster.settle()
  cluster.tick(replaceAfterMs)
  cluster.settle()
  t.equal(cluster.changes, 0)
})

t.test('a change of the brokers is evened exactly, also through a failover', async (t) => {
  const cluster = tolerant()
  cluster.add(7)
  // The rest is within the tolerance.
  for (let left = 100; left > 0 && cluster.replicasOn(7) < 95; left--) cluster.tick()
  cluster.failOver()
  cluster.settle()
  t.equal(spread(countsOf(cluster, 7)), 1)
})
