import type { Consumer, Store, StoredEvent } from '@quorate/store'
import { Kafka, logLevel, Partitioners, type Producer } from 'kafkajs'
import type { shop } from './shop.ts'

const [id, topic] = ['shop-relay', 'shop-events']

/** A producer, and the offset of the last event that Kafka has. */
interface Session {
  readonly producer: Producer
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
  const createPartitioner = Partitioners.DefaultPartitioner
  const producer = kafka.producer({
    transactionalId: id,
    idempotent: true,
    maxInFlightRequests: 1,
    createPartitioner,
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
    return { producer, signal, sent }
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
  await transaction.send({ topic, messages })
  await transaction.sendOffsets({
    consumerGroupId: id,
    topics: [{ topic, partitions: [{ partition: 0, offset: String(last) }] }],
  })
  await transaction.commit()
  session.sent = last
}
