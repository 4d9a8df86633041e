import type { Clock, Random } from '@quorate/base'
import { TransportError } from '../errors.ts'
import { backoffMs } from '@quorate/base'
import type { BackoffLimits } from '@quorate/base'

/**
 * Decides when to reconnect to a peer.
 *
 * After an established connection breaks, the next attempt is immediate, because a refusal then shows that the peer's process
 * died. Every failed attempt, and every connection that breaks within `maxMs` of the previous one, increases the backoff.
 */
export class ReconnectPolicy {
  readonly #clock: Clock
  readonly #random: Random
  readonly #limits: BackoffLimits
  #failures = 0
  #establishedAt = 0
  #retryAt = -Infinity
  #lastError: Error | undefined

  constructor(clock: Clock, random: Random, limits: BackoffLimits) {
    this.#clock = clock
    this.#random = random
    this.#limits = limits
  }

  /** The last failure during the backoff; `undefined` once connecting is allowed. */
  get backoffError(): Error | undefined {
    return this.#clock.now() < this.#retryAt ? this.#lastError : undefined
  }

  /** An attempt failed with `error`. */
  failed(error: Error): void {
    this.#lastError = error
    this.#retryAt = this.#clock.now() + backoffMs(this.#failures, this.#random, this.#limits)
    this.#failures++
  }

  /** An attempt succeeded. */
  established(): void {
    this.#establishedAt = this.#clock.now()
  }

  /** The established connection broke with `error`. */
  broke(error: Error): void {
    const lasted = this.#clock.now() - this.#establishedAt >= this.#limits.maxMs
    if (lasted) this.#failures = 0
    if (this.#failures === 0) {
      this.#failures = 1
      this.#retryAt = -Infinity
    } else {
      // New requests are not sent, so they must not get the unknown outcome of those that were in flight.
      const what = 'connections to the peer close immediately after they are established'
      this.failed(new TransportError('TRANSPORT_UNREACHABLE', what, { cause: error }))
    }
  }
}
