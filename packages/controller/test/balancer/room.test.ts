import t from 'tap'
import { ConfigResource, OfflineDirectory, planMoves } from '../../src/index.ts'
import { overdueMs } from '../../src/operations/balancer/driver/options.ts'
import { rooms } from '../../src/state/balancer-rows.ts'
import { BalancedCluster, range, replaceAfterMs, spread } from './cluster.ts'
import { DiskCluster } from './disks.ts'

const minimumOfTwo = [{ name: 'min.insync.replicas', value: '2' }]

/** Brokers from 1 with these disks. A partition has 10 bytes. */
function withDisks(capacities: readonly number[], rackOf: (id: number) => string | null = () => null) {
  const cluster = new DiskCluster([])
  for (const [index, capacity] of capacities.entries()) {
    cluster.add(index + 1, { rack: rackOf(index + 1) })
    cluster.capacities.set(index + 1, capacity)
  }
  return cluster
}

function lose(cluster: BalancedCluster, ...ids: readonly number[]): void {
  for (const id of ids) cluster.stop(id)
  cluster.tick()
  cluster.tick(replaceAfterMs)
  cluster.settle()
}

t.test(
  'a lost rack is repaired as far as there is room, and the cluster is even after its return',
  async (t) => {
    const cluster = withDisks(
      range(6).map(() => 169),
      (id) => `rack ${Math.ceil(id / 2)}`,
    )
    cluster.topic('a', 24, 3)
    cluster.settle()
    lose(cluster, 5, 6)
    t.strictSame(
      range(4).map((id) => cluster.usedOn(id)),
      [152, 152, 152, 152],
    )
    t.match(cluster.status, { state: 'stalled', message: /disk of broker [1-4]/ })
    for (const id of [5, 6]) cluster.start(id)
    cluster.settle()
    t.strictSame(
      range(6).map((id) => [cluster.replicasOn(id), cluster.preferredOn(id)]),
      range(6).map(() => [12, 4]),
    )
    t.match([cluster.status, cluster.moving.length], [{ state: 'idle' }, 0])
    t.strictSame(rooms.keys(cluster.image), [], 'every broker is a target again')
  },
)

t.test('paused repairs go to a broker that is added, and the others give it replicas', async (t) => {
  const cluster = withDisks([225, 225, 225, 225])
  cluster.topic('a', 24, 3)
  cluster.settle()
  lose(cluster, 4)
  t.equal(cluster.status.state, 'stalled')
  t.strictSame(planMoves(cluster.image, { lost: [4] }).moves, [], 'a broker without room is no target')
  cluster.add(5)
  cluster.settle()
  t.strictSame(
    range(5).map((id) => cluster.replicasOn(id)),
    [18, 18, 18, 0, 18],
  )
})

t.test('a copy that fits nowhere visits each broker once, also through failovers', async (t) => {
  const cluster = withDisks([100, 100, 8, 8, 8])
  cluster.create('a', [[1, 2]])
  lose(cluster, 2)
  for (let turn = 0; turn < 3; turn++) {
    cluster.failOver()
    cluster.tick(overdueMs)
    cluster.settle()
  }
  t.match(
    [cluster.copies, cluster.status],
    [3, { state: 'stalled', message: /broker \d, whose disk has less/ }],
  )
  cluster.capacities.set(3, 100)
  cluster.settle()
  t.strictSame(cluster.partition('a').replicas, [1, 3])
})

t.test('a broker on which a copy did not fit still takes the repairs that fit', async (t) => {
  const cluster = withDisks([100, 100, 8, 8])
  cluster.create('large', [[1, 2]])
  lose(cluster, 2)
  const [large] = cluster.moving
  cluster.add(5)
  cluster.sizeOf = ({ topicId }) => (topicId === large!.topicId ? 10 : 1)
  cluster.create('small', [[1, 5]])
  cluster.drain(5)
  cluster.settle()
  t.strictSame(new Set(cluster.partition('small').replicas), new Set([1, 3]))
})

t.test('a small broker is filled as far as it has room, and again after a resume', async (t) => {
  const cluster = withDisks([1_000, 1_000])
  cluster.topic('a', 12, 1)
  cluster.add(3)
  cluster.capacities.set(3, 28)
  cluster.settle()
  cluster.tick(overdueMs)
  cluster.settle()
  t.match(
    [cluster.replicasOn(3), cluster.moving.length, cluster.status],
    [2, 0, { state: 'idle', message: 'broker 3 is not filled' }],
  )
  const { copies } = cluster
  cluster.run('alterBalancer', { paused: false })
  cluster.settle()
  t.equal(cluster.copies, copies + 2)
})

t.test('a broker without room gets the copies that the minimum ISR needs, and no more', async (t) => {
  const cluster = withDisks([100, 100, 100, 11, 11, 11])
  for (const id of [4, 5, 6]) cluster.create(`ballast-${id}`, [[id]])
  cluster.create('a', [[1, 2, 3]], minimumOfTwo)
  lose(cluster, 2)
  t.equal(cluster.copies, 0)
  lose(cluster, 3)
  t.match([cluster.copies, cluster.partition('a').isr.length, cluster.status.state], [1, 2, 'stalled'])
})

t.test('a repair that lacks room begins when the minimum ISR is raised', async (t) => {
  const cluster = withDisks([100, 100, 11])
  cluster.create('ballast', [[3]])
  cluster.create('a', [[1, 2]])
  lose(cluster, 2)
  t.equal(cluster.copies, 0)
  const resources = [{ resourceType: ConfigResource.topic, resourceName: 'a', configs: minimumOfTwo }]
  cluster.run('legacyAlterConfigs', { resources })
  cluster.tick(5_000)
  cluster.settle()
  t.strictSame(cluster.partition('a').isr, [1, 3])
})

t.test('paused copies do not hold up one that the minimum ISR needs', async (t) => {
  const cluster = withDisks([100, 100, 5])
  cluster.create('a', [
    [1, 2],
    [1, 2],
  ])
  cluster.create('b', [[1, 2]], minimumOfTwo)
  cluster.run('alterBalancer', { topics: [{ name: 'b', exempt: true }] })
  lose(cluster, 2)
  t.equal(cluster.moving.length, 2)
  cluster.run('alterBalancer', { topics: [{ name: 'b', exempt: false }] })
  cluster.settle()
  t.strictSame(cluster.partition('b').isr, [1, 3])
})

t.test('a paused copy that has joined the ISR since its report is kept', async (t) => {
  const cluster = withDisks([100, 100, 5])
  cluster.create('a', [[1, 2]])
  lose(cluster, 2)
  cluster.running.delete(3)
  cluster.start(2)
  cluster.sync('a', 0, [1, 2, 3])
  cluster.tick()
  t.ok(cluster.partition('a').isr.includes(3))
})

t.test('full brokers give replicas to new ones', async (t) => {
  const cluster = new BalancedCluster(range(3))
  cluster.topic('a', 12, 3)
  for (const partition of cluster.image.partitions)
    for (const id of partition.replicas.slice(1)) cluster.assign(id, partition, OfflineDirectory.diskFull)
  for (const id of [4, 5, 6]) cluster.add(id)
  cluster.settle()
  t.equal(spread(range(6).map((id) => cluster.replicasOn(id))), 0)
})
