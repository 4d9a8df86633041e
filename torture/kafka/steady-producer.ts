import { setTimeout as sleep } from 'node:timers/promises'
import { Partitioners, type Producer } from 'kafkajs'
import { clientOf } from './cluster.ts'

const intervalMs = 25

/** Writes the numbers from 0 to partition 0 of a topic with `acks=all`, one at a time and up to 40 a second, until it is disposed of. */
export class SteadyProducer implements AsyncDisposable {
  /** The numbers below this one are acknowledged. A retry may have stored one twice. */
  acknowledged = 0
  /** The longest time from the first attempt of a record to its acknowledgement. */
  longestWaitMs = 0
  readonly #producer: Producer
  readonly #running: Promise<void>
  #isStopped = false

  constructor(brokers: readonly string[], topic: string) {
    this.#producer = clientOf(brokers, 60_000).producer({
      createPartitioner: Partitioners.DefaultPartitioner,
    })
    this.#running = this.#run(topic)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true
    await this.#running
    await this.#producer.disconnect()
  }

  async #run(topic: string): Promise<void> {
    for (let sinceMs: number | undefined; !this.#isStopped; await sleep(intervalMs)) {
      sinceMs ??= performance.now()
      const messages = [{ partition: 0, value: String(this.acknowledged) }]
      // A failure shows as a wait.
      const isAcknowledged = await this.#producer
        .connect()
        .then(() => this.#producer.send({ topic, acks: -1, messages }))
        .then(
          () => true,
          () => false,
        )
      this.longestWaitMs = Math.max(this.longestWaitMs, Math.round(performance.now() - sinceMs))
      if (!isAcknowledged) continue
      this.acknowledged++
      sinceMs = undefined
    }
  }
}
