import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KafkaCode } from '@quorate/kafka-protocol'
import { AddPartitionsToTxn, DescribeTransactions, InitProducerId } from '@quorate/kafka-protocol/messages'
import { type KafkaCluster, startKafka } from '@quorate/server/kafka'
import { until } from '@quorate/testkit'
import kafkajs from 'kafkajs'
import { decodeCheckpoint } from '../../../packages/broker/src/records/partition/checkpoint.ts'
import { openPartitionStorage } from '../../../packages/broker/src/records/storage/disk-storage.ts'
import { wireClient } from '../../../packages/server/test/kafka/support/wire-client.ts'
import type { Fixture } from './fixture.ts'

const topics = ['orders', 'invoices']
const foreverMs = 100 * 365 * 86_400_000
/** Has the id and epoch of a producer whose transaction has timed out. Releases up to 0.4 fenced it. */
const timedOutFile = 'timed-out.json'
const timestamp = '1700000000123'

function start(directory: string): Promise<KafkaCluster> {
  return startKafka({
    directory,
    topics: topics.map((name) => ({ name, configs: { 'retention.ms': -1, 'segment.ms': 1 } })),
    settings: {
      offsetsRetentionMs: foreverMs,
      offsetsTopicPartitions: 1,
      transactionsTopicPartitions: 1,
      transactionalIdExpirationMs: foreverMs,
    },
  })
}

function connect({ bootstrapServers: brokers }: KafkaCluster) {
  const retry = { initialRetryTime: 20, retries: 20 }
  const kafka = new kafkajs.Kafka({ brokers, retry, logLevel: kafkajs.logLevel.NOTHING })
  const clients: { disconnect(): Promise<void> }[] = []
  async function connected<T extends (typeof clients)[number] & { connect(): Promise<void> }>(client: T) {
    clients.push(client)
    await client.connect()
    return client
  }
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner
  return {
    admin: () => connected(kafka.admin()),
    producer: (transactionalId: string) =>
      connected(kafka.producer({ transactionalId, transactionTimeout: 900_000, createPartitioner, retry })),
    /** The offsets and values of a topic's records, up to the value `last`. */
    async consume(topic: string, readUncommitted: boolean) {
      const groupId = `reader-${topic}-${readUncommitted}`
      const consumer = await connected(kafka.consumer({ groupId, readUncommitted, maxWaitTimeInMs: 20 }))
      const records: string[] = []
      await consumer.subscribe({ topic, fromBeginning: true })
      await consumer.run({
        autoCommit: false,
        eachMessage: async ({ message }) => void records.push(`${message.offset} ${String(message.value)}`),
      })
      await until(() => records.at(-1)?.endsWith(' last') === true)
      return records
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all(clients.map((one) => one.disconnect()))),
  }
}

/** Begins a transaction that writes `value` to both topics, and commits `offset` for a group. */
async function begin(producer: kafkajs.Producer, value: string, offset?: string) {
  const transaction = await producer.transaction()
  for (const topic of topics) await transaction.send({ topic, messages: [{ value, timestamp }] })
  if (offset !== undefined) {
    const consumed = [{ topic: 'orders', partitions: [{ partition: 0, offset }] }]
    await transaction.sendOffsets({ consumerGroupId: 'billing', topics: consumed })
  }
  return transaction
}

/** The first offsets of the open transactions. A running broker would abort them, since their timeout has passed. */
async function openTransactions(directory: string) {
  await using storage = await openPartitionStorage({ path: join(directory, 'node-1', 'partitions') })
  const firstOffsets: Record<string, number[]> = {}
  for (const name of (await storage.names()).toSorted().filter((one) => /-\d+$/.test(one))) {
    const log = await storage.open(name)
    firstOffsets[name] = decodeCheckpoint(log.checkpoint).transactions.map(({ firstOffset }) => firstOffset)
    await log.close()
  }
  return firstOffsets
}

/** Lets a transaction time out. kafkajs cannot resume a producer, so this sends the requests itself. */
async function timeOut({ bootstrapServers }: KafkaCluster) {
  using client = await wireClient(bootstrapServers[0]!)
  const transactionalId = 'late'
  const { producerId, producerEpoch } = await client.request(InitProducerId, {
    transactionalId,
    transactionTimeoutMs: 1,
  })
  const request = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: 'orders', partitions: [0] }],
  }
  await client.request(AddPartitionsToTxn, request, 3)
  await until(async () => {
    const { transactionStates } = await client.request(DescribeTransactions, {
      transactionalIds: [transactionalId],
    })
    return transactionStates[0]?.transactionState === 'CompleteAbort'
  })
  return { transactionalId, producerId, producerEpoch }
}

/** Only the record of the timeout lets the producer continue from its earlier epoch. */
async function resume({ bootstrapServers }: KafkaCluster, producer: Awaited<ReturnType<typeof timeOut>>) {
  using client = await wireClient(bootstrapServers[0]!)
  const { errorCode, producerEpoch } = await client.request(InitProducerId, {
    ...producer,
    transactionTimeoutMs: 1_000,
  })
  assert.equal(errorCode, KafkaCode.NONE)
  return producerEpoch
}

/** Segment files with interleaved transactions: committed, aborted, timed out, and one that is open. */
export const transactions: Fixture = {
  async write(path) {
    await using cluster = await start(path)
    {
      await using client = connect(cluster)
      const [first, second] = [await client.producer('first'), await client.producer('second')]
      await (await begin(first, 'committed', '1')).commit()
      const aborted = await begin(first, 'aborted', '2')
      await (await begin(second, 'committed inside the aborted one')).commit()
      await aborted.abort()
      await begin(first, 'open', '3')
      await (await begin(second, 'aborted after the open one')).abort()
      await (await begin(second, 'committed after the open one')).commit()
      // A new transaction begins only when the markers of the previous one are written.
      await (await client.producer('second')).transaction()
    }
    writeFileSync(join(path, timedOutFile), JSON.stringify(await timeOut(cluster)))
    await cluster.stop(1)
  },
  async read(path) {
    const contents: Record<string, unknown> = { open: await openTransactions(path) }
    await using cluster = await start(path)
    await using client = connect(cluster)
    // The new producer aborts the open transaction, unless its timeout has done so.
    await (await begin(await client.producer('first'), 'last')).commit()
    await Promise.all(
      topics.map(async (topic) => {
        const [committed, all] = await Promise.all([false, true].map((each) => client.consume(topic, each)))
        contents[topic] = { committed, all }
      }),
    )
    if (existsSync(join(path, timedOutFile)))
      contents['resumedEpoch'] = await resume(
        cluster,
        JSON.parse(readFileSync(join(path, timedOutFile), 'utf8')),
      )
    const admin = await client.admin()
    return { ...contents, billing: await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] }) }
  },
}
