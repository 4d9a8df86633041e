// Runs the procedures of docs/kafka/backup.md with which messages survive a loss of metadata.
import { cp, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { brokersOutput } from '../../src/admin/descriptions.ts'
import { adoptedOutput } from '../../src/admin/kept-logs/adopt.ts'
import { brokers, type Cluster, openCluster } from './node-cluster.ts'
import { run } from './quorate.ts'

/** Either replica takes writes alone, so that the other can fall behind. */
const twoReplicas = ['--replication-factor', '2', '--config', 'min.insync.replicas=1']

/** What the metadata will forget: a topic, producer ids, leader epochs, and that broker 11 lacks the last record. */
async function writeHistory(cluster: Cluster): Promise<void> {
  await cluster.admin(
    'topics',
    'create',
    'late',
    '--replication-factor',
    '2',
    '--config',
    'retention.ms=123456789',
  )
  await cluster.send('late', 'x')
  await cluster.send('orders', 'a')
  await cluster.stop(12)
  await cluster.start(12)
  await cluster.inSync('orders')
  await cluster.stop(11)
  await cluster.send('orders', 'b')
  await cluster.stop(12)
}

async function checkResumed(t: Test, cluster: Cluster): Promise<void> {
  await cluster.start(11)
  t.equal((await cluster.partition('orders')).leader, -1, 'the outdated replica does not lead')
  await cluster.start(12)
  await cluster.inSync('orders')
  for (const value of ['c', 'd']) await cluster.send('orders', value)
  t.same(await cluster.read('orders', 4), ['a', 'b', 'c', 'd'])
}

t.test('messages survive a restore, and a topic that the backup lacks can be adopted', async (t) => {
  await using cluster = await openCluster(t, [1])
  const backup = join(cluster.root, 'metadata.backup')
  await cluster.start(1, ...brokers)
  await cluster.admin('topics', 'create', 'orders', ...twoReplicas)
  await cluster.admin('backup', backup)
  await writeHistory(cluster)
  await cluster.stop(1)

  await rm(cluster.data(1), { recursive: true })
  await cluster.must('restore', backup, '--config', cluster.config(1))
  await cluster.renewBrokers()
  await cluster.start(1)
  await checkResumed(t, cluster)

  await cluster.stop(11)
  await cluster.start(11)
  const kept = await cluster.kept()
  t.match(kept, [{ brokerId: 11, topic: null }, { brokerId: 12 }], 'a later start keeps them too')
  t.match(await cluster.admin('describe'), /kept logs +2 \(brokers 11, 12\)/)
  t.match(brokersOutput.parse(JSON.parse(await cluster.admin('describe', 'brokers', '--json'))), [
    { brokerId: 11, storage: { keptLogs: 1 } },
    { brokerId: 12, storage: { keptLogs: 1 } },
  ])
  t.match(await run(['kept-logs', 'adopt', ...cluster.bootstrap]), { code: 1, stderr: /--name/ })
  await cluster.admin('kept-logs', 'remove', kept[0]!.topicId, '--broker', '12')
  await cluster.admin('kept-logs', 'adopt', kept[0]!.topicId, '--name', 'found')
  t.same(await cluster.read('found', 1), ['x'])
  t.match(await cluster.admin('describe', 'topics', 'found'), 'retention.ms=-1')
  t.same(await cluster.kept(), [])
})

t.test('messages survive a recovery from a controller that had fallen behind', async (t) => {
  await using cluster = await openCluster(t, [1, 2])
  const copy = join(cluster.root, 'behind')
  await cluster.start(1, 2, ...brokers)
  await cluster.admin('topics', 'create', 'orders', ...twoReplicas)
  await cluster.stop(1)
  await cp(cluster.data(1), copy, { recursive: true })
  await cluster.start(1)
  await writeHistory(cluster)
  await cluster.stop(1, 2)

  await rm(cluster.data(1), { recursive: true })
  await rename(copy, cluster.data(1))
  await cluster.must(
    'recover',
    '--config',
    cluster.config(1),
    '--reason',
    'test',
    '--as-single-voter',
    '--accept-data-loss',
  )
  await cluster.renewBrokers()
  await cluster.start(1)
  await checkResumed(t, cluster)
  t.equal((await cluster.kept()).length, 2)
})

t.test('new controllers get the topics back from the logs and the old metadata of a broker', async (t) => {
  await using cluster = await openCluster(t, [1])
  await cluster.start(1, ...brokers)
  await cluster.admin('topics', 'create', 'orders', ...twoReplicas, '--partitions', '3')
  await writeHistory(cluster)
  await cluster.stop(1)

  await rm(cluster.data(1), { recursive: true })
  await cluster.must('format', '--config', cluster.config(1))
  await cluster.renewBrokers()
  await cluster.start(1, ...brokers)
  const adopted = await cluster.admin('kept-logs', 'adopt', '--metadata', `${cluster.data(12)}.old`, '--json')
  t.equal(adoptedOutput.parse(JSON.parse(adopted)).length, 2)
  await cluster.inSync('orders')
  await cluster.send('orders', 'c')
  t.same(await cluster.read('orders', 3), ['a', 'b', 'c'])
  t.same(await cluster.read('late', 1), ['x'])
  t.match(await cluster.admin('describe', 'topics'), /late +1 +2 .*retention.ms=123456789\norders +3 +2/)
})

t.test('partitions that moved after the backup are adopted in place, or as a new topic', async (t) => {
  await using cluster = await openCluster(t, [1])
  const [backup, plan] = [join(cluster.root, 'metadata.backup'), join(cluster.root, 'plan.json')]
  const topics = ['idle', 'busy']
  const moveTo = async (brokerId: number): Promise<void> => {
    const partitions = topics.map((topic) => ({ topic, partition: 0, replicas: [brokerId] }))
    await writeFile(plan, JSON.stringify({ version: 1, partitions }))
    await cluster.admin('reassign', 'start', plan, '--throttle', '1000000')
    t.match(
      await cluster.admin('configs', 'describe', 'broker', String(brokerId)),
      /follower.replication.throttled.rate/,
    )
    await cluster.admin('reassign', 'wait', plan)
    for (const kind of ['broker', 'topic'])
      t.notMatch(await cluster.admin('configs', 'describe', kind), /throttled/)
  }
  await cluster.start(1, ...brokers)
  for (const topic of topics) await cluster.admin('topics', 'create', topic, '--replication-factor', '1')
  await moveTo(11)
  await cluster.admin('backup', backup)
  for (const topic of topics) await cluster.send(topic, 'old')
  await moveTo(12)
  await cluster.stop(...brokers, 1)

  await rm(cluster.data(1), { recursive: true })
  await cluster.must('restore', backup, '--config', cluster.config(1))
  await cluster.renewBrokers()
  await cluster.start(1, ...brokers)
  await cluster.send('busy', 'new')
  t.match(await run(['kept-logs', 'adopt', ...cluster.bootstrap]), {
    code: 1,
    stderr: /partitions in busy have records/,
  })
  t.same(await cluster.read('idle', 1), ['old'])
  await cluster.admin('kept-logs', 'adopt', (await cluster.partition('busy')).topicId, '--name', 'saved')
  t.same([await cluster.read('saved', 1), await cluster.read('busy', 1)], [['old'], ['new']])
})
