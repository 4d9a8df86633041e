// Runs the procedures of docs/backup.md with which messages survive a loss of metadata.
import { cp, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { InitProducerId } from '@quorate/kafka-protocol/messages'
import { eventually } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { keptLogsOutput } from '../../src/admin/kept-logs/kept-logs.ts'
import { brokersOutput, partitionsOutput } from '../../src/admin/descriptions.ts'
import { runProgram } from '../../src/cli/program.ts'
import { batchOf, fetchValues, produce } from '../kafka/support/requests.ts'
import { wireClient } from '../kafka/support/wire-client.ts'
import { run } from './quorate.ts'

const brokers = [11, 12]

/** Nodes of `quorate start` in this process: the given controllers, and brokers 11 and 12. */
async function openCluster(t: Test, controllers: readonly number[]) {
  const root = t.testdir()
  const ports = new Map<number, readonly [number, number]>()
  for (const id of [...controllers, ...brokers]) ports.set(id, [await freePort(), await freePort()])
  const address = (id: number, listener = 0): string => `127.0.0.1:${ports.get(id)![listener]}`
  const [config, data] = [(id: number) => join(root, `${id}.yaml`), (id: number) => join(root, `data-${id}`)]
  const running = new Map<number, () => Promise<unknown>>()
  const must = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await run(args)
    if (code !== 0) throw new Error(stderr)
    return stdout
  }
  for (const [id, [port, kafkaPort]] of ports) {
    const isBroker = brokers.includes(id)
    const node = {
      nodeId: id,
      clusterId: 'shop',
      roles: [isBroker ? 'broker' : 'controller'],
      dataDirectory: data(id),
      listener: { host: '127.0.0.1', port },
      controllers: controllers.map((voter) => ({ id: voter, address: address(voter) })),
      electionTimeoutMs: 100,
      sessionTimeoutMs: 3_000,
      heartbeatIntervalMs: 250,
      ...(isBroker && { kafka: { listeners: [{ name: 'A', host: '127.0.0.1', port: kafkaPort }] } }),
    }
    await writeFile(config(id), JSON.stringify(node))
    await must('format', '--config', config(id))
  }
  const startOne = (id: number): Promise<void> =>
    new Promise((resolve, reject) => {
      const stopping = new AbortController()
      const terminal = {
        print() {},
        writeLog() {},
        announce: () => resolve(),
        interactive: false,
        signal: stopping.signal,
      }
      const ended = runProgram(['start', '--config', config(id)], terminal, (line) => reject(new Error(line)))
      running.set(id, () => (stopping.abort(), ended))
    })
  const stop = async (...ids: readonly number[]): Promise<void> => {
    for (const id of ids) await running.get(id)?.()
  }
  t.teardown(() => stop(...brokers, ...controllers))
  const bootstrap = ['--bootstrap', address(controllers[0]!)]
  const admin = (...args: string[]): Promise<string> => must(...args, ...bootstrap)
  const partition = async (topic: string) =>
    partitionsOutput.parse(JSON.parse(await admin('describe', 'partitions', topic, '--json')))[0]!
  const leader = async (topic: string) => wireClient(address((await partition(topic)).leader, 1))
  return {
    root,
    config,
    data,
    must,
    admin,
    bootstrap,
    partition,
    stop,
    start: (...ids: readonly number[]) => Promise.all(ids.map(startOne)),
    inSync: (topic: string) =>
      eventually(`${topic} is in sync`, async () => (await partition(topic)).isr.length === 2),
    kept: async () => keptLogsOutput.parse(JSON.parse(await admin('kept-logs', 'list', '--json'))),
    /** Gives the brokers new data directories with their old partitions. */
    async renewBrokers(): Promise<void> {
      for (const id of brokers) {
        await rename(data(id), `${data(id)}.old`)
        await must('format', '--join', '--config', config(id))
        await rename(join(`${data(id)}.old`, 'partitions'), join(data(id), 'partitions'))
      }
    },
    /** Writes one record as a new idempotent producer. */
    send: (topic: string, value: string) =>
      eventually(`${value} is acknowledged`, async () => {
        using client = await leader(topic)
        const { producerId, producerEpoch } = await client.request(InitProducerId, {
          transactionalId: null,
          transactionTimeoutMs: 0,
        })
        return (
          (await produce(client, topic, batchOf([value], { producerId, producerEpoch, baseSequence: 0 })))
            .error === 'NONE'
        )
      }),
    async read(topic: string, count: number): Promise<string[]> {
      let values: string[] = []
      await eventually(
        `${topic} has ${count} records`,
        async () => {
          using client = await leader(topic)
          values = (await fetchValues(client, topic)).values
          return values.length >= count
        },
        { timeoutMs: 30_000 },
      )
      return values
    },
  }
}

type Cluster = Awaited<ReturnType<typeof openCluster>>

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
  const cluster = await openCluster(t, [1])
  const backup = join(cluster.root, 'metadata.backup')
  await cluster.start(1, ...brokers)
  await cluster.admin('topics', 'create', 'orders', '--replication-factor', '2')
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
    { storage: { keptLogs: 1 } },
  ])
  t.match(await run(['kept-logs', 'adopt', ...cluster.bootstrap]), { code: 1, stderr: /--name/ })
  await cluster.admin('kept-logs', 'remove', kept[0]!.topicId, '--broker', '12')
  await cluster.admin('kept-logs', 'adopt', kept[0]!.topicId, '--name', 'found')
  t.same(await cluster.read('found', 1), ['x'])
  t.match(await cluster.admin('describe', 'topics', 'found'), 'retention.ms=-1')
  t.same(await cluster.kept(), [])
})

t.test('messages survive a recovery from a controller that had fallen behind', async (t) => {
  const cluster = await openCluster(t, [1, 2])
  const copy = join(cluster.root, 'behind')
  await cluster.start(1, 2, ...brokers)
  await cluster.admin('topics', 'create', 'orders', '--replication-factor', '2')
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
  const cluster = await openCluster(t, [1])
  await cluster.start(1, ...brokers)
  await cluster.admin('topics', 'create', 'orders', '--replication-factor', '2', '--partitions', '3')
  await writeHistory(cluster)
  await cluster.stop(1)

  await rm(cluster.data(1), { recursive: true })
  await cluster.must('format', '--config', cluster.config(1))
  await cluster.renewBrokers()
  await cluster.start(1, ...brokers)
  await cluster.admin('kept-logs', 'adopt', '--metadata', `${cluster.data(12)}.old`)
  await cluster.inSync('orders')
  await cluster.send('orders', 'c')
  t.same(await cluster.read('orders', 3), ['a', 'b', 'c'])
  t.same(await cluster.read('late', 1), ['x'])
  t.match(await cluster.admin('describe', 'topics'), /late +1 +2 .*retention.ms=123456789\norders +3 +2/)
})

t.test('partitions that moved after the backup are adopted in place, or as a new topic', async (t) => {
  const cluster = await openCluster(t, [1])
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
