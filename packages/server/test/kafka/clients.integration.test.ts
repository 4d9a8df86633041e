// Virtual time.
import * as platformatic from '@platformatic/kafka'
import { until } from '@quorate/testkit'
import kafkajsModule from 'kafkajs'
import { compressions } from '@quorate/kafka-protocol'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { kafkajs } from './support/requests.ts'

const kafka = await startKafka({ brokers: 3, configs: { 'num.partitions': 4, 'min.insync.replicas': 2 } })
t.teardown(() => kafka.close())
const numbers = (count: number, from = 0) => Array.from({ length: count }, (_, index) => from + index)
const sorted = (values: readonly number[]) => values.toSorted((a, b) => a - b)

t.test(
  'kafkajs produces, shares a topic between two consumers, and resumes at committed offsets',
  async (t) => {
    const client = kafkajs(kafka)
    const [admin, producer] = [client.admin(), client.producer({ idempotent: true })]
    await Promise.all([admin.connect(), producer.connect()])
    t.teardown(() => Promise.all([admin.disconnect(), producer.disconnect()]))
    const send = (values: number[]) =>
      producer.send({
        topic: 'js',
        compression: kafkajsModule.CompressionTypes.GZIP,
        messages: values.map((value) => ({ partition: value % 4, value: String(value) })),
      })
    const start = async () => {
      const values: number[] = []
      const consumer = client.consumer({ groupId: 'js', heartbeatInterval: 50, maxWaitTimeInMs: 50 })
      await consumer.connect()
      await consumer.subscribe({ topic: 'js', fromBeginning: true })
      await consumer.run({ eachMessage: async ({ message }) => void values.push(Number(message.value)) })
      return { consumer, values }
    }
    const first = await start()
    const second = await start()
    await send(numbers(100))
    await until(() => first.values.length + second.values.length >= 100)
    t.same([first.values.length, second.values.length], [50, 50])
    t.same(sorted([...first.values, ...second.values]), numbers(100))
    t.has((await admin.describeGroups(['js'])).groups, [{ state: 'Stable', members: { length: 2 } }])
    await Promise.all([first.consumer.disconnect(), second.consumer.disconnect()])

    await send(numbers(8, 100))
    const third = await start()
    await until(() => third.values.length >= 8)
    await third.consumer.disconnect()
    t.same(sorted(third.values), numbers(8, 100))
  },
)

t.test('@platformatic/kafka produces with every codec and consumes in a group', async (t) => {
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
    serializers: platformatic.stringSerializers,
  })
  const consumer = new platformatic.Consumer({
    ...options,
    groupId: 'plt',
    maxWaitTime: 100,
    deserializers: platformatic.stringDeserializers,
  })
  t.teardown(() => Promise.all([producer.close(), consumer.close(true)]))
  for (const [index, compression] of compressions.entries()) {
    const messages = numbers(20, 20 * index).map((value) => ({
      topic: 'plt',
      key: `k${value}`,
      value: String(value),
    }))
    await producer.send({ messages, compression })
  }
  const values: number[] = []
  for await (const message of await consumer.consume({
    topics: ['plt'],
    mode: 'earliest',
    autocommit: false,
  })) {
    await message.commit()
    if (values.push(Number(message.value)) === 100) break
  }
  t.same(sorted(values), numbers(100))
  const committed = await consumer.listCommittedOffsets({
    topics: [{ topic: 'plt', partitions: numbers(4) }],
  })
  t.equal(
    committed.get('plt')!.reduce((sum, offset) => sum + offset),
    100n,
  )
})
