import t from 'tap'
import { BalancedCluster, range } from './cluster.ts'

t.test('new partitions avoid a drained broker where they can', async (t) => {
  const cluster = new BalancedCluster(range(3), { balancer: false })
  cluster.drain(3)
  cluster.topic('narrow', 6, 2)
  cluster.run('createPartitions', { topics: [{ name: 'narrow', count: 12 }] })
  t.strictSame(
    range(3).map((id) => cluster.replicasOn(id)),
    [12, 12, 0],
  )
  cluster.topic('wide', 1, 3)
  t.equal(cluster.replicasOn(3), 1)
  cluster.stop(1)
  cluster.stop(2)
  cluster.topic('single', 1, 1)
  t.equal(cluster.partition('single').leader, 3)
})

t.test('a drain outlasts a restart, and ends with the registration', async (t) => {
  const cluster = new BalancedCluster(range(3), { balancer: false })
  t.match(cluster.drain(4), { code: 'BROKER_ID_NOT_REGISTERED' })
  cluster.drain(3)
  cluster.add(3, { hasLockedLogDirs: true })
  t.strictSame(cluster.status.drainedBrokers, [3])
  cluster.remove(3)
  cluster.add(3)
  t.strictSame(cluster.status.drainedBrokers, [])
})

t.test('exemptions need valid names, and have a limit', async (t) => {
  const cluster = new BalancedCluster([])
  const exempt = (names: string[]): unknown =>
    cluster.run('alterBalancer', { topics: names.map((name) => ({ name, exempt: true })) })
  t.match(exempt(['a', 'a*']), { code: 'INVALID_TOPIC_EXCEPTION' })
  t.equal(exempt(range(1_000).map(String)), undefined)
  t.match(exempt(['a']), { code: 'POLICY_VIOLATION' })
})

t.test("the config operations cannot change the balancer's rows", async (t) => {
  const cluster = new BalancedCluster([1])
  cluster.drain(1)
  const { end } = cluster
  for (const command of ['legacyAlterConfigs', 'incrementalAlterConfigs'])
    for (const configs of [
      [],
      [{ name: '1', configOperation: 0, value: 'x' }],
      [{ name: '1', configOperation: 1, value: null }],
    ]) {
      const entries =
        command === 'legacyAlterConfigs' ? configs.map(({ name, value }) => ({ name, value })) : configs
      cluster.run(command, { resources: [{ resourceType: 110, resourceName: 'drain', configs: entries }] })
    }
  t.equal(cluster.end, end)
})

t.test('a stop is checked against the replicas that serve', async (t) => {
  const cluster = new BalancedCluster(range(3), { balancer: false })
  cluster.create(
    'a',
    range(4).map(() => [1, 2, 3]),
    [{ name: 'min.insync.replicas', value: '2' }],
  )
  for (const [index, replicas] of [[2, 1], [1], [2, 3]].entries()) cluster.reassign('a', index + 1, replicas)
  const effects = (brokerId: number): string[] =>
    (
      cluster.run('describeBrokerStop', { brokerId }) as {
        partitions: { partitionId: number; effect: string }[]
      }
    ).partitions.map(({ partitionId, effect }) => `${partitionId} ${effect}`)
  t.strictSame(effects(1), ['1 underMinIsr', '2 offline'])
  cluster.upMs += 10_000
  for (const id of [1, 2]) cluster.beat(id)
  cluster.run('fenceSilentBrokers')
  t.strictSame(cluster.partition('a').isr, [1, 2, 3], 'the fenced broker is still in the ISR')
  t.strictSame(effects(2), ['0 underMinIsr', '1 underMinIsr', '3 offline'])
  t.strictSame(effects(3), [])
})
