// `BALANCER_SEEDS=1000` runs more seeds.
import assert from 'node:assert/strict'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { planMoves } from '../../src/index.ts'
import { BalancedCluster, range, replaceAfterMs, spread } from './cluster.ts'
import { DiskCluster } from './disks.ts'

const seeds = range(Number(process.env['BALANCER_SEEDS'] ?? 25))

function drawCluster(random: SeededRandom, racks: readonly (string | null)[]) {
  const limit = random.pick([1, 2, 5])
  const balancer = { replaceAfterMs, maxCopiesPerBroker: limit, throttleBytesPerSecond: 1_000 }
  const cluster = new BalancedCluster([], { balancer })
  cluster.maxReceived = limit
  const factors = random.pick([[1], [2], [3], [3], [1, 2, 3, 4]])
  let lastId = 0
  const addBroker = (): number => {
    cluster.add(++lastId, { rack: random.pick(racks) })
    return lastId
  }
  const addTopic = (): void =>
    cluster.topic(`topic-${cluster.end}`, 1 + random.upTo(20), random.pick(factors))
  for (let left = 5 + random.upTo(6); left > 0; left--) addBroker()
  for (let left = 1 + random.upTo(8); left > 0; left--) addTopic()
  return { cluster, factors, addBroker, addTopic }
}

function runHistory(seed: number): void {
  const random = seededRandom(seed)
  const racks = random.pick([
    [null],
    [null],
    ['a', 'b'],
    ['a', 'a', 'a', 'b', 'c'],
    ['a', 'a', 'b', 'c', 'd'],
  ])
  const { cluster, factors, addBroker, addTopic } = drawCluster(random, racks)
  const registered = (): number[] => Array.from(cluster.image.brokers, ({ brokerId }) => brokerId)
  const any = (): number => random.pick(registered())
  const usable = (): number[] => registered().filter((id) => !cluster.status.drainedBrokers.includes(id))
  const isSpare = (id: number): boolean =>
    [...cluster.image.partitions].every(
      ({ replicas, isr }) =>
        !replicas.includes(id) || isr.some((other) => other !== id && cluster.running.has(other)),
    )
  const events: ((id: number) => unknown)[] = [
    addBroker,
    addTopic,
    (id) => cluster.stop(id),
    (id) => cluster.running.delete(id),
    (id) => cluster.start(id),
    (id) => cluster.drain(id),
    (id) => cluster.drain(id, false),
    (id) => registered().length > 4 && isSpare(id) && cluster.remove(id),
    () => cluster.failOver(),
    () => cluster.tick(replaceAfterMs),
    () => cluster.run('alterBalancer', { paused: random.chance(0.3) }),
    () =>
      cluster.image.topics.size > 1 &&
      cluster.run('deleteTopics', { topics: [{ name: random.pick([...cluster.image.topics]).name }] }),
    () => {
      for (const { topicId, partitionId } of cluster.moving.slice(0, 2))
        cluster.reassign(cluster.image.topics.get(topicId)!.name, partitionId, null)
    },
  ]
  cluster.catchesUp = () => random.chance(0.4)
  for (let left = 25; left > 0; left--) {
    random.pick(events)(any())
    for (let ticks = random.upTo(4); ticks > 0; ticks--) cluster.tick()
  }
  cluster.catchesUp = () => true
  cluster.run('alterBalancer', { paused: false })
  for (const id of registered()) cluster.start(id)
  while (usable().length < 4) addBroker()
  cluster.settle()

  assert.deepEqual(planMoves(cluster.image), { moves: [], warnings: [] })
  assert.deepEqual([cluster.status.state, cluster.status.moving, cluster.moving], ['idle', 0, []])
  assert.deepEqual(
    [...cluster.image.configs].filter(({ name }) => name.includes('throttled')),
    [],
  )
  const ids = usable()
  const rackOf = (id: number): string | null => cluster.image.brokers.get(id)!.rack
  for (const { replicas, isr } of cluster.image.partitions) {
    assert.ok(
      factors.includes(isr.length) && replicas.every((id) => ids.includes(id)),
      'every partition is whole',
    )
    assert.equal(new Set(replicas.map(rackOf)).size, Math.min(replicas.length, new Set(ids.map(rackOf)).size))
  }
  for (const rack of Map.groupBy(ids, rackOf).values())
    assert.ok(spread(rack.map((id) => cluster.replicasOn(id))) <= 1, 'replicas are even')
  if (racks.length === 1 && factors.length === 1)
    assert.ok(spread(ids.map((id) => cluster.preferredOn(id))) <= 1, 'leaders are even')
}

/** Disks of unequal sizes, on machines that fail, return, or are replaced under new ids and never unregistered. */
function runOnDisks(seed: number): void {
  const random = seededRandom(seed)
  const racks = random.pick([[null], ['a', 'b', 'c']])
  const tolerance = random.pick([0, 0.2])
  const cluster = new DiskCluster([], {
    balancer: { replaceAfterMs, maxCopiesPerBroker: random.pick([1, 2, 5]), tolerance },
  })
  const sizes = range(7).map(() => random.pick([0, 5, 10, 10, 40]))
  cluster.sizeOf = ({ partitionId }) => sizes[partitionId % sizes.length]!
  cluster.bytesPerTick = () => random.pick([0, 3, 20])
  const machines = range(3 + random.upTo(4))
  for (const id of machines) cluster.add(id, { rack: racks[id % racks.length] })
  const configs = [{ name: 'min.insync.replicas', value: random.pick(['1', '2']) }]
  const topics = ['a', 'b'].map((name) => ({
    name,
    numPartitions: 2 + random.upTo(10),
    replicationFactor: 3,
    configs,
  }))
  cluster.run('createTopics', { topics })
  const typical = Math.max(50, ...machines.map((id) => cluster.usedOn(id)))
  const drawDisk = (id: number): unknown =>
    cluster.capacities.set(id, Math.ceil(typical * random.pick([0.3, 1.05, 1.25, 1.4, 3])))
  for (const id of machines) drawDisk(id)
  let lastId = machines.length
  const add = (rack: string | null): void => {
    cluster.add(++lastId, { rack })
    machines.push(lastId)
    drawDisk(lastId)
  }
  const isSpare = (id: number): boolean =>
    cluster.image.partitions.rows
      .on(id)
      .partitions.every(({ isr }) => isr.some((other) => other !== id && cluster.running.has(other)))
  const replace = (id: number): void => {
    cluster.stop(id)
    machines.splice(machines.indexOf(id), 1)
    add(cluster.image.brokers.get(id)!.rack)
  }
  const events: ((id: number) => unknown)[] = [
    () => add(random.pick(racks)),
    (id) => isSpare(id) && replace(id),
    (id) => isSpare(id) && cluster.stop(id),
    (id) => cluster.start(id),
    (id) => cluster.drain(id, random.chance(0.5)),
    drawDisk,
    () => cluster.failOver(),
    () => cluster.tick(replaceAfterMs),
  ]
  const rest = (): void => {
    for (let turn = 0; turn < 3; turn++) {
      cluster.tick(replaceAfterMs)
      cluster.settle()
    }
  }
  for (let left = 15; left > 0; left--) {
    random.pick(events)(random.pick(machines))
    if (random.chance(0.3)) cluster.settle()
    else for (let ticks = random.upTo(6); ticks > 0; ticks--) cluster.tick()
  }
  cluster.bytesPerTick = () => 7
  for (const id of machines) cluster.start(id)
  cluster.drops.clear()
  rest()
  // A broker that has completed or given away other replicas meanwhile may be tried again.
  assert.ok(
    Math.max(0, ...cluster.drops.values()) <= 3,
    `copies are dropped again and again: ${[...cluster.drops.values()].join()}`,
  )
  const { changes } = cluster
  cluster.failOver()
  rest()
  assert.equal(cluster.changes, changes, 'it stays at rest after a failover')
  if (cluster.moving.length > 0) assert.match(cluster.status.message ?? '', /disk|silent/)

  for (const id of machines) {
    cluster.capacities.set(id, 1_000_000)
    cluster.drain(id, false)
  }
  // Several replacements at once are an outage, until the operator says otherwise.
  rest()
  if (cluster.status.message?.includes('silent') === true)
    for (const id of range(lastId))
      if (!machines.includes(id) && cluster.replicasOn(id) > 0) cluster.remove(id)
  rest()
  assert.deepEqual([cluster.status.state, cluster.status.message, cluster.moving], ['idle', null, []])
  for (const { isr } of cluster.image.partitions) assert.equal(isr.length, 3, 'every partition is whole')
  const lost = range(lastId).filter((id) => !machines.includes(id))
  if (tolerance === 0) assert.deepEqual(planMoves(cluster.image, { lost }), { moves: [], warnings: [] })
}

function countCopies(seed: number): void {
  const random = seededRandom(seed)
  const { cluster, addBroker } = drawCluster(random, [null])
  cluster.settle()
  const expectAbout = (least: number): void => {
    cluster.copies = 0
    cluster.catchesUp = () => random.chance(0.3)
    for (let ticks = random.upTo(30); ticks > 0; ticks--) cluster.tick()
    cluster.catchesUp = () => true
    cluster.settle()
    assert.ok(
      cluster.copies >= least && cluster.copies <= 1.2 * least + 2,
      `${cluster.copies} copies, where ${least} are the least`,
    )
  }
  const brokers = addBroker()
  expectAbout(Math.floor([...cluster.image.partitions].flatMap(({ replicas }) => replicas).length / brokers))
  const drained = random.pick(range(brokers))
  cluster.drain(drained)
  expectAbout(cluster.replicasOn(drained))
}

function failuresOf(run: (seed: number) => void): string[] {
  return seeds.flatMap((seed) => {
    try {
      run(seed)
      return []
    } catch (error) {
      return [`seed ${seed}: ${(error as Error).message}`]
    }
  })
}

t.setTimeout(60_000 + 1_000 * seeds.length)

t.test('every history comes to rest, whole and even, and a second plan is empty', async (t) => {
  t.strictSame(failuresOf(runHistory), [])
})

t.test('every history on limited disks comes to rest, and ends whole once there is room', async (t) => {
  t.strictSame(failuresOf(runOnDisks), [])
})

t.test('adding or draining a broker takes at most 1.2 times the least copies, plus two', async (t) => {
  t.strictSame(failuresOf(countCopies), [])
})
