import { setTimeout as delay } from 'node:timers/promises'
import { eventually } from '@quorate/testkit'
import { type Consumer, Kafka, logLevel, Partitioners } from 'kafkajs'
import { withAdmin } from '../kafka/cluster.ts'
import { checkHistory, type Placed } from '../kafka/history.ts'

/** The topics of the metadata clients have other names. */
const topic = 'records'
const numPartitions = 6

/** What the Kafka clients saw. */
export interface RecordResult {
  readonly acknowledged: number
  readonly consumed: number
  readonly violations: readonly string[]
}

/** Produces with acks=all and consumes in a group until `signal` aborts, then compares both with the whole topic. */
export async function produceAndConsume(
  brokers: readonly string[],
  signal: AbortSignal,
): Promise<RecordResult> {
  const configEntries = [{ name: 'min.insync.replicas', value: String(Math.min(2, brokers.length)) }]
  const topics = [{ topic, numPartitions, replicationFactor: Math.min(3, brokers.length), configEntries }]
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
  const retry = { initialRetryTime: 50, maxRetryTime: 500, retries: 100 }
  const kafka = new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING, retry })
  const [consumed, log]: [Placed[], Placed[]] = [[], []]
  const consumers = [await consume(kafka, 'group', consumed)]
  try {
    const acknowledged = await produce(kafka, signal)
    consumers.push(await consume(kafka, 'final-read', log))
    await eventually('the consumers reach the end', async () => {
      const ends = await withAdmin(brokers, (admin) => admin.fetchTopicOffsets(topic))
      return [log, consumed].every((records) =>
        ends.every(({ partition, high }) =>
          records.some((one) => one.partition === partition && one.offset === Number(high) - 1),
        ),
      )
    })
    const violations = checkHistory({ acknowledged, consumed, log })
    return { acknowledged: acknowledged.length, consumed: consumed.length, violations }
  } finally {
    await Promise.all(consumers.map((consumer) => consumer.disconnect()))
  }
}

async function produce(kafka: Kafka, signal: AbortSignal): Promise<Placed[]> {
  const acknowledged: Placed[] = []
  // A failed send is not retried, and may be stored late. So its successors count as a new producer.
  for (let generation = 0; !signal.aborted; generation++) {
    const producer = kafka.producer({
      retry: { retries: 0 },
      createPartitioner: Partitioners.DefaultPartitioner,
    })
    try {
      await producer.connect()
      for (let sequence = 0; !(signal.aborted as boolean); sequence++) {
        const message = { partition: sequence % numPartitions, value: `${generation}.${sequence}` }
        const [result] = await producer.send({ topic, acks: -1, messages: [message] })
        acknowledged.push({ ...message, offset: Number(result!.baseOffset) })
      }
    } catch {
      await delay(100)
    } finally {
      await producer.disconnect()
    }
  }
  return acknowledged
}

async function consume(kafka: Kafka, groupId: string, received: Placed[]): Promise<Consumer> {
  const consumer = kafka.consumer({
    groupId,
    sessionTimeout: 6_000,
    heartbeatInterval: 1_000,
    maxWaitTimeInMs: 200,
  })
  // Otherwise the campaign reports only that this consumer has not reached the end.
  consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
    if (!restart) console.error(`the consumer of '${groupId}' has stopped:`, error)
  })
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    async eachMessage({ partition, message }) {
      received.push({ partition, offset: Number(message.offset), value: String(message.value) })
    },
  })
  return consumer
}
