// Virtual time.
import t from 'tap'
import {
  changeConfigs,
  configChangesOutput,
  configChangesTable,
  configKindOf,
  configsOutput,
  configsTable,
  describeConfigs,
} from '../../src/admin/configs.ts'
import { configPairs } from '../../src/cli/config-pairs.ts'
import { openCluster } from './cluster.ts'

t.test('the result of a change hides a password', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const set = new Map([
    ['ssl.key.password', 'hunter'],
    ['log.segment.bytes', '2000000'],
  ])
  const [changed] = await changeConfigs(cluster, [{ kind: 'cluster', name: '', set, unset: [] }])
  t.same(changed?.set, { 'ssl.key.password': '(hidden)', 'log.segment.bytes': '2000000' })
})

t.test('configs are set, shown with their source, and unset', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'orders' }] })
  const topic = { kind: 'topic', name: 'orders' } as const
  const set = new Map([['retention.ms', '5']])
  const changed = await changeConfigs(cluster, [
    { ...topic, set, unset: [] },
    { kind: 'cluster', name: '', set: new Map([['log.segment.bytes', '2000000']]), unset: [] },
  ])
  configChangesOutput.parse(changed)
  t.match(configChangesTable(changed), 'topic orders: retention.ms=5')

  const described = configsOutput.parse(await describeConfigs(cluster, 'topic', []))
  t.same(
    described.map(({ name, configs }) => [
      name,
      configs.map((config) => [config.name, config.value, config.source]),
    ]),
    [
      [
        'orders',
        [
          // Every new cluster stores it.
          ['min.insync.replicas', '2', 'cluster'],
          ['retention.ms', '5', 'topic'],
          ['segment.bytes', '2000000', 'cluster'],
        ],
      ],
    ],
  )
  t.match(configsTable(described), /orders +retention\.ms +5 +topic/)
  const [all] = await describeConfigs(cluster, 'topic', ['orders'], { all: true })
  t.ok(all!.configs.length > 20)

  await changeConfigs(cluster, [{ ...topic, set: new Map(), unset: ['retention.ms'] }])
  t.same(await describeConfigs(cluster, 'topic', []), [])
})

t.test('what is refused says which resource it was, and a dry run changes nothing', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const set = new Map([['retention.ms', 'soon']])
  t.match(await changeConfigs(cluster, [{ kind: 'topic', name: 'orders', set, unset: [] }]), [
    { error: 'INVALID_CONFIG', message: /^topic orders: retention\.ms/ },
  ])
  t.match(await describeConfigs(cluster, 'topic', ['orders']), [{ error: 'UNKNOWN_TOPIC_OR_PARTITION' }])
  const before = cluster.offset()
  const wanted = { kind: 'cluster', name: '', set: new Map([['num.partitions', '3']]), unset: [] } as const
  await changeConfigs(cluster, [wanted], { dryRun: true })
  t.equal(cluster.offset(), before)
})

t.test('kinds go by the names of Kafka too, and those that have no configs are sent elsewhere', async (t) => {
  t.same(['topic', 'topics', 'brokers', 'client-metrics'].map(configKindOf), [
    'topic',
    'topic',
    'broker',
    'client-metrics',
  ])
  t.throws(() => configKindOf('users'), { code: 'USAGE', action: /quorate quotas/ })
  t.throws(() => configKindOf('shoes'), { code: 'USAGE' })
})

t.test('pairs are taken apart as kafka-configs does', async (t) => {
  t.same(
    [...configPairs('cleanup.policy=[compact,delete],retention.ms=5,x=')],
    [
      ['cleanup.policy', 'compact,delete'],
      ['retention.ms', '5'],
      ['x', ''],
    ],
  )
  t.same([...configPairs('')], [])
  for (const wrong of ['retention.ms', 'a=1,a=2', '=5']) t.throws(() => configPairs(wrong), { code: 'USAGE' })
})
