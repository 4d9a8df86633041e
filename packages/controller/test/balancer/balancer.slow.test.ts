import t from 'tap'
import { defineController, OfflineDirectory } from '../../src/index.ts'
import { overdueMs } from '../../src/operations/balancer/driver/options.ts'
import { BalancedCluster, range, replaceAfterMs } from './cluster.ts'

function evenCluster(brokers: number, replicationFactor = 3): BalancedCluster {
  const cluster = new BalancedCluster(range(brokers))
  cluster.topic('a', 4 * brokers, replicationFactor)
  cluster.settle()
  cluster.changes = 0
  return cluster
}

t.test('the balancer is off by default, and refuses invalid settings', async (t) => {
  t.equal(defineController().runBalancer.every, undefined)
  t.type(defineController({ balancer: true }).runBalancer.every, 'number')
  for (const balancer of [
    { replaceAfterMs: 300 },
    { maxCopiesPerBroker: 0 },
    { tolerance: 20 },
    { delayMs: 1 },
    'yes',
  ])
    t.throws(() => defineController({ balancer: balancer as never }), {
      name: 'TypeError',
      message: /balancer/,
    })
})

t.test('a rolling restart with failovers moves nothing, and an idle balancer writes nothing', async (t) => {
  const cluster = evenCluster(5)
  for (const id of range(5)) {
    cluster.stop(id)
    cluster.tick(replaceAfterMs / 2)
    t.match(cluster.status, { state: 'idle', message: `waiting for broker ${id}` })
    cluster.failOver()
    cluster.tick(10_000)
    cluster.register(id)
    cluster.tick(10_000)
    cluster.start(id)
    cluster.settle()
  }
  t.equal(cluster.changes, 0)
  const { end } = cluster
  cluster.tick(overdueMs)
  t.equal(cluster.end, end)
})

t.test('a silent broker is replaced after the delay, which failovers do not restart', async (t) => {
  const cluster = evenCluster(5)
  cluster.running.delete(5)
  for (let turn = 0; turn < 3; turn++) {
    t.equal(cluster.changes, 0)
    cluster.failOver()
    cluster.tick(replaceAfterMs / 3)
  }
  t.equal(cluster.status.state, 'moving')
  cluster.settle()
  t.strictSame(
    range(5).map((id) => cluster.replicasOn(id)),
    [15, 15, 15, 15, 0],
  )
})

t.test('while over a third are silent, only unregistered brokers are replaced', async (t) => {
  const cluster = evenCluster(9, 5)
  for (const id of range(4)) cluster.stop(id)
  cluster.tick(replaceAfterMs)
  t.equal(cluster.changes, 0)
  t.match(cluster.status, { state: 'stalled', message: '4 of 9 brokers are silent' })
  cluster.remove(1)
  cluster.settle()
  t.strictSame(
    range(4).map((id) => cluster.replicasOn(id)),
    [0, 20, 20, 20],
  )
})

t.test('machines that are replaced under new ids do not add up to an outage', async (t) => {
  const cluster = evenCluster(3)
  for (const id of range(5)) {
    cluster.stop(id)
    cluster.add(id + 3)
    cluster.tick(replaceAfterMs)
    cluster.settle()
    t.match([cluster.replicasOn(id), cluster.replicasOn(id + 3), cluster.status.state], [0, 12, 'idle'])
  }
  for (const id of [6, 7]) cluster.stop(id)
  cluster.tick(replaceAfterMs)
  t.match(cluster.status.message, /^2 of 3 brokers are silent.* broker 6, 7$/)
})

t.test('brokers that return from an outage one by one get the delay again', async (t) => {
  const cluster = evenCluster(6, 4)
  for (const id of range(3)) cluster.stop(id)
  cluster.tick(replaceAfterMs)
  cluster.tick(2 * overdueMs)
  for (const id of range(2)) {
    cluster.start(id)
    cluster.settle()
    cluster.tick(replaceAfterMs / 4)
    t.match([cluster.changes, cluster.status], [0, { state: 'idle', message: 'waiting for broker' }])
  }
  cluster.tick(replaceAfterMs / 2)
  cluster.settle()
  t.equal(cluster.replicasOn(3), 0)
})

t.test('a failover neither ends nor restarts the delay after an outage', async (t) => {
  const cluster = evenCluster(6, 4)
  for (const id of range(3)) cluster.stop(id)
  cluster.tick(2 * replaceAfterMs)
  cluster.start(1)
  cluster.tick()
  cluster.tick(replaceAfterMs / 3)
  cluster.failOver()
  cluster.tick(replaceAfterMs / 3)
  t.equal(cluster.changes, 0)
  cluster.tick(replaceAfterMs / 2)
  cluster.settle()
  t.equal(cluster.replicasOn(3), 0)
})

t.test('a pause and an exemption outlast a failover', async (t) => {
  const cluster = evenCluster(4)
  cluster.run('alterBalancer', { paused: true, topics: [{ name: 'b', exempt: true }] })
  cluster.create('b', [[4]])
  cluster.drain(4)
  cluster.failOver()
  cluster.settle()
  t.match([cluster.changes, cluster.status], [0, { state: 'paused', exemptTopics: ['b'] }])
  cluster.run('alterBalancer', { paused: false })
  cluster.settle()
  t.match([cluster.replicasOn(4), cluster.status], [1, { state: 'stalled', message: /b-0 .* exempt/ }])
  cluster.run('alterBalancer', { topics: [{ name: 'b', exempt: false }] })
  cluster.settle()
  t.strictSame([cluster.replicasOn(4), cluster.status.state], [0, 'idle'])
})

const faults: Record<string, (cluster: BalancedCluster) => unknown> = {
  unregistered: (cluster) => cluster.remove(3),
  drained: (cluster) => cluster.drain(3),
  full: (cluster) => cluster.assign(3, cluster.partition('a'), OfflineDirectory.diskFull),
}
for (const [name, fault] of Object.entries(faults))
  t.test(`a replacement gets another target if its broker is ${name}`, async (t) => {
    const cluster = new BalancedCluster(range(4))
    cluster.create('a', [[1, 2]])
    cluster.drain(2)
    cluster.tick()
    t.strictSame(cluster.partition('a').addingReplicas, [3])
    cluster.catchesUp = (id) => id !== 3
    fault(cluster)
    cluster.settle()
    t.strictSame(cluster.partition('a').replicas, [1, 4])
  })

t.test('a move that an operator has taken over is left alone', async (t) => {
  const cluster = new BalancedCluster(range(4))
  cluster.create('a', [[1, 2]])
  cluster.catchesUp = () => false
  cluster.drain(2)
  cluster.tick()
  cluster.reassign('a', 0, [1, 4])
  cluster.drain(4)
  cluster.settle()
  t.strictSame(cluster.partition('a').addingReplicas, [4])
  t.match(cluster.status, { state: 'stalled', message: 'by an operator' })
})

t.test('copies that never end are reported, and block no move to another broker', async (t) => {
  const cluster = evenCluster(1, 1)
  cluster.topic('b', 20, 1)
  cluster.catchesUp = (id) => id !== 2
  cluster.add(2)
  cluster.settle()
  cluster.add(3)
  cluster.settle()
  t.equal(cluster.moving.length, 2, 'broker 1 sends two copies at once')
  cluster.tick(overdueMs)
  cluster.settle()
  t.strictSame([cluster.replicasOn(2), cluster.replicasOn(3)], [2, 8])
  t.match(cluster.status, { state: 'stalled', message: 'why broker 2 does not catch up with broker 1' })
  cluster.catchesUp = () => true
  cluster.settle()
  t.strictSame([cluster.replicasOn(2), cluster.status.state], [8, 'idle'])
})

t.test('replacements avoid a broker whose copies are overdue', async (t) => {
  const cluster = evenCluster(1, 1)
  cluster.topic('b', 20, 1)
  cluster.catchesUp = (id) => id !== 2
  cluster.add(2)
  cluster.add(3)
  cluster.drain(1)
  for (let turn = 0; turn < 3; turn++) {
    cluster.settle()
    cluster.tick(overdueMs)
  }
  cluster.settle()
  t.equal(cluster.replicasOn(3), 22)
})

t.test('a broker whose followers lag receives nothing, and a drain goes around it', async (t) => {
  const cluster = evenCluster(5, 2)
  cluster.stop(1)
  cluster.catchesUp = (id) => id !== 1
  cluster.maxReceived = 2
  cluster.start(1)
  cluster.drain(5)
  cluster.settle()
  cluster.tick(30_000)
  cluster.settle()
  t.equal(cluster.replicasOn(5), 0)
  cluster.tick(overdueMs)
  t.match(cluster.status, { state: 'stalled', message: 'broker 1 receives no copies' })
  cluster.catchesUp = () => true
  cluster.settle()
  t.strictSame([cluster.replicasOn(1), cluster.status.state], [10, 'idle'])
})

t.test('an empty broker with a full disk is reported, and is not tried again and again', async (t) => {
  const cluster = evenCluster(3)
  cluster.catchesUp = () => false
  cluster.add(4)
  for (let turn = 0; turn < 10; turn++) {
    cluster.tick()
    for (const partition of cluster.moving) cluster.assign(4, partition, OfflineDirectory.diskFull)
  }
  t.match(
    [cluster.copies, cluster.status],
    [2, { state: 'stalled', message: 'broker 4, whose disk is full' }],
  )
})

t.test('a broker that suspends its new replicas gets no more than the limit', async (t) => {
  const cluster = evenCluster(3)
  cluster.catchesUp = () => false
  cluster.add(4)
  for (let turn = 0; turn < 10; turn++) {
    cluster.tick()
    for (const partition of cluster.moving) cluster.assign(4, partition, OfflineDirectory.suspended)
  }
  t.match(
    [cluster.copies, cluster.status],
    [2, { state: 'stalled', message: 'broker 4, which has suspended' }],
  )
})
