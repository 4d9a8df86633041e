// Virtual time.
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { wordsOf } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { run } from '../cli/quorate.ts'
import { openCluster } from './cluster.ts'

async function openOrders(t: Test) {
  const path = t.testdir({
    'topics.yaml':
      'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: orders }\nspec: { partitions: 1, replicas: 2 }',
  })
  const address = await freeAddress()
  const cluster = await openCluster({ path: `${path}/data`, id: 1, peers: { 1: address } })
  await cluster.execute.createTopics({
    topics: [{ name: 'orders', assignments: [{ partitionIndex: 0, brokerIds: [1] }] }],
  })
  return { ...cluster, path, quorate: (line: string) => run([...wordsOf(line), '--bootstrap', address]) }
}

t.test('a broker is drained without a balancer, by the commands that the messages name', async (t) => {
  await using cluster = await openOrders(t)
  const { quorate, path } = cluster
  t.match(await quorate('brokers can-stop 1'), {
    code: 1,
    stdout: /orders +0 +1 +lose its leader/,
    stderr: 'STOP_UNSAFE',
  })
  t.match(await quorate('brokers drain 1'), {
    code: 0,
    stdout: 'draining, and has 1 replica',
    stderr: 'quorate reassign plan',
  })
  t.match(await quorate('brokers drain 1 --wait'), {
    code: 1,
    stderr: /DRAIN_INCOMPLETE.*quorate reassign plan/,
  })

  const offset = cluster.offset()
  await writeFile(`${path}/moves.json`, (await quorate('reassign plan')).stdout)
  t.equal(cluster.offset(), offset, 'a plan changes nothing')
  t.match(await quorate(`reassign start ${path}/moves.json`), { code: 0 })
  const undone = quorate('brokers drain 1 --wait')
  await delay(3_000)
  await quorate('brokers drain 1 --undo')
  t.match(await undone, { code: 1, stderr: 'was undone' })

  const waiting = quorate('brokers drain 1 --wait')
  await delay(3_000)
  await cluster.sync('orders', 0, [1, 2])
  t.match(await waiting, { code: 0, stdout: 'broker 1 is drained' })
  t.match(await quorate('brokers can-stop 1'), { code: 0 })
  t.match(await quorate('reassign plan'), { code: 0, stderr: 'the plan is empty' })
})

t.test('a wrong id is refused, and a wrong topic gets a warning', async (t) => {
  await using cluster = await openOrders(t)
  for (const line of ['brokers drain 9', 'brokers can-stop 9'])
    t.match(await cluster.quorate(line), { code: 1, stderr: 'BROKER_ID_NOT_REGISTERED' })
  t.match(await cluster.quorate('balancer exempt order'), { code: 0, stderr: 'topic order does not exist' })
})

t.test('a higher replication factor avoids a drained broker', async (t) => {
  await using cluster = await openOrders(t)
  await cluster.quorate('brokers drain 2')
  t.match(await cluster.quorate(`topics apply ${cluster.path}/topics.yaml --reassign`), { code: 0 })
  t.match((await cluster.execute.listReassignments()).partitions, [{ addingReplicas: [3] }])
})

t.test('four plans are computed at once, and a fifth is refused', async (t) => {
  await using cluster = await openOrders(t)
  await cluster.execute.createTopics({ topics: [{ name: 'large', numPartitions: 6_000 }] })
  const plans = await Promise.allSettled(Array.from({ length: 5 }, () => cluster.execute.planReassignments()))
  t.match(
    plans.filter(({ status }) => status === 'rejected'),
    { length: 1, 0: { reason: { code: 'THROTTLING_QUOTA_EXCEEDED' } } },
  )
  await t.resolves(cluster.execute.planReassignments())
})

t.test('a file of topics leaves the throttles of a topic until its moves end', async (t) => {
  await using cluster = await openOrders(t)
  const { quorate, path } = cluster
  const partitions = [{ topic: 'orders', partition: 0, replicas: [1, 2] }]
  await writeFile(`${path}/moves.json`, JSON.stringify({ partitions }))
  await writeFile(
    `${path}/plain.yaml`,
    'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: orders }\nspec: { partitions: 1 }',
  )
  await quorate(`reassign start ${path}/moves.json --throttle 500`)
  t.match(await quorate(`topics apply ${path}/plain.yaml --dry-run`), { code: 0, stdout: '1 unchanged' })
  await cluster.sync('orders', 0, [1, 2])
  t.match(await quorate(`topics apply ${path}/plain.yaml`), { stdout: 'throttled.replicas unset' })
})
