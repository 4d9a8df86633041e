import type { ControllerImage, Partition } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import type { Decoded, Encodable, KafkaApi } from '@quorate/kafka-protocol/codec'
import { Violation } from '../checks/violation.ts'
import type { ApplicationOptions } from '../cluster/application.ts'
import { type KafkaBroker, partitionOfKey } from '../records/kafka-broker.ts'
import type { Weather } from '../records/weather.ts'

/** Finds the partition whose leader serves a request. */
export type Route = (image: ControllerImage) => Partition | undefined

export function leaderOf(topic: string, partition: number): Route {
  return (image) => image.partitions.get([topicNamed(image, topic)?.topicId ?? '', partition])
}

export function transactionCoordinator(transactionalId: string): Route {
  return (image) => partitionOfKey(image, '__transaction_state', transactionalId)
}

export function groupCoordinator(groupId: string): Route {
  return (image) => partitionOfKey(image, '__consumer_offsets', groupId)
}

/** The time and the network of the Kafka clients, which run outside the nodes. */
export class Clients {
  readonly options: ApplicationOptions
  readonly weather: Weather
  /** The brokers whose processes exist. */
  brokers: readonly KafkaBroker[] = []
  #sleepers: { readonly dueMs: number; readonly wake: () => void }[] = []
  #nextDueMs = Infinity

  constructor(options: ApplicationOptions, weather: Weather) {
    this.options = options
    this.weather = weather
  }

  /** Runs a client for the rest of the run. */
  start(client: () => Promise<void>): void {
    client().catch((error: unknown) => this.#crashed(error))
  }

  /** Waits for about `timeouts` fetch timeouts. */
  sleep(timeouts: number): Promise<undefined> {
    const dueMs = this.options.monitor.nowMs + timeouts * this.options.fetchTimeoutMs
    this.#nextDueMs = Math.min(this.#nextDueMs, dueMs)
    return new Promise((resolve) => this.#sleepers.push({ dueMs, wake: () => resolve(undefined) }))
  }

  afterEvent(): void {
    const { nowMs } = this.options.monitor
    if (nowMs < this.#nextDueMs) return
    for (const { dueMs, wake } of this.#sleepers) if (dueMs <= nowMs) wake()
    this.#sleepers = this.#sleepers.filter(({ dueMs }) => dueMs > nowMs)
    this.#nextDueMs = Math.min(...this.#sleepers.map(({ dueMs }) => dueMs))
  }

  /**
   * Sends a request to any broker that takes itself for the leader, so deposed leaders get requests too.
   *
   * @param lateRate - how often the request arrives only after the client has given up
   * @returns undefined if there is no response in time
   */
  async request<Api extends KafkaApi>(
    route: Route,
    api: Api,
    version: number,
    body: Encodable<Api['request']>,
    lateRate = 0,
    signal?: AbortSignal,
  ): Promise<Decoded<Api['response']> | undefined> {
    const { random, fetchTimeoutMs, monitor } = this.options
    const leadersNow = (): KafkaBroker[] =>
      this.brokers.filter(({ broker, store }) => route(store.image)?.leader === broker.id)
    while (leadersNow().length === 0) await this.sleep(1)
    const target = random.pick(leadersNow())
    const { clock } = target.host
    const happens = (rate: number): boolean => !this.weather.isCalm && random.chance(rate)
    const isLate = happens(lateRate)
    if (isLate) monitor.reach.requestsDelayed += 1
    const response = new Promise<Decoded<Api['response']> | undefined>((resolve) => {
      clock.setTimer(fetchTimeoutMs * (isLate ? 2 + 4 * random() : random() / 50), () => {
        target.handle(api, version, body, undefined, signal).then(
          (result) =>
            happens(0.02) ||
            clock.setTimer(result === undefined ? fetchTimeoutMs / 2 : 0, () => resolve(result)),
          (error: unknown) => this.#crashed(error),
        )
      })
    })
    return Promise.race([response, this.sleep(2)])
  }

  #crashed(cause: unknown): void {
    const { stack } = cause as Error
    this.options.monitor.report(
      cause instanceof Violation
        ? cause
        : new Violation('every proposal has an outcome', String(stack), { cause }),
    )
  }
}
