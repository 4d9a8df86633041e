// Virtual time.
import { once } from 'node:events'
import { connect } from 'node:net'
import { encodeBatch, splitBatches } from '@quorate/kafka-protocol'
import { encodeRequest } from '@quorate/kafka-protocol/codec'
import {
  ApiVersions,
  Fetch,
  FindCoordinator,
  JoinGroup,
  ListOffsets,
  Produce,
} from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { startKafka, type StartKafkaOptions } from '../../../src/embedded/index.ts'
import { batchOf, errorsOf, fetchValues, produce, produceRequest } from '../support/requests.ts'
import { type WireClient, wireClient } from '../support/wire-client.ts'

const header = { version: 9, correlationId: 0, clientId: null }
const smallBudget = { memoryBudgetBytes: 16 * 2 ** 20 }
const value = 'v'.repeat(200_000)

async function brokerWith(t: Test, replication: StartKafkaOptions['replication'] = {}) {
  const kafka = await startKafka({
    directory: t.testdir(),
    topics: ['t', 'idle'],
    replication,
    settings: { groupInitialRebalanceDelayMs: 600_000 },
  })
  t.teardown(() => kafka.close())
  const port = Number(kafka.bootstrapServers[0]!.split(':')[1])
  const open = async () => {
    const socket = connect(port, '127.0.0.1')
    t.teardown(() => void socket.destroy())
    return { ...(await wireClient(socket)), socket }
  }
  return { open, openMany: (length: number) => Promise.all(Array.from({ length }, open)) }
}

function fetchRequest(topic: string, more = {}, repeats = 1) {
  const partitions = Array.from({ length: repeats }, () => ({
    partition: 0,
    fetchOffset: 0,
    partitionMaxBytes: 1e8,
  }))
  return { minBytes: 1, topics: [{ topic, partitions }], ...more }
}
const longPoll = (repeats?: number) => fetchRequest('idle', { maxWaitMs: 3_600_000 }, repeats)

async function endOffset(client: WireClient) {
  const { topics } = await client.request(ListOffsets, {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  })
  return topics[0]!.partitions[0]!.offset
}

t.test('a burst of producers waits, and gets no error', async (t) => {
  const { openMany } = await brokerWith(t, { maxBufferedBytes: 500_000, maxWaitingRequests: 20 })
  const clients = await openMany(60)
  const results = await Promise.all(
    clients.map((client) => produce(client, 't', batchOf([value.slice(0, 50_000)]))),
  )
  t.same(new Set(results.map(({ error }) => error)), new Set(['NONE']))
})

t.test('records with acks=0 are stored even if their producers leave while they wait', async (t) => {
  const { open, openMany } = await brokerWith(t, { ...smallBudget, maxBufferedBytes: 500_000 })
  for (const client of await openMany(30)) {
    for (const text of [value, 'a', 'b'])
      client.write(encodeRequest(Produce, header, produceRequest('t', batchOf([text]), 0)))
    client.socket.end()
  }
  const observer = await open()
  await t.resolves(until(async () => (await endOffset(observer)) === 90, { timeoutMs: 60_000 }))
})

t.test('consumers that catch up together get smaller responses', async (t) => {
  const { open, openMany } = await brokerWith(t, smallBudget)
  const producer = await open()
  for (let count = 0; count < 50; count++) await produce(producer, 't', batchOf([value]))
  const responses = await Promise.all(
    (await openMany(20)).map((client) => client.request(Fetch, fetchRequest('t'), 12)),
  )
  const counts = responses.map(
    ({ responses: [topic] }) => splitBatches(topic!.partitions[0]!.records!).length,
  )
  t.ok(
    counts.every((count) => count > 0 && count < 10),
    counts.join(),
  )
})

t.test('requests that are pipelined behind long polls do not lock others out', async (t) => {
  const { open, openMany } = await brokerWith(t, smallBudget)
  const sized = (frame: Buffer) =>
    Buffer.concat([Buffer.from(frame.length.toString(16).padStart(8, '0'), 'hex'), frame])
  const apiVersions = sized(encodeRequest(ApiVersions, { ...header, version: 0 }, {}))
  const large = sized(encodeRequest(Produce, header, produceRequest('t', batchOf([value]))))
  const clients = await openMany(48)
  for (const [index, client] of clients.entries()) {
    const behind = index % 2 ? Array.from({ length: 4_500 }, () => apiVersions) : [large, large]
    client.writeRaw(Buffer.concat([sized(encodeRequest(Fetch, header, longPoll())), ...behind]))
  }
  const healthy = await open()
  for (let count = 0; count < 5; count++)
    t.equal((await produce(healthy, 't', batchOf([value]))).error, 'NONE')
  t.notOk(clients.some(({ socket }) => socket.destroyed))
})

t.test('clients that stop sending are closed once others wait for their memory', async (t) => {
  const { open, openMany } = await brokerWith(t, smallBudget)
  const [announcer, ...stalled] = await openMany(31)
  announcer!.writeRaw(Buffer.from('00030000', 'hex'))
  for (const client of stalled)
    client.writeRaw(Buffer.concat([Buffer.from('00030000', 'hex'), Buffer.alloc(30_000)]))
  const healthy = await open()
  await healthy.request(ApiVersions, {})
  t.equal((await produce(healthy, 't', batchOf([value]))).error, 'NONE')
  await Promise.any(stalled.map(async ({ socket }) => socket.destroyed || once(socket, 'close')))
  t.notOk(announcer!.socket.destroyed, 'a size alone takes no memory')
})

t.test('a long poll that holds memory is answered early when others need it', async (t) => {
  const { open } = await brokerWith(t, smallBudget)
  const [first, second] = [await open(), await open()]
  const polls = [first, second].map((client) => client.request(Fetch, longPoll(5_000), 12))
  const { responses } = await Promise.any(polls)
  t.same(errorsOf(responses[0]!.partitions), ['NONE'], 'with one entry for the repeated partition')
})

t.test(
  'a repeated partition is answered once, and a response names a limited number of records',
  async (t) => {
    const { open } = await brokerWith(t)
    const client = await open()
    const send = async (batches: Buffer[], names = ['t']) => {
      const topicData = names.map((name) => ({
        name,
        partitionData: batches.map((records) => ({ index: 0, records })),
      }))
      return (await client.request(Produce, { acks: 1, topicData })).responses.flatMap(
        (topic) => topic.partitionResponses,
      )
    }
    const future = Array.from({ length: 1_000 }, () => ({ value: null, timestamp: Date.now() + 1e9 }))
    const invalid = encodeBatch(future, { compression: 'zstd' })
    const rejected = await send(
      Array.from({ length: 200 }, () => invalid),
      ['t', 'idle', 't'],
    )
    t.same(errorsOf(rejected), ['INVALID_TIMESTAMP', 'INVALID_TIMESTAMP'])
    t.same(
      rejected.map(({ recordErrors }) => recordErrors.length),
      [1_000, 0],
    )
    t.same(errorsOf(await send([batchOf(['a']), batchOf(['b'])])), ['NONE'])
    t.same((await fetchValues(client, 't')).values, ['a', 'b'], 'no acknowledged batch is dropped')
  },
)

t.test('a response has a limited amount of error text', async (t) => {
  const { open } = await brokerWith(t)
  const partitionData = Array.from({ length: 5_000 }, (_, index) => ({ index, records: null }))
  const { responses } = await (
    await open()
  ).request(Produce, { acks: 1, topicData: [{ name: 'x'.repeat(2_000), partitionData }] })
  const results = responses[0]!.partitionResponses
  t.same(new Set(errorsOf(results)), new Set(['UNKNOWN_TOPIC_OR_PARTITION']))
  t.same([results[0]!.errorMessage?.length, results.at(-1)!.errorMessage], [1_000, null])
})

t.test('large requests that wait for a rebalance do not hold up producers', async (t) => {
  const { open, openMany } = await brokerWith(t, smallBudget)
  const producer = await open()
  await until(
    async () =>
      errorsOf((await producer.request(FindCoordinator, { coordinatorKeys: ['g'] })).coordinators)[0] ===
      'NONE',
  )
  const protocols = [{ name: 'range', metadata: Buffer.from(value) }]
  const join = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000, protocolType: 'consumer', protocols }
  const joins = (await openMany(25)).map((client, index) =>
    client.request(JoinGroup, { ...join, groupId: `g${index}` }, 3),
  )
  t.same(errorsOf([await Promise.any(joins)]), ['COORDINATOR_NOT_AVAILABLE'])
  t.equal((await produce(producer, 't', batchOf([value]))).error, 'NONE')
})
