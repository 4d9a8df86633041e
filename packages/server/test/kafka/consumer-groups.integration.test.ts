// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka'
import t from 'tap'
import { commandOutputs } from '../../src/admin/outputs.ts'
import { type KafkaCluster, startKafka } from '../../src/embedded/index.ts'
import { run } from '../cli/quorate.ts'

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await delay(20)
}

async function consume({ bootstrapServers }: KafkaCluster, values: string[]) {
  const consumer = new Consumer({
    clientId: 'billing',
    groupId: 'billing',
    groupProtocol: 'consumer',
    bootstrapBrokers: bootstrapServers,
    deserializers: stringDeserializers,
    retries: 100,
    retryDelay: 50,
  })
  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    maxWaitTime: 100,
  })
  stream.on('data', ({ value }) => values.push(value))
  return {
    partitions: () => consumer.assignments?.flatMap(({ partitions }) => partitions) ?? [],
    close: () => consumer.close(true),
  }
}

t.test('@platformatic/kafka consumers share a topic, and one takes over from the other', async (t) => {
  await using kafka = await startKafka({ topics: [{ name: 'orders', partitions: 4 }] })
  const producer = new Producer({
    clientId: 'shop',
    bootstrapBrokers: kafka.bootstrapServers,
    serializers: stringSerializers,
  })
  const send = (round: string) =>
    producer.send({
      messages: [0, 1, 2, 3].map((partition) => ({ topic: 'orders', partition, value: round + partition })),
    })
  const groups = (...args: string[]) => run(['groups', ...args, '--bootstrap', kafka.bootstrapServers[0]!])
  const values: string[] = []
  const first = await consume(kafka, values)
  await until(() => first.partitions().length === 4)
  const second = await consume(kafka, values)
  await until(() => first.partitions().length === 2 && second.partitions().length === 2)
  t.same(new Set([...first.partitions(), ...second.partitions()]).size, 4)
  await send('a')
  await until(() => new Set(values).size === 4)

  t.match((await groups()).stdout, /^billing +Stable +2 +4 +\d+ +consumer$/m)
  const [group] = commandOutputs['groups describe'].parse(
    JSON.parse((await groups('describe', 'billing', '--json')).stdout),
  )
  t.same(
    new Set(group!.partitions.map(({ memberId }) => memberId)),
    new Set(group!.members.map(({ memberId }) => memberId)),
  )

  await first.close()
  await until(() => second.partitions().length === 4)
  await send('b')
  await until(() => new Set(values).size === 8)
  await Promise.all([second.close(), producer.close()])
  t.match((await groups()).stdout, /^billing +Empty +0 +4 +\d+ +consumer$/m)
})
