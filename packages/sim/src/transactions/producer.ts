import { encodeBatch, kafkaCodeName } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import { type Clients, groupCoordinator, leaderOf, type Route, transactionCoordinator } from './clients.ts'
import type { Transaction, TransactionHistory } from './history.ts'

/** The partitions of the workload. */
export const partitions = [
  ['plain', 0],
  ['plain', 1],
  ['compacted', 0],
] as const

/** The group that a producer commits offsets for has its transactional id. */
export const transactionalIds = ['a', 'b', 'c'] as const

const timedOut = 'no response'
const lateRate = 0.04
const retriable = /COORDINATOR|CONCURRENT|NOT_LEADER|NOT_ENOUGH|TIMED_OUT|STORAGE|UNKNOWN_TOPIC/

/** One session of a transactional producer. Another session with the same id fences it. */
export class Session {
  readonly #clients: Clients
  readonly #history: TransactionHistory
  readonly #isKip890: boolean
  readonly #coordinator: Route
  readonly #producer: { readonly transactionalId: string; producerId: number; producerEpoch: number }
  readonly #sequences = new Map<string, number>()
  /** A request may still arrive. Under the original protocol, only a new epoch keeps it out of the next transaction. */
  #hasTimedOut = false

  constructor(clients: Clients, history: TransactionHistory, transactionalId: string) {
    this.#clients = clients
    this.#history = history
    this.#isKip890 = clients.options.random.chance(0.5)
    this.#coordinator = transactionCoordinator(transactionalId)
    this.#producer = { transactionalId, producerId: -1, producerEpoch: -1 }
  }

  /** Runs transactions until one fails, or is abandoned as if the producer had crashed. */
  async run(): Promise<void> {
    const { options, weather } = this.#clients
    const transactionTimeoutMs = Math.ceil(options.fetchTimeoutMs * options.random.pick([4, 12]))
    const started = await this.#retry(async () => {
      const response = await this.#clients.request(this.#coordinator, api.InitProducerId, 5, {
        ...this.#producer,
        transactionTimeoutMs,
      })
      if (response?.errorCode === 0) this.#continueAs(response)
      return response?.errorCode
    })
    let continues = started === 'NONE'
    while (continues && !weather.isCalm) {
      continues = (await this.#transact()) && (this.#isKip890 || !this.#hasTimedOut)
      await this.#clients.sleep(options.random.pick([0, 0, 1]))
    }
  }

  async #transact(): Promise<boolean> {
    const { random, monitor } = this.#clients.options
    const transaction = this.#history.begin(this.#producer.transactionalId)
    const chosen = random.shuffled([...partitions]).slice(random.upTo(partitions.length))
    const writes = chosen.map(([topic, partition]) => this.#write(transaction, topic, partition))
    if (random.chance(0.5)) writes.push(this.#commitOffset(transaction))
    const isComplete = (await Promise.all(writes)).every(Boolean)
    if (random.chance(0.04)) {
      monitor.reach.transactionsAbandoned += 1
      return false
    }
    const committed = isComplete && random.chance(0.75)
    if (committed) this.#history.ended(transaction, 'committing')
    const request = { ...this.#producer, committed }
    const result = await this.#retry(async () => {
      const response = await this.#clients.request(
        this.#coordinator,
        api.EndTxn,
        this.#isKip890 ? 5 : 4,
        request,
        lateRate,
      )
      if (response?.errorCode === 0 && this.#isKip890) this.#continueAs(response)
      return response?.errorCode
    })
    if (result === 'PRODUCER_FENCED') monitor.reach.producersFenced += 1
    if (result !== 'NONE') return false
    monitor.reach[committed ? 'transactionsCommitted' : 'transactionsAborted'] += 1
    monitor.check(() => this.#history.ended(transaction, committed ? 'committed' : 'aborted'))
    // After a failed batch, the partition's sequence is unknown.
    return isComplete || this.#isKip890
  }

  async #write(transaction: Transaction, topic: string, partition: number): Promise<boolean> {
    const { random, monitor, fetchTimeoutMs } = this.#clients.options
    const name = `${topic}-${partition}`
    if (!this.#isKip890 && (await this.#retry(() => this.#addPartition(topic, partition))) !== 'NONE')
      return false
    for (let count = 1 + random.upTo(2); count > 0; count--) {
      const baseSequence = this.#sequences.get(name) ?? 0
      this.#sequences.set(name, baseSequence + 1)
      const [key, value] = [`key-${random.upTo(6)}`, `${transaction.number}:${name}:${count}`]
      const header = { ...this.#producer, baseSequence, isTransactional: true }
      const records = encodeBatch([{ key: Buffer.from(key), value: Buffer.from(value) }], header)
      const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }]
      const request = { ...this.#producer, acks: -1, timeoutMs: Math.ceil(fetchTimeoutMs), topicData }
      const attempt = async (): Promise<number | undefined> => {
        const response = await this.#clients.request(
          leaderOf(topic, partition),
          api.Produce,
          this.#isKip890 ? 12 : 11,
          request,
          lateRate,
        )
        const { errorCode, baseOffset: offset = -1 } = response?.responses[0]?.partitionResponses[0] ?? {}
        if (errorCode === 0) monitor.check(() => void this.#history.wrote(name, { offset, key, value }))
        return errorCode
      }
      // A producer that gives up aborts, and its batch can arrive after the marker.
      if ((await this.#retry(attempt, random.pick([1, 6]))) !== 'NONE') return false
    }
    return true
  }

  async #addPartition(name: string, partition: number): Promise<number | undefined> {
    const response = await this.#clients.request(this.#coordinator, api.AddPartitionsToTxn, 3, {
      v3AndBelowTransactionalId: this.#producer.transactionalId,
      v3AndBelowProducerId: this.#producer.producerId,
      v3AndBelowProducerEpoch: this.#producer.producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [partition] }],
    })
    return response?.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode
  }

  async #commitOffset(transaction: Transaction): Promise<boolean> {
    const clients = this.#clients
    const topics = [
      { name: 'plain', partitions: [{ partitionIndex: 0, committedOffset: transaction.number }] },
    ]
    const request = { ...this.#producer, groupId: this.#producer.transactionalId, topics }
    const add = async (): Promise<number | undefined> =>
      (await clients.request(this.#coordinator, api.AddOffsetsToTxn, 4, request))?.errorCode
    if (!this.#isKip890 && (await this.#retry(add)) !== 'NONE') return false
    const result = await this.#retry(async () => {
      const response = await clients.request(
        groupCoordinator(request.groupId),
        api.TxnOffsetCommit,
        this.#isKip890 ? 5 : 4,
        request,
        lateRate,
      )
      return response?.topics[0]?.partitions[0]?.errorCode
    })
    return (transaction.hasOffsets = result === 'NONE')
  }

  #continueAs({
    producerId,
    producerEpoch,
  }: {
    readonly producerId: number
    readonly producerEpoch: number
  }): void {
    Object.assign(this.#producer, { producerId, producerEpoch })
    this.#sequences.clear()
  }

  /** @returns the name of the last attempt's error code */
  async #retry(attempt: () => Promise<number | undefined>, attempts = 6): Promise<string> {
    for (let left = attempts - 1; ; left--) {
      const code = await attempt()
      const result = code === undefined ? timedOut : kafkaCodeName(code)
      this.#hasTimedOut ||= code === undefined
      if (left === 0 || (code !== undefined && !retriable.test(result))) return result
      await this.#clients.sleep(0.3)
    }
  }
}
