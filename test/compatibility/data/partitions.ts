import assert from 'node:assert/strict'
import { join } from 'node:path'
import { type KafkaCluster, startKafka } from '@quorate/server/kafka'
import { until } from '@quorate/testkit'
import kafkajs from 'kafkajs'
import {
  type Checkpoint,
  decodeCheckpoint,
} from '../../../packages/broker/src/records/partition/checkpoint.ts'
import { openPartitionStorage } from '../../../packages/broker/src/records/storage/disk-storage.ts'
import type { Fixture } from './fixture.ts'

const topics = ['plain', 'compacted', 'trimmed']
/** Nothing may expire, however old the recording is. */
const foreverMs = 100 * 365 * 86_400_000
const timestamp = '1700000000123'

function start(directory: string, compactionIntervalMs: number): Promise<KafkaCluster> {
  const configs = { 'retention.ms': -1, 'delete.retention.ms': foreverMs }
  const compact = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 }
  return startKafka({
    directory,
    topics: topics.map((name) => ({ name, configs: { ...configs, ...(name === 'compacted' && compact) } })),
    settings: { offsetsRetentionMs: foreverMs, offsetsTopicPartitions: 1 },
    replication: { compactionIntervalMs },
  })
}

async function connect({ bootstrapServers: brokers }: KafkaCluster) {
  const retry = { initialRetryTime: 20, retries: 20 }
  const kafka = new kafkajs.Kafka({ brokers, retry, logLevel: kafkajs.logLevel.NOTHING })
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner
  const [admin, producer] = [kafka.admin(), kafka.producer({ idempotent: true, createPartitioner })]
  await Promise.all([admin.connect(), producer.connect()])
  return {
    admin,
    send: (topic: string, messages: kafkajs.Message[], compression = kafkajs.CompressionTypes.None) =>
      producer.send({ topic, compression, messages: messages.map((one) => ({ ...one, timestamp })) }),
    /** The records of a topic, up to the one with the key `lastKey`. */
    async consume(topic: string, lastKey: string) {
      const consumer = kafka.consumer({ groupId: 'reader', maxWaitTimeInMs: 20 })
      const records: { key: string | undefined }[] = []
      await consumer.subscribe({ topic, fromBeginning: true })
      await consumer.run({
        autoCommit: false,
        async eachMessage({ message: { offset, key, value, headers, timestamp: time } }) {
          records.push(Object.assign({ key: key?.toString() }, { offset, value, headers, time }))
        },
      })
      try {
        await until(() => records.at(-1)?.key === lastKey)
      } finally {
        await consumer.disconnect()
      }
      return records
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all([admin.disconnect(), producer.disconnect()])),
  }
}

/** The fields that a checkpoint has had since release 0.3. */
function recordedFields(checkpoint: Checkpoint) {
  const { transactions: _, aborts: _1, indexedOffset: _2, markerEndOffset: _3, ...fields } = checkpoint
  const { markerOffset: _4, ...cleaner } = checkpoint.cleaner
  return {
    ...fields,
    cleaner,
    producers: checkpoint.producers.map(({ markers: _5, ...producer }) => producer),
  }
}

/** High watermarks, producer state and the progress of compaction, which clients cannot see directly. */
async function readCheckpoints(directory: string) {
  await using storage = await openPartitionStorage({ path: join(directory, 'node-1', 'partitions') })
  const checkpoints: Record<string, unknown> = {}
  for (const name of (await storage.names()).toSorted()) {
    const log = await storage.open(name)
    // The log that names the storage's owner has a checkpoint of another format.
    if (/-\d+$/.test(name)) checkpoints[name] = recordedFields(decodeCheckpoint(log.checkpoint))
    await log.close()
  }
  assert.equal(Object.keys(checkpoints).length, topics.length + 1)
  return checkpoints
}

/** A broker's partitions, with compacted and deleted records, producer state and consumer offsets. */
export const partitions: Fixture = {
  async write(path) {
    await using cluster = await start(path, 50)
    await using client = await connect(cluster)
    await client.send('plain', [{ key: 'a', value: 'größer 😀', headers: { trace: '1' } }, { value: '' }])
    await client.send('plain', [{ key: 'b', value: 'x'.repeat(200) }], kafkajs.CompressionTypes.GZIP)
    for (let n = 0; n < 14; n++) await client.send('compacted', [{ key: `key-${n % 3}`, value: String(n) }])
    await client.send('compacted', [
      { key: 'key-0', value: null },
      { key: 'last', value: '' },
    ])
    for (const values of ['ab', 'cde', 'f'])
      await client.send(
        'trimmed',
        values.split('').map((value) => ({ value })),
      )
    // This call loads the metadata that kafkajs needs for the next. Offset 3 is inside a batch.
    await client.admin.fetchTopicOffsets('trimmed')
    await client.admin.deleteTopicRecords({ topic: 'trimmed', partitions: [{ partition: 0, offset: '3' }] })
    for (const [groupId, offset] of [
      ['billing', '1'],
      ['billing', '2'],
      ['deleted', '1'],
    ] as const)
      await client.admin.setOffsets({ groupId, topic: 'plain', partitions: [{ partition: 0, offset }] })
    await client.admin.deleteGroups(['deleted'])
    await until(async () => (await client.consume('compacted', 'last')).length === 4)
    await cluster.stop(1)
  },
  async read(path) {
    const checkpoints = await readCheckpoints(path)
    await using cluster = await start(path, 3_600_000)
    await using client = await connect(cluster)
    const contents: Record<string, unknown> = { checkpoints }
    for (const groupId of ['billing', 'deleted'])
      contents[groupId] = await client.admin.fetchOffsets({ groupId, topics: ['plain'] })
    for (const topic of topics) {
      const offsets = await client.admin.fetchTopicOffsets(topic)
      await client.send(topic, [{ key: 'new', value: 'written by the reader' }])
      contents[topic] = { offsets, records: await client.consume(topic, 'new') }
    }
    return contents
  },
}
