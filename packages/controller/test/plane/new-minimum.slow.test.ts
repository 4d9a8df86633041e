import { command } from '@quorate/store'
import { ByteWriter } from '@quorate/store/internal-testing'
import { engineOf } from '@quorate/store/internal'
import t from 'tap'
import { defineController } from '../../src/definition.ts'
import { configByTopic } from '../../src/operations/configs/effective.ts'
import { emptyOf } from '../../src/state/emptiness.ts'
import { TestCluster } from './cluster.ts'

const name = 'min.insync.replicas'
const partitionsInTurn = 1
const topics = { mixed: 'ab'.repeat(45), led: 'a'.repeat(45), small: 'aa', offline: 'b'.repeat(45) }
const setting = (value: string, ...names: string[]) => ({
  resources: names.map((resourceName) => ({
    resourceType: resourceName === '' ? 4 : 2,
    resourceName,
    configs: [{ name, configOperation: 0, value }],
  })),
})

/** Only broker 1 runs. It leads the partitions `a` alone, below their minimum, and the partitions `b` have no leader. */
function outage() {
  const asked: string[] = []
  const alterConfigPolicy = ({ resourceName }: { resourceName: string }) => void asked.push(resourceName)
  const cluster = new TestCluster({ brokers: [1, 2, 3], partitionsInTurn, settings: { alterConfigPolicy } })
  cluster.run('incrementalAlterConfigs', setting('2', ''))
  for (const [topic, kinds] of Object.entries(topics))
    cluster.create(
      topic,
      Array.from(kinds, (kind) => (kind === 'a' ? [1, 2] : [2, 3])),
    )
  for (const id of [2, 3]) cluster.beat(id, { wantFence: true })
  asked.length = 0
  const all = () => [...cluster.image.partitions]
  const minimumOf = (topicId: string) =>
    configByTopic(cluster.image, name)(cluster.image.topics.get(topicId)!.name)
  return {
    cluster,
    asked,
    leaderless: () => all().filter(({ leader }) => leader === -1),
    minima: () => [...new Set(all().map(({ topicId }) => minimumOf(topicId)))],
    /** Their leaders can commit what their eligible replicas lack. */
    untrue: () =>
      all().filter(
        ({ topicId, isr, eligibleLeaderReplicas }) =>
          eligibleLeaderReplicas.length > 0 && isr.length >= Number(minimumOf(topicId)),
      ),
  }
}

for (const operation of ['incrementalAlterConfigs', 'legacyAlterConfigs'])
  for (const names of [[''], Object.keys(topics)])
    t.test(
      `${operation} of ${names.length} resources takes bounded steps, and each survives a failover`,
      async (t) => {
        const { cluster, asked, leaderless, minima, untrue } = outage()
        const waiting = leaderless()
        t.same(
          [waiting.length, waiting[0]!.eligibleLeaderReplicas, waiting[0]!.lastKnownElr],
          [90, [2, 3], [3]],
        )
        const sizes: number[] = []
        cluster.onBatch = (_, before) =>
          sizes.push([...cluster.engine.changes(before, cluster.state).partitions].length)
        const { resources } = setting('1', ...names)
        const legacy = resources.map((resource) => ({ ...resource, configs: [{ name, value: '1' }] }))
        const request = { resources: operation === 'legacyAlterConfigs' ? legacy : resources }
        let turn
        do {
          turn = cluster.turn(operation, request)
          t.same([untrue(), leaderless()], [[], waiting])
          cluster.failOver()
        } while (turn.again)
        t.same(
          turn.answer,
          resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName })),
        )
        t.same([minima(), Math.max(...sizes), cluster.image.turns.size], [['1'], 20 * partitionsInTurn, 0])
        t.same(asked, names, 'the policy sees each resource once')
        cluster.beat(2)
        t.same([untrue(), leaderless()], [[], []])
      },
    )

t.test('a partition that gets a leader between two steps forgets too', async (t) => {
  const { cluster, minima, untrue } = outage()
  for (let step = 0; step < 4; step++)
    t.ok(cluster.turn('incrementalAlterConfigs', setting('1', ''), 2).again)
  cluster.beat(3)
  t.same(cluster.partition('offline').eligibleLeaderReplicas, [2])
  cluster.run('incrementalAlterConfigs', setting('1', ''), 2)
  t.same([minima(), untrue()], [['1'], []])
})

t.test('an invalid or only validated minimum clears nothing', async (t) => {
  const { cluster } = outage()
  const { end } = cluster
  cluster.run('incrementalAlterConfigs', setting('0', 'mixed'))
  cluster.run('incrementalAlterConfigs', { ...setting('1', ''), validateOnly: true })
  t.equal(cluster.end, end)
})

t.test('an empty replica stays empty when its partition forgets', async (t) => {
  const { cluster } = outage()
  const { engine } = cluster
  const replicas = [{ brokerId: 2 }]
  const records = ['mixed', 'small'].map((topic) => {
    const { topicId, partitionId, partitionEpoch } = cluster.partition(topic)
    return { type: 'emptyReplicas', set: { topicId, partitionId, partitionEpoch, replicas } } as const
  })
  cluster.state = engine.fold(cluster.state, engine.encodeRecords(records), { now: 0 })
  for (const topic of ['mixed', 'small']) {
    cluster.run('incrementalAlterConfigs', setting('1', topic))
    t.same(emptyOf(cluster.image, cluster.partition(topic)), replicas)
  }
})

t.test("an application's command sets the minimum in one transaction", async (t) => {
  const { cluster, leaderless, minima, untrue } = outage()
  const waiting = leaderless()
  const controller = defineController({ partitionsInTurn })
  const alter = controller.incrementalAlterConfigs
  const engine = engineOf({
    ...controller,
    relax: command(alter.uses, {}, (tx) => (alter(tx, setting('1', '')) as unknown[]).length),
  })
  const leading = { now: 0, up: () => 0, random: () => 0, memories: new Map() }
  const input = engine.encodeInput('relax', {})
  const decision = engine.decide(cluster.state, { command: 'relax', input }, leading, new ByteWriter())
  cluster.state = decision.state
  t.same([engine.decodeAnswer(decision.answer), minima(), untrue(), leaderless()], [1, ['1'], [], waiting])
})

t.test('one partition without a leader does not cost a record for each led partition', async (t) => {
  const cluster = new TestCluster({ brokers: [1, 2, 3] })
  cluster.run('incrementalAlterConfigs', setting('2', ''))
  cluster.create('large', [[2, 3], ...Array.from({ length: 200 }, () => [1, 2])])
  for (const id of [2, 3]) cluster.beat(id, { wantFence: true })
  const { engine } = cluster
  const waiting = cluster.partition('large')
  const { topicId, partitionId, partitionEpoch } = waiting
  const replicas = [{ brokerId: 2 }]
  const empty = { type: 'emptyReplicas', set: { topicId, partitionId, partitionEpoch, replicas } } as const
  cluster.state = engine.fold(cluster.state, engine.encodeRecords([empty]), { now: 0 })
  const { end } = cluster
  cluster.run('incrementalAlterConfigs', setting('1', 'large'))
  t.ok(cluster.end - end < 10, `${cluster.end - end} records`)
  const remembering = [...cluster.image.partitions].filter((one) => one.eligibleLeaderReplicas.length > 0)
  t.same([remembering.length, { ...remembering[0], partitionEpoch }], [1, { ...waiting }])
  t.same(emptyOf(cluster.image, cluster.partition('large')), replicas)
})

t.test('a topic that fits into a step is not split between two', async (t) => {
  const cluster = new TestCluster({ brokers: [1, 2], partitionsInTurn })
  cluster.run('incrementalAlterConfigs', setting('2', ''))
  for (const topic of ['first', 'second'])
    cluster.create(
      topic,
      Array.from({ length: 11 }, () => [1, 2]),
    )
  cluster.beat(2, { wantFence: true })
  const cleared: number[] = []
  cluster.onBatch = (_, before) =>
    cleared.push([...cluster.engine.changes(before, cluster.state).partitions].length)
  cluster.run('incrementalAlterConfigs', setting('1', 'first', 'second'))
  t.same(cleared, [11, 11])
})
