import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '@quorate/testkit'
import type { Random } from '../../random.ts'
import { withAdmin } from '../cluster.ts'
import { type OffsetRead, type Transaction, valuesOf } from './history.ts'
import type { NewProducer, Producer } from './producers.ts'

/** The writers' topics and their numbers of partitions. */
export const inputs = { plain: 6, compacted: 2 }
const timeoutMs = 10_000

export interface WriterOptions {
  /** Also its transactional id and its group. */
  readonly name: string
  readonly newProducer: NewProducer
  readonly brokers: readonly string[]
  readonly random: Random
  readonly log: (line: string) => void
}

/** Commits, aborts and abandons transactions, and fences its own producers, one transaction at a time. */
export class Writer {
  readonly transactions: Transaction[] = []
  readonly offsetReads: OffsetRead[] = []
  readonly violations: string[] = []
  readonly counts = { commits: 0, aborts: 0, abandoned: 0, fenced: 0 }
  readonly #options: WriterOptions
  #producer: Producer | undefined
  /** A committed key of each compacted partition. Aborted records reuse it, and must not replace its record. */
  readonly #keys = new Map<number, string>()

  constructor(options: WriterOptions) {
    this.#options = options
  }

  async run(signal: AbortSignal): Promise<void> {
    const { random, log, name } = this.#options
    while (!signal.aborted) {
      try {
        this.#producer ??= await this.#resume()
        const percent = random.between(1, 100)
        if (percent <= 70) await this.#commit(this.#producer)
        else if (percent <= 95) await this.#abort(this.#producer)
        else if (percent <= 99) await this.#fence(this.#producer)
        else await this.#abandon()
      } catch (error) {
        log(`${name}.${this.transactions.length}: ${String(error)}`)
        await this.#producer?.close()
        this.#producer = undefined
        await sleep(200)
      }
      await sleep(random.between(0, 100))
    }
    await this.#producer?.close()
    await eventually(`${name} ends its last transaction`, async () => {
      await (await this.#resume()).close()
      return true
    })
  }

  async #commit(producer: Producer): Promise<void> {
    const { transaction, keys } = await this.#write(producer, true)
    transaction.outcome = 'unknown'
    await producer.commit()
    transaction.outcome = 'committed'
    this.counts.commits += 1
    for (const [partition, key] of keys) this.#keys.set(partition, key)
  }

  async #abort(producer: Producer): Promise<void> {
    await this.#write(producer, false)
    await producer.abort()
    this.counts.aborts += 1
  }

  /** The fenced producer tries to add a record, or to commit. */
  async #fence(zombie: Producer): Promise<void> {
    const { name, random } = this.#options
    const { transaction } = await this.#write(zombie, false)
    this.#producer = await this.#resume()
    const value = valuesOf(transaction)[0]!
    const late = { topic: 'plain', partition: random.between(0, inputs.plain - 1), key: value, value }
    const isCommit = random.chance(50)
    await (isCommit ? zombie.commit() : zombie.send(late)).then(
      () =>
        this.violations.push(
          `not fenced: ${name}.${transaction.number} could ${isCommit ? 'commit' : 'send'}`,
        ),
      () => (this.counts.fenced += 1),
    )
    await zombie.close()
  }

  /** The transactional id is never used again, so only the coordinator's timeout ends the transaction. */
  async #abandon(): Promise<void> {
    const { name, newProducer } = this.#options
    const producer = newProducer(`${name}-${this.transactions.length}`, 1_000)
    try {
      await producer.open()
      await this.#write(producer, false)
      this.counts.abandoned += 1
    } finally {
      await producer.close()
    }
  }

  async #write(producer: Producer, willCommit: boolean) {
    const { name, random } = this.#options
    const [number, size] = [this.transactions.length + 1, random.between(1, 6)]
    const transaction: Transaction = { writer: name, number, size, outcome: 'aborted' }
    this.transactions.push(transaction)
    const keys = new Map<number, string>()
    await producer.begin()
    for (const value of valuesOf(transaction)) {
      const topic = random.chance(25) ? 'compacted' : 'plain'
      const partition = random.between(0, inputs[topic] - 1)
      const key = willCommit ? value : (this.#keys.get(partition) ?? value)
      if (topic === 'compacted') keys.set(partition, key)
      await producer.send({ topic, partition, key, value })
    }
    await producer.sendOffset(name, 'plain', number)
    return { transaction, keys }
  }

  /** Opens a producer, which ends the previous transaction, and reads the committed offset. */
  async #resume(): Promise<Producer> {
    const { name, newProducer, brokers } = this.#options
    const producer = newProducer(name, timeoutMs)
    try {
      await producer.open()
      const [topic] = await withAdmin(brokers, (admin) =>
        admin.fetchOffsets({ groupId: name, topics: ['plain'] }),
      )
      const offset = Number(topic!.partitions.find(({ partition }) => partition === 0)!.offset)
      this.offsetReads.push({ writer: name, before: this.transactions.length + 1, offset })
      return producer
    } catch (error) {
      await producer.close()
      throw error
    }
  }
}
