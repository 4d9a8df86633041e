import type { Consumer, Store, StoredEvent } from '@quorate/store'
import { Kafka, logLevel, type Message, Partitioners, type PartitionMetadata, type Producer } from 'kafkajs'
import type { shop } from './shop.ts'

const [id, topic] = ['shop-relay', 'shop-events']

/** A producer, and the offset of the last event that Kafka has. */
interface Session {
  readonly producer: Producer
  readonly partitionOf: (message: Message) => number
  readonly signal: AbortSignal
  sent: number
}

/**
 * Publishes every event exactly once, for consumers with `read_committed`. The store delivers an event at least once, so each
 * Kafka transaction also commits the offset of its last event for a group, and the relay skips what that offset covers.
 */
export async function relay(store: Store<typeof shop>, brokers: string[]): Promise<Consumer> {
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
  let session: Session | undefined
  const end = async (): Promise<void> => {
    const { producer } = session ?? {}
    session = undefined
    await producer?.disconnect()
  }
  return store.consume(
    'kafka',
    {},
    async (events, { signal }) => {
      // Another process may have held the relay since the last batch.
      if (session?.signal !== signal) await end()
      try {
        session ??= await begin(kafka, signal, events[0]!)
        const { sent } = session
        const unsent = events.filter(({ offset }) => offset > sent)
        if (unsent.length > 0) await send(session, unsent)
      } catch (error) {
        // After a timeout, a producer does not know the outcome of its transaction.
        await end()
        throw error
      }
    },
    { batch: 500, retries: Infinity, drainMs: 5_000 },
  )
}

async function begin(kafka: Kafka, signal: AbortSignal, next: StoredEvent): Promise<Session> {
  const partitioner = Partitioners.DefaultPartitioner()
  let partitionMetadata: PartitionMetadata[]
  const partitionOf = (message: Message): number => partitioner({ topic, partitionMetadata, message })
  const producer = kafka.producer({
    transactionalId: id,
    idempotent: true,
    maxInFlightRequests: 1,
    // Only a partitioner sees the producer's metadata, from which the relay learns of added partitions.
    createPartitioner: () => (given) => {
      partitionMetadata = given.partitionMetadata
      return partitioner(given)
    },
  })
  const admin = kafka.admin()
  try {
    await Promise.all([producer.connect(), admin.connect()])
    // The first transaction fences the previous relay. Only after that is the offset final.
    await (await producer.transaction()).abort()
    const [found] = await admin.fetchOffsets({ groupId: id, topics: [topic] })
    const sent = Number(found?.partitions.find(({ partition }) => partition === 0)?.offset ?? -1)
    // Kafka deletes the offsets of a group after seven idle days. The store's position is then the only one.
    if (sent < 0 && next.offset > 1)
      process.emitWarning(`Kafka has no offset of ${id}; continuing at the event ${next.offset}`)
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
    partitionMetadata = topics[0]!.partitions
    return { producer, partitionOf, signal, sent }
  } catch (error) {
    await producer.disconnect()
    throw error
  } finally {
    await admin.disconnect()
  }
}

async function send(session: Session, events: readonly StoredEvent[]): Promise<void> {
  const last = events.at(-1)!.offset
  const transaction = await session.producer.transaction()
  const messages = events.map(({ offset, type, data, tags: [key] }) => ({
    key: key ?? null,
    value: JSON.stringify(data),
    headers: { offset: String(offset), type },
  }))
  // After a leader change, kafkajs can drop records of a call that spans partitions, and still resolve.
  for (const [partition, group] of Map.groupBy(messages, session.partitionOf)) {
    const results = await transaction.send({
      topic,
      messages: Array.from(group, (message) => ({ ...message, partition })),
    })
    // It also drops the records of a partition that its metadata lacks, as a lagging broker's may.
    if (results.length === 0) throw new Error(`the producer does not know partition ${partition} of ${topic}`)
  }
  await transaction.sendOffsets({
    consumerGroupId: id,
    topics: [{ topic, partitions: [{ partition: 0, offset: String(last) }] }],
  })
  await transaction.commit()
  session.sent = last
}
