// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { startKafka } from '@quorate/server/kafka'
import { openStore } from '@quorate/store'
import { eventually, until } from '@quorate/testkit'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t, { type Test } from 'tap'
import { relay } from '../src/relay.ts'
import { shop } from '../src/shop.ts'

const topic = 'shop-events'
/** The default of kafkajs. */
const metadataMaxAgeMs = 300_000
const products = Array.from({ length: 24 }, (_, index) => `product-${index}`)

interface Relayed {
  readonly offset: number
  readonly key: string
  readonly partition: number
}

/** A shop with its relay. */
async function start(t: Test, partitions: number, brokers = 1) {
  const opened = new AsyncDisposableStack()
  t.teardown(() => opened.disposeAsync())
  const kafka = opened.use(await startKafka({ brokers, topics: [{ name: topic, partitions }] }))
  const store = opened.use(
    await openStore(shop, { path: t.testdir(), history: 'permanent', logger: silentLogger }),
  )
  const client = new Kafka({ brokers: kafka.bootstrapServers, logLevel: logLevel.NOTHING })
  const admin = opened.adopt(client.admin(), (each) => each.disconnect())
  const offsets = async () => (await Array.fromAsync(store.events())).map(({ offset }) => offset)
  opened.use(await relay(store, kafka.bootstrapServers))

  /** Writes an event for each product, and waits until the relay has committed them. */
  async function restock(): Promise<void> {
    await Promise.all(products.map((product) => store.execute.restock({ product, quantity: 1 })))
    const last = String((await offsets()).at(-1))
    await eventually('the relay has committed', async () => {
      const [found] = await admin.fetchOffsets({ groupId: 'shop-relay' })
      return found?.partitions[0]?.offset === last
    })
  }

  /** The committed records, in the order of their events. */
  async function read(): Promise<Relayed[]> {
    const relayed: Relayed[] = []
    const consumer = client.consumer({ groupId: 'test', maxWaitTimeInMs: 500 })
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ partition, message: { key, headers } }) =>
        void relayed.push({ offset: Number(headers!['offset']), key: String(key), partition }),
    })
    await delay(2_000)
    await consumer.disconnect()
    return relayed.toSorted((a, b) => a.offset - b.offset)
  }

  return { kafka, offsets, restock, read }
}

/** The records that are not where kafkajs puts their keys in a topic with `length` partitions. */
function misplaced(relayed: readonly Relayed[], length: number): Relayed[] {
  const partitionOf = Partitioners.DefaultPartitioner()
  const healthy = { partitionErrorCode: 0, leader: 1, replicas: [1], isr: [1] }
  const partitionMetadata = Array.from({ length }, (_, partitionId) => ({ ...healthy, partitionId }))
  return relayed.filter(
    ({ key, partition }) =>
      partition !== partitionOf({ topic, partitionMetadata, message: { key, value: null } }),
  )
}

t.test('Kafka has each event once, in the partition of its key, although leaders change', async (t) => {
  const { kafka, offsets, restock, read } = await start(t, 6, 3)
  await restock()
  for (const partition of [0, 1, 2]) {
    // The former leader refuses its records after the new one has acknowledged those of other partitions.
    const held = kafka.injectFault({
      api: 'Produce',
      brokerId: kafka.leaderOf(topic, partition)!,
      delayMs: 1_000,
    })
    await Promise.all([restock(), until(() => held.hits > 0).then(() => kafka.moveLeader(topic, partition))])
  }
  await kafka.stop(1)
  await restock()
  await kafka.restart(1)

  const relayed = await read()
  t.same(
    relayed.map(({ offset }) => offset),
    await offsets(),
  )
  t.same(misplaced(relayed, 6), [])
})

t.test('a running relay uses added partitions', async (t) => {
  const { kafka, offsets, restock, read } = await start(t, 2)
  await restock()
  await kafka.store.execute.createPartitions({ topics: [{ name: topic, count: 6 }] })
  await restock()
  await delay(metadataMaxAgeMs)
  await restock()
  await restock()

  const relayed = await read()
  t.same(
    relayed.map(({ offset }) => offset),
    await offsets(),
  )
  t.same(misplaced(relayed.slice(-products.length), 6), [])
})

t.test("no event is lost when the producer's metadata has fewer partitions than before", async (t) => {
  const { kafka, offsets, restock, read } = await start(t, 6)
  await restock()
  await kafka.store.execute.deleteTopics({ topics: [{ name: topic }] })
  await kafka.store.execute.createTopics({ topics: [{ name: topic, numPartitions: 2 }] })
  await delay(metadataMaxAgeMs)
  await restock()

  t.same(
    (await read()).map(({ offset }) => offset),
    (await offsets()).slice(products.length),
  )
})
