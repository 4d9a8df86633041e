import type { Clock, Logger, Offset } from '@quorate/base'
import type { BrokerErrorCode } from '../errors.ts'
import { RepeatedRequest } from '../repeated-request.ts'
import type { BrokerStateName } from './lifecycle.ts'

/** Options of {@link ReaderProgress}. */
export interface ReaderProgressOptions {
  /** Resolves when every reader has processed the first `offset` records without an error. */
  readonly reached: (offset: Offset) => Promise<void>
  /** Resolves with the image's offset, once that has everything that was committed before the call. */
  readonly barrier: () => Promise<Offset>
  /** Whether only publishers can be failing, which `broker.partitions` does not depend on. */
  readonly toleratesFailures: () => boolean
  /** Whether the broker should give up leaderships that it has, while its readers fail or are only slow. */
  readonly blocksPartitions: (isFailing: boolean) => boolean
  readonly clock: Clock
  readonly logger: Logger
}

/** After an orderly restart of a cluster, the last broker to stop leads every partition, and its successor would open them no faster. */
const recoverySessions = 5

interface Wait {
  /** Infinity until a barrier has confirmed the image. */
  offset: Offset
  readonly state: BrokerStateName
  sinceMs: number
  /** When a heartbeat first found the barrier overdue. */
  overdueMs?: number | undefined
  readonly end: () => void
  readonly reject: (error: unknown) => void
  hasGivenUp: boolean
}

/**
 * Decides when a broker's readers have caught up. The controller elects a broker that is unfenced, so one that has waited for them
 * for too long must either serve or ask to be fenced.
 */
export class ReaderProgress {
  readonly #options: ReaderProgressOptions
  /** Oldest first. */
  readonly #waits = new Set<Wait>()
  readonly #confirmation: RepeatedRequest
  #offset = 0
  /**
   * Added to a session for readers that have proved slow, and not hung, since the broker last served. Giving up changes the metadata
   * again, so brokers that are all slow would otherwise pass their leaderships around forever.
   */
  #graceMs = 0

  constructor(options: ReaderProgressOptions) {
    this.#options = options
    this.#confirmation = new RepeatedRequest(() => this.#confirm(), options, 'catch up with the metadata')
  }

  /** The number of metadata records that every reader has received, with or without an error. */
  get offset(): Offset {
    return this.#offset
  }

  advance(offset: Offset): void {
    this.#offset = offset
    for (const wait of this.#waits) if (this.#isTolerated(wait)) wait.end()
  }

  /**
   * Resolves when a broker in `state` may go on. Rejects if the readers are stopped first.
   *
   * @param offset - `undefined` for everything that is committed
   */
  caughtUp(offset: Offset | undefined, state: BrokerStateName): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const end = (): void => {
      if (!this.#waits.delete(wait)) return
      const serves = state !== 'starting' && !wait.hasGivenUp
      this.#graceMs = serves ? 0 : 2 * (this.#options.clock.now() - wait.sinceMs)
      resolve()
    }
    const wait: Wait = {
      offset: Infinity,
      state,
      sinceMs: this.#options.clock.now(),
      end,
      reject,
      hasGivenUp: false,
    }
    this.#waits.add(wait)
    if (offset === undefined) this.#confirmation.wake()
    else this.#awaitReaders(wait, offset)
    return promise
  }

  close(): void {
    this.#confirmation.close()
  }

  /** A heartbeat has failed. No barrier can succeed without the controller, so the time until now shows no lag of the image. */
  excuseLag(): void {
    for (const wait of this.#waits)
      if (wait.offset === Infinity && !wait.hasGivenUp) {
        wait.sinceMs = this.#options.clock.now()
        wait.overdueMs = undefined
      }
  }

  /** Called for each heartbeat. */
  wantsFence(sessionTimeoutMs: number): boolean {
    const { clock, logger, blocksPartitions } = this.#options
    const [wait] = this.#waits
    if (wait === undefined || clock.now() - wait.sinceMs < sessionTimeoutMs) return false
    if (wait.hasGivenUp) return true
    const isFailing = this.#offset >= wait.offset
    const sessions = wait.state === 'recovery' ? recoverySessions : 1
    if (!isFailing && clock.now() - wait.sinceMs < sessions * sessionTimeoutMs + this.#graceMs) return false
    // An image that lags does not show what the broker leads.
    const isLagging = wait.offset === Infinity
    if (!isLagging && !blocksPartitions(isFailing)) return false
    // The last heartbeat may have waited through an outage and then succeeded, so the barrier gets time to follow it.
    if (isLagging && clock.now() - (wait.overdueMs ??= clock.now()) < sessionTimeoutMs / 2) return false
    const cause = isLagging ? 'its lagging copy of the metadata' : 'a publisher or reader'
    const code: BrokerErrorCode = 'BROKER_NOT_SERVING'
    logger.warn(
      { code, offset: isLagging ? this.#offset : wait.offset },
      `${cause} keeps the broker from serving, so it gives up its leaderships until that has caught up`,
    )
    return (wait.hasGivenUp = true)
  }

  async #confirm(): Promise<void> {
    const unconfirmed = [...this.#waits].filter(({ offset }) => offset === Infinity)
    const offset = await this.#options.barrier()
    for (const wait of unconfirmed) this.#awaitReaders(wait, offset)
  }

  #awaitReaders(wait: Wait, offset: Offset): void {
    wait.offset = offset
    this.#options.reached(offset).then(wait.end, wait.reject)
    this.advance(this.#offset)
  }

  /** A broker that has not served yet may have opened none of its partitions. */
  #isTolerated({ offset, state }: Wait): boolean {
    return state === 'fenced' && this.#offset >= offset && this.#options.toleratesFailures()
  }
}
