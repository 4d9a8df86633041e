import type { Clock } from '@quorate/base'
import type { ConnectionState } from '../listener/connection-state.ts'
import type { ByteQuotas, QuotaClient } from './byte-quotas.ts'

interface Consumer extends QuotaClient {
  readonly connection: ConnectionState
}

/** A connection's place in the queue of its quota. */
interface Place {
  readonly bucket: string
  /**
   * `present` while its request waits or reads, `away` after a throttled response, `skipped` once others have overtaken it, and
   * `vacant` once its connection has closed.
   */
  state: 'away' | 'present' | 'skipped' | 'vacant'
  wake?: (() => void) | undefined
}

const rate = 'consumer_byte_rate'
/**
 * Consumers that obey their throttle times return at about the same time, in any order. The queue waits for them until this much of
 * the quota is unused. A wait for each of them would add up, and keep throttling a quota that is no longer exceeded.
 */
const returnMs = 1_000

/**
 * Serves the consumers of an exceeded quota in turn. Otherwise the quickest would use up the quota whenever its debt is paid.
 *
 * A connection keeps its place across throttled responses. One that is away when its turn comes is skipped, and is served as soon
 * as it returns. Turns come only while there is no debt, so the quota's rate holds. A new connection takes the place of a closed
 * one, since a consumer that reconnects would otherwise never reach the front.
 */
export class ConsumerTurns {
  readonly #quotas: ByteQuotas
  readonly #clock: Clock
  readonly #places = new Map<ConnectionState, Place>()
  readonly #seen = new WeakSet<ConnectionState>()
  /** By bucket, oldest first. Each queue has a place that is not vacant. */
  readonly #queues = new Map<string, Set<Place>>()

  constructor(quotas: ByteQuotas, clock: Clock) {
    this.#quotas = quotas
    this.#clock = clock
  }

  /** Gives the consumer a place, if its quota is exceeded or has a queue. @returns whether it must call `wait` */
  join(consumer: Consumer): boolean {
    const { connection } = consumer
    const bucket = this.#quotas.bucketOf(rate, consumer)
    const known = this.#places.get(connection)
    if (known !== undefined && known.bucket === bucket) return known.state !== 'skipped'
    this.leave(connection)
    if (bucket === undefined) return false
    const isNew = !this.#seen.has(connection)
    this.#seen.add(connection)
    const queue = this.#queues.get(bucket)
    if (queue === undefined && this.#quotas.charge(rate, consumer, 0) === 0) return false
    const vacant = isNew ? [...(queue ?? [])].find(isVacant) : undefined
    const place: Place = vacant ?? { bucket, state: 'present' }
    this.#places.set(connection, place)
    this.#queues.set(bucket, (queue ?? new Set<Place>()).add(place))
    connection.onClose(this.#vacate)
    return true
  }

  /**
   * Waits for the consumer's turn, for at most `holdMs`. The caller must end the turn with `leave`, once it has charged its bytes.
   *
   * @returns 0 if the turn has come, and otherwise the throttle time in milliseconds
   */
  async wait(consumer: Consumer, holdMs: number, signal: AbortSignal): Promise<number> {
    const { connection } = consumer
    const place = this.#places.get(connection)!
    const deadlineMs = this.#clock.now() + holdMs
    place.state = 'present'
    while (!connection.isClosed) {
      const debtMs = this.#quotas.charge(rate, consumer, 0)
      const delayMs = debtMs > 0 ? debtMs : this.#advanceTo(place, consumer)
      if (delayMs === 0) return 0
      const leftMs = deadlineMs - this.#clock.now()
      if (leftMs <= 0 || signal.aborted) {
        place.state = 'away'
        this.#wakeNext(place.bucket)
        return Math.max(1, debtMs)
      }
      await this.#sleep(place, Math.ceil(Math.min(delayMs, leftMs)), signal)
    }
    this.leave(connection)
    return 1
  }

  /** The most bytes of one response. The queue shares the quota's burst, so that a round does not grow with its length. */
  maxBytes(consumer: Consumer): number {
    const place = this.#places.get(consumer.connection)
    const sharers = (place && this.#queues.get(place.bucket)?.size) ?? 1
    return Math.ceil(this.#quotas.burstBytes(rate, consumer) / sharers)
  }

  /** Gives up the connection's place, if it has one. */
  leave(connection: ConnectionState): void {
    const place = this.#places.get(connection)
    if (place !== undefined) this.#queues.get(place.bucket)?.delete(place)
    this.#vacate(connection)
  }

  readonly #vacate = (connection: ConnectionState): void => {
    const place = this.#places.get(connection)
    if (place === undefined) return
    this.#places.delete(connection)
    place.state = 'vacant'
    place.wake?.()
    if ([...(this.#queues.get(place.bucket) ?? [])].every(isVacant)) this.#queues.delete(place.bucket)
    else this.#wakeNext(place.bucket)
  }

  /** Skips those before `place` that have not returned in time. @returns the milliseconds for which the rest may delay it */
  #advanceTo(place: Place, consumer: Consumer): number {
    const queue = this.#queues.get(place.bucket)!
    const leftMs = returnMs - this.#quotas.creditMs(rate, consumer)
    for (const earlier of queue) {
      if (earlier === place) break
      if (earlier.state === 'present') return Infinity
      if (leftMs > 0) return leftMs
      earlier.state = 'skipped'
      queue.delete(earlier)
    }
    return 0
  }

  #wakeNext(bucket: string): void {
    for (const { state, wake } of this.#queues.get(bucket) ?? []) if (state === 'present') return wake?.()
  }

  #sleep(place: Place, delayMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel()
        signal.removeEventListener('abort', wake)
        place.wake = undefined
        resolve()
      }
      const cancel = this.#clock.setTimer(delayMs, wake)
      signal.addEventListener('abort', wake)
      place.wake = wake
    })
  }
}

function isVacant({ state }: Place): boolean {
  return state === 'vacant'
}
