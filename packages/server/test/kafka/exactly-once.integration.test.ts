// Virtual time.
import * as platformatic from '@platformatic/kafka'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { kafkajs } from './support/requests.ts'

const kafka = await startKafka({
  brokers: 3,
  sessionTimeoutMs: 2_000,
  configs: { 'num.partitions': 3, 'min.insync.replicas': 2 },
  settings: { offsetsTopicPartitions: 1, transactionsTopicPartitions: 1 },
})
t.teardown(() => kafka.close())
const client = kafkajs(kafka)
const count = 60
const numbers = Array.from({ length: count }, (_, index) => index)

async function fill(topic: string): Promise<void> {
  const producer = client.producer()
  await producer.connect()
  await producer.send({
    topic,
    messages: numbers.map((value) => ({ partition: value % 3, value: String(value) })),
  })
  await producer.disconnect()
}

/** Checks that a read_committed consumer sees every doubled number once, and that the group has consumed its input. */
async function assertDoubled(t: Test, name: string): Promise<void> {
  const [producer, admin] = [client.producer(), client.admin()]
  const consumer = client.consumer({ groupId: `${name}-check`, maxWaitTimeInMs: 50 })
  await Promise.all([producer.connect(), consumer.connect(), admin.connect()])
  await producer.send({
    topic: `${name}-out`,
    messages: [0, 1, 2].map((partition) => ({ partition, value: '-1' })),
  })
  const values: number[] = []
  await consumer.subscribe({ topic: `${name}-out`, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void values.push(Number(message.value)) })
  await until(() => values.filter((value) => value === -1).length === 3)
  t.same(
    values.toSorted((a, b) => a - b).slice(3),
    numbers.map((value) => 2 * value),
  )
  const [committed] = await admin.fetchOffsets({ groupId: name, topics: [`${name}-in`] })
  t.same(
    committed!.partitions.map(({ offset }) => Number(offset)),
    [20, 20, 20],
  )
  await Promise.all([producer.disconnect(), consumer.disconnect(), admin.disconnect()])
}

t.test(
  'kafkajs transforms each record once, although it aborts, crashes and loses its coordinator',
  async (t) => {
    await fill('js-in')
    const done = new Set<string>()
    /** Runs an instance of the application until it has begun `transactions`. The last one is left open. */
    const run = async (transactions: number): Promise<void> => {
      const producer = client.producer({ transactionalId: 'js', maxInFlightRequests: 1 })
      const consumer = client.consumer({ groupId: 'js', maxWaitTimeInMs: 50, heartbeatInterval: 100 })
      await Promise.all([producer.connect(), consumer.connect()])
      await consumer.subscribe({ topic: 'js-in', fromBeginning: true })
      await consumer.run({
        autoCommit: false,
        eachMessage: async ({ topic, partition, message }) => {
          const value = String(2 * Number(message.value))
          for (const outcome of Number(message.value) % 7 === 0 ? ['abort', 'commit'] : ['commit']) {
            if (transactions === 0) return
            const transaction = await producer.transaction()
            await transaction.send({ topic: 'js-out', messages: [{ value }] })
            const partitions = [{ partition, offset: String(Number(message.offset) + 1) }]
            await transaction.sendOffsets({ consumerGroupId: 'js', topics: [{ topic, partitions }] })
            if (--transactions === 0) return
            await transaction[outcome as 'commit']()
          }
          done.add(value)
        },
      })
      await until(() => transactions === 0 || done.size === count)
      await Promise.all([consumer.disconnect(), producer.disconnect()])
    }
    await run(20)
    const coordinator = kafka.leaderOf('__transaction_state')!
    await kafka.kill(coordinator)
    await until(() => ![coordinator, undefined].includes(kafka.leaderOf('__transaction_state')))
    await run(20)
    await kafka.restart(coordinator)
    await run(Infinity)
    await assertDoubled(t, 'js')
  },
)

t.test('@platformatic/kafka transforms each record once, although it aborts', async (t) => {
  await fill('plt-in')
  const options = {
    clientId: 'plt',
    bootstrapBrokers: kafka.bootstrapServers,
    autocreateTopics: true,
    retryDelay: 50,
    retries: 50,
  }
  const producer = new platformatic.Producer({
    ...options,
    idempotent: true,
    transactionalId: 'plt',
    serializers: platformatic.stringSerializers,
  })
  const consumer = new platformatic.Consumer({
    ...options,
    groupId: 'plt',
    maxWaitTime: 100,
    deserializers: platformatic.stringDeserializers,
  })
  t.teardown(() => Promise.all([producer.close(), consumer.close(true)]))
  let done = 0
  for await (const message of await consumer.consume({
    topics: ['plt-in'],
    mode: 'earliest',
    autocommit: false,
  })) {
    const value = String(2 * Number(message.value))
    for (const outcome of done % 7 === 0 ? ['abort', 'commit'] : ['commit']) {
      const transaction = await producer.beginTransaction()
      await transaction.addConsumer(consumer)
      await transaction.send({ messages: [{ topic: 'plt-out', key: value, value }] })
      await transaction.addOffset(message)
      await transaction[outcome as 'commit']()
    }
    if (++done === count) break
  }
  await assertDoubled(t, 'plt')
})
