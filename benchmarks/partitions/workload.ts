import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, until } from '@quorate/testkit'
import { Kafka, logLevel, type PartitionMetadata, Partitioners, type Producer } from 'kafkajs'
import { withAdmin } from '../../torture/kafka/cluster.ts'

const partitionsOfTopic = 100
const topicsAtOnce = 10
const topicsOfConsumer = 50
const timeout = 600_000

/** A client that waits out a stall or a failover, and retries soon enough not to lengthen it. */
function patientClient(brokers: readonly string[]): Kafka {
  const retry = { retries: 2_000, initialRetryTime: 100, maxRetryTime: 300 }
  return new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING, connectionTimeout: 30_000, retry })
}

async function producerOf(brokers: readonly string[]): Promise<Producer> {
  const producer = patientClient(brokers).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    allowAutoTopicCreation: false,
    retry: { retries: 2_000, initialRetryTime: 100, maxRetryTime: 300 },
  })
  await producer.connect()
  return producer
}

export async function createTopics(
  brokers: readonly string[],
  names: readonly string[],
  numPartitions: number,
) {
  const topics = names.map((topic) => ({ topic, numPartitions, replicationFactor: 3 }))
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, timeout, waitForLeaders: false }), timeout)
}

type PartitionState = Pick<PartitionMetadata, 'isr' | 'leader'>

/** kafkajs fails a request if any partition has no leader, and only that partition is then returned. */
async function statesOf(broker: string, topics: string[]): Promise<PartitionState[]> {
  try {
    const found = await withAdmin([broker], (admin) => admin.fetchTopicMetadata({ topics }), timeout)
    return found.topics.flatMap(({ partitions }) => partitions)
  } catch (error) {
    if (String(error).includes('no leader for this topic-partition')) return [{ leader: -1, isr: [] }]
    throw error
  }
}

function chunks<Item>(items: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) =>
    items.slice(at * size, (at + 1) * size),
  )
}

/** Topics of 100 partitions with three replicas. Every partition gets the same number of records. */
export class Topics implements AsyncDisposable {
  readonly #brokers: readonly string[]
  readonly #names: readonly string[]
  /** The size of each record of a partition. */
  readonly #sizes: number[] = []
  #producer: Producer | undefined

  constructor(brokers: readonly string[], partitions: number) {
    this.#brokers = brokers
    this.#names = Array.from({ length: partitions / partitionsOfTopic }, (_, index) => `topic-${index}`)
  }

  async create(): Promise<void> {
    for (const names of chunks(this.#names, topicsAtOnce))
      await createTopics(this.#brokers, names, partitionsOfTopic)
    for (const broker of this.#brokers) await this.untilAll(broker, ({ leader }) => leader >= 0)
  }

  /** Writes one record to every partition, to 1,000 at a time. */
  async write(bytes: number): Promise<void> {
    const producer = (this.#producer ??= await producerOf(this.#brokers))
    const number = this.#sizes.push(bytes) - 1
    for (const names of chunks(this.#names, topicsAtOnce)) {
      let unsent = names.flatMap((topic) =>
        Array.from({ length: partitionsOfTopic }, (_, partition) => ({ topic, partition })),
      )
      // After a change of leaders, kafkajs resolves without sending to a broker that has responded for its other partitions.
      while (unsent.length > 0) {
        const topicMessages = Array.from(
          Map.groupBy(unsent, ({ topic }) => topic),
          ([topic, ofTopic]) => ({
            topic,
            messages: ofTopic.map(({ partition }) => ({
              partition,
              value: this.#valueOf(topic, partition, number),
            })),
          }),
        )
        const responses = await producer.sendBatch({ topicMessages, acks: -1, timeout })
        const acknowledged = new Set(responses.map(({ topicName, partition }) => `${topicName} ${partition}`))
        unsent = unsent.filter(({ topic, partition }) => !acknowledged.has(`${topic} ${partition}`))
      }
    }
  }

  /** Waits until `broker` has reported each partition as wanted. It asks for few at a time, to leave the CPU to the cluster. */
  async untilAll(broker: string, isWanted: (partition: PartitionState) => boolean): Promise<void> {
    for (const topics of chunks(this.#names, topicsAtOnce))
      await eventually(
        `${broker} reports ${topics[0]} as wanted`,
        async () => (await statesOf(broker, topics)).every(isWanted),
        { timeoutMs: timeout, maxPauseMs: 500 },
      )
  }

  /** Reads every record. A retry may have repeated one. @throws Error if one is missing or wrong */
  async verify(): Promise<void> {
    for (const topics of chunks(this.#names, topicsOfConsumer)) {
      const consumer = patientClient(this.#brokers).consumer({ groupId: topics[0]!, sessionTimeout: 120_000 })
      await using _connected = { [Symbol.asyncDispose]: () => consumer.disconnect() }
      const counts = new Map<string, number>()
      let missing = topics.length * partitionsOfTopic * this.#sizes.length
      let wrong: string | undefined
      await consumer.subscribe({ topics, fromBeginning: true })
      await consumer.run({
        autoCommit: false,
        eachBatch: async ({ batch: { topic, partition, messages } }) => {
          const name = `${topic}-${partition}`
          for (const { value, offset } of messages) {
            const count = counts.get(name) ?? 0
            const is = (number: number): boolean => String(value) === this.#valueOf(topic, partition, number)
            if (is(count)) {
              counts.set(name, count + 1)
              missing--
            } else if (!is(count - 1)) wrong ??= `${name} has a wrong record at offset ${offset}`
          }
        },
      })
      await until(() => missing === 0 || wrong !== undefined, { timeoutMs: timeout })
      if (wrong !== undefined) throw new Error(wrong)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#producer?.disconnect()
  }

  #valueOf(topic: string, partition: number, number: number): string {
    return `${topic} ${partition} ${number}`.padEnd(this.#sizes[number] ?? 0, '.')
  }
}

/** Writes to a topic of its own five times a second, and notes its longest wait. */
export class OtherProducer implements AsyncDisposable {
  readonly #producer: Producer
  readonly #running: Promise<void>
  #sending: Promise<void> | undefined
  #longestMs = 0
  #isClosed = false

  private constructor(producer: Producer) {
    this.#producer = producer
    this.#running = this.#run()
  }

  static async start(brokers: readonly string[]): Promise<OtherProducer> {
    await createTopics(brokers, ['other'], 3)
    const producer = await producerOf(brokers)
    await eventually('the other topic takes writes', () => OtherProducer.#send(producer))
    return new OtherProducer(producer)
  }

  /** The longest wait since the last call, in seconds. It waits for the write in flight. */
  async takePause(): Promise<number> {
    await this.#sending
    const seconds = this.#longestMs / 1_000
    this.#longestMs = 0
    return seconds
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await this.#running
    await this.#producer.disconnect()
  }

  /** Each broker leads one of the partitions. */
  static #send(producer: Producer): Promise<unknown> {
    const messages = [0, 1, 2].map((partition) => ({ partition, value: 'other' }))
    return producer.send({ topic: 'other', messages, acks: -1, timeout })
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      const startMs = performance.now()
      this.#sending = OtherProducer.#send(this.#producer).then(() => {
        this.#longestMs = Math.max(this.#longestMs, performance.now() - startMs)
      })
      await Promise.all([this.#sending, sleep(200)])
    }
  }
}
