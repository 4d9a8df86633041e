// Virtual time.
import t from 'tap'
import { carryOut, failIfImpossible, planApply } from '../../src/admin/apply/apply-topics.ts'
import { appliedOf, appliedOutput, planLines } from '../../src/admin/apply/output.ts'
import { isDone } from '../../src/admin/apply/plan.ts'
import { replicasFor } from '../../src/admin/apply/replicas.ts'
import { listReassignments, startReassignment } from '../../src/admin/reassign.ts'
import { type TopicsFile, parseTopics } from '../../src/topics/topics-file.ts'
import { openCluster } from './cluster.ts'

const topic = (name: string, spec: string): string => `
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: { name: ${name} }
spec: ${spec}
---`

const file = (...resources: string[]): TopicsFile => parseTopics(resources.join('\n'), 'topics.yaml')
const careful = { prune: false, reassign: false }
const reassigning = { ...careful, reassign: true }
const pruning = { ...careful, prune: true }
const assigned = (...lists: number[][]) =>
  lists.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))

t.test('topics become what a file says, and the same file again changes nothing', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const { execute } = cluster
  const configs = ['retention.ms', 'segment.ms'].map((name) => ({ name, value: '5000' }))
  await execute.createTopics({ topics: [{ name: 'orders', numPartitions: 1, configs }, { name: 'old' }] })
  const wanted = file(
    topic('orders', '{ partitions: 3, config: { retention.ms: 7000, flush.messages: 9223372036854775807 } }'),
    topic('payments', '{ partitions: 2, replicas: 2 }'),
    'kind: KafkaUser\nmetadata: { name: alice }',
  )
  const plan = await planApply(cluster, wanted, careful)
  t.same(planLines(plan, wanted), [
    'create     payments: partitions 2, replicas 2',
    'change     orders: partitions 1 to 3, retention.ms=7000 (was 5000), flush.messages=9223372036854775807, segment.ms unset (was 5000)',
    'skipped    1 KafkaUser',
    '1 to create, 1 to change, 0 to delete, 0 unchanged',
  ])
  appliedOutput.parse(appliedOf(plan, wanted, true))
  t.equal((await execute.describeCluster()).topics, 2, 'a plan changes nothing')

  await carryOut(cluster, plan)
  const again = await planApply(cluster, wanted, careful)
  t.ok(isDone(again))
  t.same(again.unchanged, ['orders', 'payments'])
  const { topics } = await execute.describeTopics({ topics: ['orders'] })
  t.match(topics, [
    { partitions: 3, configs: [{ name: 'flush.messages' }, { name: 'retention.ms', value: '7000' }] },
  ])
})

t.test('topics that are not in the file go only when that is asked for', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: ['a', 'b', '__own'].map((name) => ({ name })) })
  const wanted = file(topic('a', '{}'))
  t.ok(isDone(await planApply(cluster, wanted, careful)))
  const plan = await planApply(cluster, wanted, { ...careful, prune: true })
  t.same(plan.remove, ['b'], 'what belongs to the cluster stays')
  await carryOut(cluster, plan)
  t.equal((await cluster.execute.describeCluster()).topics, 2)
})

t.test('impossible differences are reported, and the other steps are applied', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'a', numPartitions: 3, replicationFactor: 1 }] })
  const wanted = file(
    topic('a', '{ partitions: 2, replicas: 3, config: { retention.ms: 5 } }'),
    topic('b', '{}'),
  )
  const plan = await planApply(cluster, wanted, careful)
  t.match(plan.impossible, [{ why: /3 partitions/ }, { why: /--reassign/ }])
  await carryOut(cluster, plan)
  t.throws(() => failIfImpossible(plan), { code: 'TOPICS_DIFFER' })
  t.match((await cluster.execute.describeTopics({})).topics, [
    { partitions: 3, configs: [{ value: '5' }] },
    { name: 'b' },
  ])
  await t.rejects(planApply(cluster, file(topic('a', '{ replicas: 4 }')), reassigning), {
    message: /3 brokers/,
  })
})

t.test('every partition gets the replication factor, including uneven and new ones', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'a', assignments: assigned([1], [1]) }] })
  await startReassignment(cluster, [{ topic: 'a', partition: 1, replicas: [1, 2] }])
  await cluster.sync('a', 1, [1, 2])
  const wanted = file(topic('a', '{ partitions: 3, replicas: 2 }'))
  await carryOut(cluster, await planApply(cluster, wanted, reassigning))
  const moves = await listReassignments(cluster)
  t.same(
    moves.map(({ partition, replicas }) => [partition, replicas.length]),
    [
      [0, 2],
      [2, 2],
    ],
  )
  t.ok(isDone(await planApply(cluster, wanted, reassigning)))
})

t.test('a reassignment in progress counts with its target, and is never replaced', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'a', assignments: assigned([1]) }] })
  await startReassignment(cluster, [{ topic: 'a', partition: 0, replicas: [3] }])
  for (const limits of [careful, reassigning]) {
    t.same((await planApply(cluster, file(topic('a', '{ replicas: 1 }')), limits)).unchanged, ['a'])
    const { change, impossible } = await planApply(cluster, file(topic('a', '{ replicas: 2 }')), limits)
    t.same(change, [])
    t.match(impossible, [{ why: /in progress/ }])
  }
})

t.test('unmanaged and paused topics are not created, changed or pruned', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'a' }, { name: 'b' }] })
  const wanted = file(
    topic('a, annotations: { strimzi.io/managed: "false" }', '{ partitions: 9 }'),
    topic('b, annotations: { strimzi.io/pause-reconciliation: true }', '{ partitions: 9 }'),
    topic('c, annotations: { strimzi.io/managed: False }', '{}'),
  )
  t.same(planLines(await planApply(cluster, wanted, pruning), wanted), [
    'unmanaged  a: strimzi.io/managed=false',
    'unmanaged  b: strimzi.io/pause-reconciliation=true',
    'unmanaged  c: strimzi.io/managed=false',
    '0 to create, 0 to change, 0 to delete, 0 unchanged',
  ])
})

t.test('pruning is refused while a skipped resource may be a topic', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  for (const other of [
    'kind: kafkatopic',
    'kind: KafkaTpoic',
    'kind: Topic',
    'kind: Stream\nspec: { partitions: 1 }',
    'kind: List\nitem: []',
  ]) {
    const wanted = file(topic('a', '{}'), other)
    await t.rejects(planApply(cluster, wanted, pruning), {
      code: 'TOPICS_FILE_INVALID',
      message: /topics.yaml:7: /,
    })
    t.equal((await planApply(cluster, wanted, careful)).create.length, 1)
  }
})

t.test('names that collide are refused even if they are validated in separate requests', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const wanted = file(topic('a.b', '{ partitions: 1500 }'), topic('a_b', '{ partitions: 1500 }'))
  await t.rejects(planApply(cluster, wanted, careful), { code: 'INVALID_TOPIC_EXCEPTION' })
})

t.test('one topic that would be refused, and nothing is done', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'a' }] })
  for (const [wrong, code] of [
    [topic('b', '{ replicas: 9 }'), 'INVALID_REPLICATION_FACTOR'],
    [topic('a', '{ config: { retention.ms: soon } }'), 'INVALID_CONFIG'],
  ] as const)
    await t.rejects(planApply(cluster, file(topic('c', '{}'), wrong), careful), { code })
  t.equal((await cluster.execute.describeCluster()).topics, 1)
})

t.test('new replicas come to racks without one, and then to the brokers with the fewest', async (t) => {
  const brokers = [1, 2, 3, 4].map((brokerId) => ({ brokerId, rack: brokerId % 2 === 0 ? 'even' : 'odd' }))
  const given = new Map<number, number>()
  const one = [1]
  t.same(replicasFor(one, 2, brokers, given), [1, 2])
  t.same(replicasFor(one, 2, brokers, given), [1, 4], 'the other one of that rack')
  t.same(replicasFor([3, 2, 1], 1, brokers, given), [3])
  t.equal(replicasFor(one, 5, brokers, given), undefined)
})
