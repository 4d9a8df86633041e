// Virtual time.
import { silentLogger } from '@quorate/base'
import { KafkaCode } from '@quorate/kafka-protocol'
import { encodeRequest } from '@quorate/kafka-protocol/codec'
import {
  CreateTopics,
  DescribeConfigs,
  Fetch,
  ListOffsets,
  Metadata,
  OffsetFetch,
  FindCoordinator,
  Produce,
} from '@quorate/kafka-protocol/messages'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, errorsOf, fetchValues, produce, produceRequest } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const reasons: unknown[] = []
const warn = (fields: object, message?: string) =>
  void reasons.push((fields as { err?: { code?: string } }).err?.code ?? message)
const kafka = await startKafka({ topics: ['t', 'zstd', 'ordered'], logger: { ...silentLogger, warn } })
t.teardown(() => kafka.close())
const address = kafka.bootstrapServers[0]!
const bystander = await wireClient(address)

const header = { version: 7, correlationId: 1, clientId: null }
const metadata = encodeRequest(Metadata, header, { topics: [{ name: 't' }] })
const patched = (position: number, value: number) => {
  const frame = Buffer.from(metadata)
  frame.writeInt16BE(value, position)
  return frame
}

t.test('a malformed request closes its own connection, with a logged reason', async (t) => {
  for (const [frame, reason] of [
    [metadata.subarray(0, -3), 'RPC_INVALID_REQUEST'],
    [patched(0, 999), 'RPC_UNKNOWN_API'],
    [patched(2, 99), 'RPC_UNSUPPORTED_VERSION'],
    [encodeRequest(Produce, header, produceRequest('absent', batchOf(['a']), 0)), 'KAFKA_PRODUCE_FAILED'],
  ] as const) {
    using client = await wireClient(address)
    client.write(frame)
    t.equal(await client.read(), undefined)
    t.ok(reasons.includes(reason), reason)
  }
  using client = await wireClient(address)
  client.writeRaw(Buffer.from('GET / HTTP/1.1\r\n\r\n'))
  t.equal(await client.read(), undefined, 'a size above the limit')
  t.equal((await fetchValues(bystander, 't')).error, 'NONE')
})

t.test('an invalid batch gets an error code, and nothing is appended', async (t) => {
  const flipped = batchOf(['a'])
  flipped[flipped.length - 2]! ^= 1
  t.equal((await produce(bystander, 't', flipped)).error, 'CORRUPT_MESSAGE')
  t.equal((await produce(bystander, 't', batchOf(['a']).subarray(0, 30))).error, 'CORRUPT_MESSAGE')
  t.equal((await produce(bystander, 't', null)).error, 'INVALID_RECORD')
  const { responses } = await bystander.request(Produce, produceRequest('t', batchOf(['a']), 2))
  t.same(errorsOf(responses[0]!.partitionResponses), ['INVALID_REQUIRED_ACKS'])
  t.same((await fetchValues(bystander, 't')).values, [])
})

t.test('a share group has no coordinator', async (t) => {
  const { coordinators } = await bystander.request(FindCoordinator, { keyType: 2, coordinatorKeys: ['s'] })
  t.same(errorsOf(coordinators), ['UNSUPPORTED_VERSION'])
})

t.test('zstd is refused for versions that predate it', async (t) => {
  const batch = () => batchOf(['a'], { compression: 'zstd' })
  t.equal((await produce(bystander, 'zstd', batch(), 6)).error, 'UNSUPPORTED_COMPRESSION_TYPE')
  t.equal((await produce(bystander, 'zstd', batch(), 7)).error, 'NONE')
  t.equal((await fetchValues(bystander, 'zstd', 0, { version: 9 })).error, 'UNSUPPORTED_COMPRESSION_TYPE')
  t.same((await fetchValues(bystander, 'zstd', 0, { version: 10 })).values, ['a'])
})

t.test('an incremental fetch is told that its session does not exist', async (t) => {
  const { errorCode } = await bystander.request(Fetch, { sessionId: 5, sessionEpoch: 1 })
  t.equal(errorCode, KafkaCode.FETCH_SESSION_ID_NOT_FOUND)
})

t.test('input beyond the limits of the controller gets an error code', async (t) => {
  const topics = [{ name: 'x'.repeat(32_767), numPartitions: 1, replicationFactor: 1 }]
  t.same(errorsOf((await bystander.request(CreateTopics, { topics })).topics), ['INVALID_REQUEST'])
})

t.test('repeating a name does not multiply the work or the response', async (t) => {
  const resources = Array.from({ length: 20_002 }, (_, n) => ({
    resourceType: 2,
    resourceName: `absent-${n >> 1}`,
  }))
  const { results } = await bystander.request(DescribeConfigs, { resources })
  t.same(errorsOf(results.slice(-2)), ['UNKNOWN_TOPIC_OR_PARTITION', 'POLICY_VIOLATION'])
  const partitions = [0, 0].map((partitionIndex) => ({ partitionIndex, timestamp: -1 }))
  const { topics } = await bystander.request(ListOffsets, { topics: [{ name: 't', partitions }] })
  t.same(errorsOf(topics[0]!.partitions), ['NONE', 'INVALID_REQUEST'])
  await bystander.request(FindCoordinator, { coordinatorKeys: ['g'] })
  const offsets = await bystander.request(
    OffsetFetch,
    { groupId: 'g', topics: [{ name: 't', partitionIndexes: [0, 0] }] },
    7,
  )
  t.equal(offsets.topics[0]!.partitions.length, 1)
})

t.test('a request that is larger than the write buffer is appended whole', async (t) => {
  await using small = await startKafka({
    topics: [{ name: 't', partitions: 8 }],
    replication: { maxBufferedBytes: 5_000 },
  })
  using client = await wireClient(small.bootstrapServers[0]!)
  const partitionData = Array.from({ length: 8 }, (_, index) => ({
    index,
    records: batchOf(['x'.repeat(2_000)]),
  }))
  const { responses } = await client.request(Produce, { acks: 1, topicData: [{ name: 't', partitionData }] })
  t.same(new Set(errorsOf(responses[0]!.partitionResponses)), new Set(['NONE']))
})

t.test('more pipelined requests than a connection may have in flight are appended in order', async (t) => {
  const values = Array.from({ length: 300 }, (_, index) => String(index))
  await Promise.all(values.map((value) => produce(bystander, 'ordered', batchOf([value]))))
  t.same((await fetchValues(bystander, 'ordered')).values, values)
})
