import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { Row } from '@quorate/store'
import t from 'tap'
import { ConfigOperation, ConfigResource, type Controller, toKRaft } from '../../src/index.ts'
import { balancerCopies } from '../../src/state/balancer-copies.ts'
import { ownMoves } from '../../src/state/balancer-rows.ts'
import { BalancedCluster, range } from './cluster.ts'

const balancer = { throttleBytesPerSecond: 500 }

function throttles({ image }: BalancedCluster): string[] {
  return [...image.configs]
    .filter(({ resourceType }) => resourceType <= ConfigResource.broker)
    .map(({ resourceName, name, value }) => `${resourceName} ${name.split('.')[0]} ${value}`)
}

function set(cluster: BalancedCluster, resource: string | number, side: string, value: string): void {
  const isTopic = typeof resource === 'string'
  const name = `${side}.replication.throttled.${isTopic ? 'replicas' : 'rate'}`
  const resourceType = isTopic ? ConfigResource.topic : ConfigResource.broker
  const configs = [{ name, configOperation: ConfigOperation.set, value }]
  cluster.run('incrementalAlterConfigs', {
    resources: [{ resourceType, resourceName: String(resource), configs }],
  })
}

function fixtureRows(version: number): Row<Controller['configs']['fields']>[] {
  return JSON.parse(
    readFileSync(new URL(`../fixtures/balancer-rows-${version}.json`, import.meta.url), 'utf8'),
  )
}

function load(cluster: BalancedCluster, version: number) {
  const records = fixtureRows(version).map((row) => ({ type: 'configs', set: row }) as const)
  cluster.state = cluster.engine.fold(cluster.state, cluster.engine.encodeRecords(records), { now: 0 })
  return records
}

function ratesOfMoves({ image }: BalancedCluster): (number | undefined)[] {
  return ownMoves.values(image).map(({ bytesPerSecond }) => bytesPerSecond)
}

function draining(cluster = new BalancedCluster(range(3), { balancer })): BalancedCluster {
  cluster.create('a', [[1, 2]])
  cluster.drain(2)
  return cluster
}

/** A running move of format 1, whose throttle is only in configs. The balancer has no throttle of its own. */
function throttledByConfigs(brokers = 3): BalancedCluster {
  const cluster = new BalancedCluster(range(brokers))
  cluster.create('a', [[1, 2]])
  cluster.catchesUp = () => false
  cluster.reassign('a', 0, [1, 3])
  load(cluster, 1)
  cluster.run('alterBalancer', { paused: false })
  cluster.tick()
  assert.equal(throttles(cluster).length, 5)
  return cluster
}

t.test('the balancer removes only its own stored throttles, also after a failover', async (t) => {
  const cluster = throttledByConfigs()
  set(cluster, 'a', 'leader', '0:1,0:2,1:1')
  set(cluster, 1, 'leader', '9')
  set(cluster, 2, 'leader', '500')
  cluster.failOver()
  cluster.catchesUp = () => true
  cluster.settle()
  t.strictSame(throttles(cluster), ['a leader 1:1', '1 leader 9', '2 leader 500'])
})

t.test(
  'a move sets no configs, also while a stopped broker has a registration of release 0.11',
  async (t) => {
    const cluster = new BalancedCluster(range(3), { balancer })
    const features = cluster.image.brokers.get(1)!.features.filter(({ name }) => name !== balancerCopies.name)
    cluster.register(4, { features })
    cluster.catchesUp = () => false
    draining(cluster).tick()
    t.strictSame([throttles(cluster), ratesOfMoves(cluster)], [[], [500]])
  },
)

t.test('a move of format 1 gets its rate, and loses its configs', async (t) => {
  const cluster = new BalancedCluster(range(3), { balancer })
  cluster.create('a', [[1, 2]])
  cluster.catchesUp = () => false
  cluster.reassign('a', 0, [1, 3])
  load(cluster, 1)
  cluster.tick()
  t.strictSame([throttles(cluster), ratesOfMoves(cluster)], [[], [500]])
})

t.test('the rows of format 2 are written as they were recorded', async (t) => {
  const cluster = new BalancedCluster(range(3), { balancer: { ...balancer, tolerance: 0.2 } })
  const { brokerEpoch } = cluster.image.brokers.get(1)!
  const room = { usableBytes: 100, spareBytes: 0 }
  cluster.run('reportBalancerCopies', { brokerId: 1, brokerEpoch, room, copies: [] })
  cluster.tick()
  const rows = [...cluster.image.configs].filter(({ resourceName }) => resourceName === 'evened')
  cluster.create('a', [[1, 2]])
  cluster.drain(2)
  cluster.tick()
  rows.push(...cluster.image.configs)
  t.same(rows, fixtureRows(2))
})

t.test('a deleted topic leaves no throttle', async (t) => {
  const cluster = throttledByConfigs()
  cluster.run('deleteTopics', { topics: [{ name: 'a' }] })
  cluster.tick()
  t.strictSame([throttles(cluster), cluster.status.moving], [[], 0])
})

t.test('a throttle that the brokers do not obey is not set, and the status says so', async (t) => {
  const cluster = draining(new BalancedCluster(range(3), { balancer }, false))
  cluster.tick()
  t.strictSame(throttles(cluster), [])
  t.match(cluster.status, { state: 'moving', message: 'throttleBytesPerSecond has no effect' })
})

t.test(
  'a controller without the balancer reads the rows of format 1, and removes their throttles',
  async (t) => {
    const cluster = new BalancedCluster(range(3), { balancer: false })
    cluster.create('a', [[1, 3]])
    const records = load(cluster, 1)
    t.match(cluster.status, {
      state: 'off',
      paused: true,
      moving: 1,
      drainedBrokers: [2],
      exemptTopics: ['b'],
    })
    t.equal(
      records.filter((record) => toKRaft(record)).length,
      throttles(cluster).length,
      'Kafka gets only the throttles',
    )
    cluster.run('balanceLeaders')
    t.strictSame([throttles(cluster), cluster.status.moving], [[], 0])
  },
)

t.test('a move that gets another target leaves no throttle', async (t) => {
  const cluster = throttledByConfigs(4)
  cluster.remove(cluster.partition('a').addingReplicas[0]!)
  cluster.settle()
  cluster.catchesUp = () => true
  cluster.settle()
  t.strictSame([cluster.replicasOn(2), throttles(cluster)], [0, []])
})

t.test("a controller with another rate replaces its predecessor's for the next move", async (t) => {
  const before = draining()
  before.catchesUp = () => false
  before.tick()
  const cluster = new BalancedCluster(range(3), { balancer: { throttleBytesPerSecond: 900 } })
  cluster.state = before.state
  cluster.failOver()
  cluster.catchesUp = () => false
  cluster.create('b', [[1, 2]])
  cluster.settle()
  t.strictSame(new Set(ratesOfMoves(cluster)), new Set([900]))
})
