import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t from 'tap'
import { commandOutputs } from '../../src/admin/outputs.ts'
import { startKafka } from '../../src/embedded/index.ts'
import { run, start } from './quorate.ts'

const clientOf = (brokers: string[], more: object = {}): Kafka =>
  new Kafka({ brokers, logLevel: logLevel.NOTHING, ...more })

async function produce(client: Kafka, partitions: readonly number[]): Promise<void> {
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (const partition of partitions)
    await producer.send({ topic: 'orders', messages: [{ partition, value: 'order' }] })
  await producer.disconnect()
}

t.test('dev creates topics on first use, and --data retains them across a restart', async (t) => {
  const data = t.testdir()
  const dev = async (...args: readonly string[]) => {
    const running = start(['dev', '--port', '0', '--data', data, ...args])
    const brokers = (await running.line((line) => line.startsWith('Kafka is ready'))).split(' ').at(-1)!
    return { running, brokers: brokers.split(',') }
  }
  const first = await dev('--brokers', '2')
  t.teardown(() => first.running.kill())
  t.match(first.brokers, [/^127\.0\.0\.1:\d+$/, /^127\.0\.0\.1:\d+$/])
  await produce(clientOf(first.brokers), [0, 0, 0])
  t.match(await run(['dev', '--port', '0', '--data', data]), { code: 1, stderr: /DIRECTORY_IN_USE/ })
  t.match(await run(['dev', '--port', first.brokers[0]!.split(':')[1]!]), { stderr: /IN_USE.*--port/ })
  first.running.child.kill('SIGINT')
  t.match(await first.running.outcome, { code: 0, stderr: /^$/ })

  const fewer = await run(['dev', '--port', '0', '--data', data, '--brokers', '1'])
  t.match(fewer, { code: 2, stderr: /holds 2 brokers, but --brokers is 1/ })
  const second = await dev()
  t.teardown(() => second.running.kill())
  const admin = clientOf(second.brokers).admin()
  t.match(await admin.fetchTopicOffsets('orders'), [{ high: '3' }])
  await admin.disconnect()
  const command = (...args: string[]) => run([...args, '--bootstrap', second.brokers[1]!])
  t.match(await command('topics', 'create', 'invoices'), { code: 0, stdout: /^created invoices/ })
  t.match(await command('describe', 'quorum'), { code: 0, stdout: /^ +0 +leader .* 127\.0\.0\.1:\d+ /m })
  t.notMatch((await command('describe')).stdout, /node-\d|TRANSPORT_/)
  t.match(await command('quorum', 'add-voter', '1', second.brokers[0]!, '--timeout-ms', '1'), {
    code: 1,
    stderr: /lists only itself/,
  })
  t.match(await command('kept-logs', 'list'), { code: 0 })
  await second.running.kill()
})

t.test('dev refuses invalid options', async (t) => {
  for (const options of ['--brokers 0', '--brokers 33', '--port 9o92', '--port 65535 --brokers 2', '--data '])
    t.match(await run(['dev', ...options.split(' ')]), { code: 2, stderr: /^error USAGE/ }, options)
})

t.test('groups shows offsets, members and lag, with a login', async (t) => {
  await using kafka = await startKafka({
    brokers: 2,
    topics: [{ name: 'orders', partitions: 3 }],
    users: { alice: 'secret' },
  })
  const sasl = { mechanism: 'scram-sha-256', username: 'alice', password: 'secret' }
  const client = clientOf(kafka.bootstrapServers, { sasl })
  await produce(client, [0, 0, 0, 1, 1, 2])
  const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined })
  await consumer.commitOffsets([0, 1].map((partition) => ({ topic: 'orders', partition, offset: '1' })))

  const directory = t.testdir({
    'good.yaml': 'username: alice\npassword: secret\n',
    'bad.yaml': 'username: alice\npassword: wrong\n',
  })
  const groups = (login: string, ...args: readonly string[]) =>
    run(['groups', ...args, '--command-config', `${directory}/${login}.yaml`, '--bootstrap', address])
  const address = kafka.bootstrapServers.join(',')
  t.match((await groups('good')).stdout, /^billing +Stable +1 +3 +3 to 4 +classic$/m)
  t.match(
    (await groups('good', '--describe', '--group', 'billing')).stdout,
    /^billing +orders +2 +- +1 +0 to 1 +kafkajs/m,
  )
  await consumer.disconnect()
  const { stdout } = await groups('good', 'describe', 'billing', '--json')
  const [group] = commandOutputs['groups describe'].parse(JSON.parse(stdout))
  t.match(group, { state: 'Empty', lag: 3, maxLag: 4 })
  t.strictSame(group?.partitions, [
    { topic: 'orders', partition: 0, committedOffset: 1, endOffset: 3, lag: 2, maxLag: 2, memberId: null },
    { topic: 'orders', partition: 1, committedOffset: 1, endOffset: 2, lag: 1, maxLag: 1, memberId: null },
    {
      topic: 'orders',
      partition: 2,
      committedOffset: null,
      endOffset: 1,
      lag: null,
      maxLag: 1,
      memberId: null,
    },
  ])
  t.match(await groups('good', 'describe', 'biling'), { code: 1, stderr: /^error GROUP_ID_NOT_FOUND/ })
  t.match(await groups('bad'), { code: 1, stderr: /^error SASL_AUTHENTICATION_FAILED/ })
  await kafka.stop(1)
  t.match(
    (await groups('good')).stdout,
    /^billing +Empty +0 +3 +3 to 4 +classic$/m,
    'skips a stopped bootstrap broker',
  )
  await kafka.close()
  t.match(await groups('good'), { code: 1, stderr: /^error KAFKA_UNREACHABLE/ })
})
