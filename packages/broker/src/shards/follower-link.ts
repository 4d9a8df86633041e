import {
  type BackoffLimits,
  backoffMs,
  type Cancel,
  type Clock,
  type Logger,
  raceSignal,
  type Random,
  sleep,
} from '@quorate/base'
import { type BrokerErrorCode, errorMessage } from '../errors.ts'
import type { Serial } from '../serial.ts'

/** The receiver of one write or copy. */
export interface ShardFollower {
  readonly topicId: string
  readonly topicName: string
  readonly partitionId: number
  readonly brokerId: number
  /** Send it with each request, for the follower's `accept`. It is valid in a header or URL, and is no secret. */
  readonly token: string
  /** Aborts when the leader stops waiting. Send nothing afterwards. */
  readonly signal: AbortSignal
}

/** See the option `copy`. */
export type CopyShard = (follower: ShardFollower, pauseWrites: () => Promise<void>) => Promise<unknown>

/** What all links of a server share. */
export interface LinkPorts {
  readonly copy: CopyShard
  readonly maxLagMs: number
  readonly retryBackoff: BackoffLimits
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** Options of {@link FollowerLink}. */
export interface LinkOptions {
  readonly brokerEpoch: number | undefined
  /** Held by whatever reads or changes the local replica. */
  readonly lock: Serial
  /** Addresses the follower with a token that supersedes all earlier ones. */
  readonly address: () => Omit<ShardFollower, 'signal'>
  /** `isEqual` or `isLagging` has changed. */
  readonly onChange: () => void
  /** The copy to a lagging follower has failed again, after it last did at `previousMs`. */
  readonly onFailure: (previousMs: number) => void
}

/**
 * Keeps one process of a follower equal to its leader. It sends each write once, and repairs every doubt with a copy, so the
 * application's writes need not be idempotent.
 */
export class FollowerLink {
  /** It has exactly the leader's data, apart from a write that holds the lock. */
  isEqual = false
  /** It has not been equal for `maxLagMs`. */
  isLagging = false
  /** When a copy last failed while it was lagging. */
  failedMs = -Infinity
  readonly #ports: LinkPorts
  readonly #options: LinkOptions
  /** Of the running write, copy or backoff. */
  #call = new AbortController()
  #cancelLag: Cancel | undefined
  #isClosed = false

  constructor(ports: LinkPorts, options: LinkOptions) {
    this.#ports = ports
    this.#options = options
    void this.#repair(ports.clock.now())
  }

  get brokerEpoch(): number | undefined {
    return this.#options.brokerEpoch
  }

  /** Sends a write to an equal follower. The caller holds the lock. */
  async send(send: (follower: ShardFollower) => unknown): Promise<void> {
    if (!this.isEqual) return
    const startMs = this.#ports.clock.now()
    const follower = this.#nextCall()
    const cancel = this.#limit('the follower has not acknowledged a write')
    try {
      await raceSignal(Promise.resolve(send(follower)), follower.signal)
    } catch (error) {
      this.isEqual = false
      this.#call.abort(error)
      if (this.#isClosed) return
      this.#report('info', follower, error)
      void this.#repair(startMs)
    } finally {
      cancel()
    }
  }

  close(): void {
    this.#isClosed = true
    this.isEqual = false
    this.#cancelLag?.()
    this.#call.abort(new Error('the leader no longer replicates to this follower'))
  }

  async #repair(sinceMs: number): Promise<void> {
    const { clock, random, retryBackoff, maxLagMs } = this.#ports
    this.#cancelLag = clock.setTimer(Math.max(0, sinceMs + maxLagMs - clock.now()), () => {
      this.isLagging = true
      this.#options.onChange()
    })
    // The application's code must not run inside the change that created this link.
    await Promise.resolve()
    for (let attempts = 0, warnings = 0; !this.#isClosed; attempts++) {
      const follower = this.#nextCall()
      try {
        return await this.#copy(follower)
      } catch (error) {
        if (this.#isClosed) return
        // After every election, a follower refuses copies until it has the new epoch.
        const warns = this.isLagging && Number.isInteger(Math.log2(++warnings))
        this.#report(warns ? 'warn' : 'debug', follower, error)
      }
      const { signal } = (this.#call = new AbortController())
      if (this.isLagging) {
        const previousMs = this.failedMs
        this.failedMs = clock.now()
        this.#options.onFailure(previousMs)
      }
      // Only `close` aborts it, which ends the loop.
      await sleep(clock, backoffMs(attempts, random, retryBackoff), signal).catch(() => undefined)
    }
  }

  async #copy(follower: ShardFollower): Promise<void> {
    const { signal } = follower
    const call = this.#call
    const locked = Promise.withResolvers<void>()
    const ended = Promise.withResolvers<void>()
    let holding: Promise<void> | undefined
    let cancelLimit: Cancel | undefined
    const pauseWrites = (): Promise<void> => {
      holding ??= this.#options.lock.run(async () => {
        if (signal.aborted) return
        cancelLimit = this.#limit('the copy has paused the writes, and has not ended')
        locked.resolve()
        await ended.promise
      })
      return raceSignal(locked.promise, signal)
    }
    try {
      await raceSignal(Promise.resolve(this.#ports.copy(follower, pauseWrites)), signal)
      signal.throwIfAborted()
      if (cancelLimit === undefined)
        throw new TypeError('copy must await pauseWrites() before it sends the last changes')
      this.#cancelLag?.()
      this.isEqual = true
      this.isLagging = false
      this.failedMs = -Infinity
      this.#options.onChange()
    } catch (error) {
      call.abort(error)
      throw error
    } finally {
      cancelLimit?.()
      ended.resolve()
    }
  }

  #nextCall(): ShardFollower {
    this.#call = new AbortController()
    return { ...this.#options.address(), signal: this.#call.signal }
  }

  #limit(what: string): Cancel {
    const { clock, maxLagMs } = this.#ports
    const call = this.#call
    return clock.setTimer(maxLagMs, () => call.abort(new Error(`${what} within maxLagMs (${maxLagMs} ms)`)))
  }

  #report(
    level: 'debug' | 'info' | 'warn',
    { topicName, partitionId, brokerId }: ShardFollower,
    err: unknown,
  ): void {
    const code: BrokerErrorCode = 'BROKER_CATCH_UP_FAILED'
    this.#ports.logger[level](
      { code, topicName, partitionId, brokerId, err },
      `cannot replicate ${topicName}-${partitionId} to broker ${brokerId}, and will copy it: ${errorMessage(err)}`,
    )
  }
}
