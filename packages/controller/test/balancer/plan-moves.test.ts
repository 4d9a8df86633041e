import t from 'tap'
import { OfflineDirectory, planMoves } from '../../src/index.ts'
import { BalancedCluster, range, spread } from './cluster.ts'

const times = (count: number, replicas: number[]): number[][] => range(count).map(() => replicas)

t.test('lost and drained replicas are replaced first, the smallest ISR first', async (t) => {
  const cluster = new BalancedCluster(range(5))
  cluster.create('a', [
    [1, 2, 3],
    [1, 2, 4],
  ])
  cluster.sync('a', 1, [1])
  cluster.drain(3)
  t.match(planMoves(cluster.image, { lost: [4] }).moves, [
    { topic: 'a', partitionId: 1, reason: 'lost' },
    { topic: 'a', partitionId: 0, reason: 'drained' },
  ])
  t.throws(() => planMoves(cluster.image, { lost: ['4' as never] }), TypeError)
})

t.test('a replica that cannot be replaced stays, and a warning names the cause', async (t) => {
  const cluster = new BalancedCluster(range(4))
  const { features } = cluster.image.brokers.get(1)!
  cluster.add(5, { features: features.filter(({ name }) => !name.startsWith('quorate.')) })
  const topics = { leaderless: [4], exempt: [1, 4], moving: [1, 4], wide: [2, 1, 3, 4], bare: [5, 4] }
  for (const [name, replicas] of Object.entries(topics)) cluster.create(name, [replicas])
  cluster.run('alterBalancer', { topics: [{ name: 'exempt', exempt: true }] })
  cluster.reassign('moving', 0, [3, 4])
  cluster.remove(4)
  const { moves, warnings } = planMoves(cluster.image)
  t.strictSame(moves, [])
  t.match(warnings.toSorted(), [
    /bare-0 .* neither isCaughtUp/,
    /exempt-0 .* exempt topic/,
    /leaderless-0 .* no leader/,
    /moving-0 .* by an operator/,
    /wide-0 on broker 4 .* no other broker/,
  ])
})

t.test('a fenced, drained or full broker is no target', async (t) => {
  const cluster = new BalancedCluster(range(6))
  cluster.create('a', times(6, [1, 2]))
  cluster.create('b', [[1, 5]])
  cluster.assign(5, cluster.partition('b'), OfflineDirectory.diskFull)
  cluster.stop(3)
  cluster.drain(4)
  cluster.drain(2)
  const { moves, warnings } = planMoves(cluster.image)
  t.strictSame(
    moves.map(({ replicas }) => replicas),
    times(6, [1, 6]),
  )
  t.match(warnings, [/only replacements while broker 3 is fenced/])
})

t.test('a cluster without any target has an empty plan', async (t) => {
  const cluster = new BalancedCluster([1])
  cluster.topic('a', 1, 1)
  cluster.drain(1)
  t.match(planMoves(cluster.image), { moves: { length: 0 }, warnings: [/no other broker/] })
})

t.test('partitions are spread over racks once every broker has one', async (t) => {
  const cluster = new BalancedCluster([])
  for (const [index, rack] of ['a', 'a', 'b', null].entries()) cluster.add(index + 1, { rack })
  cluster.create('a', [[1, 2]])
  t.strictSame(planMoves(cluster.image).moves, [])
  cluster.remove(4)
  t.match(planMoves(cluster.image).moves, [{ replicas: [1, 3], reason: 'racks' }])
})

t.test('a new broker gets its share of each topic', async (t) => {
  const cluster = new BalancedCluster(range(3))
  for (const name of ['a', 'b', 'c']) cluster.topic(name, 12, 2)
  cluster.add(4)
  const copies = planMoves(cluster.image).moves.filter(({ reason }) => reason === 'replicas')
  t.strictSame(
    Array.from(Map.groupBy(copies, ({ topic }) => topic).values(), ({ length }) => length),
    [6, 6, 6],
  )
})

t.test("the copies of a growing cluster spread each topic's leaders", async (t) => {
  const cluster = new BalancedCluster(range(6))
  for (const index of range(40)) cluster.topic(`topic-${index}`, 18, 3)
  for (const id of [7, 8, 9]) cluster.add(id)
  const targets = new Map(
    planMoves(cluster.image).moves.map((move) => [`${move.topic} ${move.partitionId}`, move]),
  )
  const leadersOf = (name: string): number[] =>
    range(18).map((at) => (targets.get(`${name} ${at - 1}`) ?? cluster.partition(name, at - 1)).replicas[0]!)
  const spreads = Array.from(cluster.image.topics, ({ name }) =>
    spread(range(9).map((id) => leadersOf(name).filter((leader) => leader === id).length)),
  )
  t.ok(Math.max(...spreads) <= 2, spreads.join())
})

t.test(
  'leaders are evened and elected without a copy, also between brokers that share no partition',
  async (t) => {
    const cluster = new BalancedCluster(range(4))
    cluster.create('a', [
      [1, 2],
      [1, 4],
      [2, 3],
      [4, 3],
    ])
    cluster.settle()
    t.equal(cluster.copies, 0)
    t.equal(spread(range(4).map((id) => cluster.image.partitions.rows.leaderships(id))), 0)
  },
)

t.test('the command plans in steps, writes nothing, and stops at 10,000 moves', async (t) => {
  const cluster = new BalancedCluster([1], { balancer: false })
  for (const name of ['a', 'b']) cluster.topic(name, 5_100, 1)
  cluster.add(2)
  cluster.drain(1)
  const { end } = cluster
  t.ok(cluster.turn('planReassignments').again)
  const plan = planMoves(cluster.image)
  t.ok(JSON.stringify(cluster.run('planReassignments')) === JSON.stringify(plan))
  t.match([plan.moves.length, plan.warnings, cluster.end], [10_000, [/limit of moves/], end])
})
