import type { Clock, Logger, Offset } from '@quorate/base'
import type { BrokerErrorCode } from '../errors.ts'
import type { BrokerStateName } from './lifecycle.ts'

/** Options of {@link ReaderProgress}. */
export interface ReaderProgressOptions {
  /** Resolves when every reader has processed the first `offset` records without an error. */
  readonly reached: (offset: Offset) => Promise<void>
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
  readonly offset: Offset
  readonly state: BrokerStateName
  readonly sinceMs: number
  readonly end: () => void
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
  #offset = 0
  /**
   * Added to a session for readers that have proved slow, and not hung, since the broker last served. Giving up changes the metadata
   * again, so brokers that are all slow would otherwise pass their leaderships around forever.
   */
  #graceMs = 0

  constructor(options: ReaderProgressOptions) {
    this.#options = options
  }

  /** The number of metadata records that every reader has received, with or without an error. */
  get offset(): Offset {
    return this.#offset
  }

  advance(offset: Offset): void {
    this.#offset = offset
    for (const wait of this.#waits) if (this.#isTolerated(wait)) wait.end()
  }

  /** Resolves when a broker in `state` may go on. Rejects if the readers are stopped first. */
  caughtUp(offset: Offset, state: BrokerStateName): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const end = (): void => {
      if (!this.#waits.delete(wait)) return
      const serves = state !== 'starting' && !wait.hasGivenUp
      this.#graceMs = serves ? 0 : 2 * (this.#options.clock.now() - wait.sinceMs)
      resolve()
    }
    const wait: Wait = { offset, state, sinceMs: this.#options.clock.now(), end, hasGivenUp: false }
    this.#waits.add(wait)
    this.#options.reached(offset).then(end, reject)
    this.advance(this.#offset)
    return promise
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
    if (!blocksPartitions(isFailing)) return false
    const code: BrokerErrorCode = 'BROKER_NOT_SERVING'
    logger.warn(
      { code, offset: wait.offset },
      'a publisher or reader keeps the broker from serving, so it gives up its leaderships until that has caught up',
    )
    return (wait.hasGivenUp = true)
  }

  /** A broker that has not served yet may have opened none of its partitions. */
  #isTolerated({ offset, state }: Wait): boolean {
    return state === 'fenced' && this.#offset >= offset && this.#options.toleratesFailures()
  }
}
