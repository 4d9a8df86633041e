// Virtual time.
import { execFileSync } from 'node:child_process'
import { glob, readdir, rm } from 'node:fs/promises'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { type KafkaCluster, startKafka } from '../../src/embedded/index.ts'
import { batchOf, errorsOf, fetchValues, produce } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const connect = (kafka: KafkaCluster, id: number | undefined) => wireClient(kafka.brokers[id! - 1]!.address)

/** Waits until a broker other than `not` leads `topic` and serves all of `expected`. */
async function untilServed(
  kafka: KafkaCluster,
  topic: string,
  expected: string,
  not?: number,
): Promise<void> {
  await until(() => ![undefined, not].includes(kafka.leaderOf(topic)))
  using client = await connect(kafka, kafka.leaderOf(topic))
  await until(async () => (await fetchValues(client, topic)).values.join() === expected)
}

t.test('records, offsets and group membership survive the loss of their brokers', async (t) => {
  await using kafka = await startKafka({
    brokers: 3,
    topics: ['t'],
    settings: { offsetsTopicPartitions: 1 },
  })
  const leader = kafka.leaderOf('t')!
  using producer = await connect(kafka, leader)
  t.equal((await produce(producer, 't', batchOf(['a', 'b']))).error, 'NONE')
  const coordinatorId = (await producer.request(api.FindCoordinator, { key: 'g' }, 3)).nodeId
  using before = await connect(kafka, coordinatorId)
  // The coordinator can learn of the new topic later than the broker that has named it.
  await until(
    async () => (await before.request(api.OffsetFetch, { groupId: 'g', topics: null }, 7)).errorCode === 0,
  )
  const protocols = [{ name: 'range', metadata: Buffer.from('m') }]
  const join = { groupId: 'g', sessionTimeoutMs: 60_000, protocolType: 'consumer', protocols }
  const { memberId, generationId } = await before.request(api.JoinGroup, join, 3)
  const member = { groupId: 'g', memberId, generationId }
  await before.request(api.SyncGroup, member)
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 2 }] }]
  const commit = await before.request(api.OffsetCommit, {
    ...member,
    generationIdOrMemberEpoch: generationId,
    topics,
  })
  t.same(errorsOf(commit.topics[0]!.partitions), ['NONE'])

  await Promise.all([...new Set([leader, coordinatorId])].map((id) => kafka.kill(id)))
  t.equal(await before.read(), undefined, 'connections are dropped')
  await until(() => ![undefined, leader, coordinatorId].includes(kafka.leaderOf('__consumer_offsets')))
  using after = await connect(kafka, kafka.leaderOf('__consumer_offsets'))
  await until(async () => (await after.request(api.Heartbeat, member)).errorCode === 0)
  t.has((await after.request(api.OffsetFetch, { groupId: 'g', topics: null }, 7)).topics, topics)

  const addresses = kafka.bootstrapServers
  for (const { id, isRunning } of kafka.brokers) if (!isRunning) await kafka.restart(id)
  t.same(kafka.bootstrapServers, addresses)
  await untilServed(kafka, 't', 'a,b')
})

t.test('an isolated broker acknowledges nothing with acks=all, stops serving, and comes back', async (t) => {
  await using kafka = await startKafka({ brokers: 2, topics: ['t'] })
  const leader = kafka.leaderOf('t')!
  using client = await connect(kafka, leader)
  await produce(client, 't', batchOf(['kept']))
  kafka.isolate(leader)
  t.equal((await produce(client, 't', batchOf(['lost']))).error, 'NOT_LEADER_OR_FOLLOWER')
  await t.rejects(client.request(api.Metadata, {}), /closed/)
  await untilServed(kafka, 't', 'kept', leader)
  await kafka.heal()
  await until(() => Array.from(kafka.store.image.partitions)[0]!.isr.length === 2)
  await kafka.stop(3 - leader)
  await untilServed(kafka, 't', 'kept', 3 - leader)
})

t.test('a cluster in a directory is reopened with its brokers and records', async (t) => {
  const directory = t.testdir()
  const first = await startKafka({ brokers: 2, directory, topics: ['t'] })
  using client = await connect(first, first.leaderOf('t'))
  await produce(client, 't', batchOf(['a']))
  await t.rejects(startKafka({ directory }), { code: 'DIRECTORY_IN_USE' })
  await first.close()
  await t.rejects(startKafka({ brokers: 1, directory }), /holds 2 brokers/)
  await using second = await startKafka({ directory, topics: ['t'] })
  t.same([second.clusterId, second.brokers.length], [first.clusterId, 2])
  await untilServed(second, 't', 'a')
})

t.test(
  'a cluster whose records were deleted from its directory warns, and serves with the config that it names',
  async (t) => {
    const directory = t.testdir()
    await (await startKafka({ directory, topics: ['t'] })).close()
    for await (const path of glob(`${directory}/*/partitions`)) await rm(path, { recursive: true })
    const warnings = t.capture(process, 'emitWarning')
    const waiting = await startKafka({ directory })
    t.match(warnings.args(), [
      [/storage is new.*unclean.leader.election.enable/, { code: 'BROKER_STORAGE_NEW' }],
    ])
    t.equal(waiting.leaderOf('t'), undefined)
    await waiting.close()
    await using kafka = await startKafka({ directory, configs: { 'unclean.leader.election.enable': true } })
    t.equal(kafka.leaderOf('t'), 1)
  },
)

t.test('a process exits on its own after closing, and after a failed start', async (t) => {
  const temporary = t.testdir()
  const program = `
    import { startKafka } from ${JSON.stringify(import.meta.resolve('../../src/embedded/index.ts'))}
    const kafka = await startKafka({ brokers: 3, topics: ['t'] })
    const port = Number(kafka.bootstrapServers[0].split(':')[1])
    for (const options of [{ port }, { topics: ['bad name'] }]) await startKafka(options).catch(({ code }) => console.log(code))
    await kafka.kill(1)
    kafka.isolate(2)
    await kafka.close()
    await new Promise((resolve) => setTimeout(resolve, 20))
    await new Promise(setImmediate)
    console.log(process.getActiveResourcesInfo().filter((name) => name !== 'PipeWrap').join() || 'no handles')`
  const env = { ...process.env, TMPDIR: temporary, NODE_OPTIONS: '' }
  const stdout = execFileSync(process.execPath, ['--input-type=module', '-e', program], {
    env,
    encoding: 'utf8',
  })
  t.same(stdout.trim().split('\n'), ['TRANSPORT_ADDRESS_IN_USE', 'INVALID_TOPIC_EXCEPTION', 'no handles'])
  t.same(await readdir(temporary), [])
})

t.test('mistakes get errors that name them', async (t) => {
  await t.rejects(startKafka({ brokers: 0 }), /brokers/)
  await t.rejects(startKafka({ broker: 3 } as never), /"broker"/)
  await t.rejects(startKafka({ superUsers: ['User:a'] }), /requires `users`/)
  await t.rejects(startKafka({ settings: { groupMaxSize: 0 } }), /groupMaxSize/)
  const kafka = await startKafka()
  await t.rejects(kafka.kill(2), /there is no broker 2/)
  await Promise.all([kafka.close(), kafka.close()])
  await t.rejects(kafka.restart(1), { code: 'NODE_CLOSED' })
})
