import { backoffMs, type Cancel, EarliestTimer, sleep } from '@quorate/base'
import { assertInvariant, errorMessage, raceSignal } from '@quorate/base/internal'
import type { DataHost } from '../../broker-data.ts'
import type { BrokerErrorCode } from '../../errors.ts'
import type { Serial } from '../../serial.ts'
import type { CopyPlace, CopyQueue } from './copy-queue.ts'
import { LagTimer } from './lag-timer.ts'
import { type FollowerAddress, Receiver, type ShardFollower } from './receiver.ts'
import type { SummarizedWarnings } from './summarized-warnings.ts'

/** See the option `copy`. */
export type CopyShard = (follower: ShardFollower, pauseWrites: () => Promise<void>) => Promise<unknown>

/** What all links of a server share. */
export interface LinkPorts extends Pick<DataHost, 'clock' | 'logger' | 'random' | 'retryBackoff'> {
  readonly copy: CopyShard
  readonly copies: CopyQueue
  readonly maxLagMs: number
  readonly warnings: SummarizedWarnings
}

/** Options of {@link FollowerLink}. */
export interface LinkOptions {
  readonly address: FollowerAddress
  /** Held by whatever reads or changes the local replica. */
  readonly lock: Serial
  /** For a token that supersedes all earlier ones. */
  readonly nextSequence: () => number
  /** Whether a request is waiting for this follower. */
  readonly isAwaited: () => boolean
  /** Whether the shard can serve no request while this follower is not equal. */
  readonly isNeeded: () => boolean
  /** `isEqual` or `isLagging` has changed. */
  readonly onChange: () => void
  /** The copy to a lagging follower has failed again, after it last did at `previousMs`. */
  readonly onFailure: (previousMs: number) => void
}

/** A write that the follower has not acknowledged yet. */
interface Write {
  readonly follower: Receiver
  readonly dueMs: number
  readonly end: (failed?: FollowerLink) => void
}

/** After a failed copy, the writes run this many times as long as it has paused them. A slow follower thus costs a fifth of the time. */
const restPerPause = 4

type Phase = 'queued' | 'copying' | 'backing-off' | 'resting' | 'equal' | 'closed'

const nextPhases: Readonly<Record<Exclude<Phase, 'closed'>, readonly Phase[]>> = {
  queued: ['queued', 'copying'],
  copying: ['equal', 'backing-off'],
  'backing-off': ['resting', 'queued'],
  resting: ['queued'],
  equal: ['queued'],
}

/**
 * Keeps one process of a follower equal to its leader. It sends each write once, and repairs every doubt with a copy, so the
 * application's writes need not be idempotent.
 *
 * | phase | meaning | `#call` aborts | `#place` | `#lag` | next |
 * |---|---|---|---|---|---|
 * | `queued` | a copy waits for its place; every link begins here | nothing | held | stopped in the queue | `copying` |
 * | `copying` | the application's `copy` runs | the copy | held | runs | `equal`, `backing-off` |
 * | `backing-off` | the copy has failed | the backoff | none | runs | `resting`, `queued` |
 * | `resting` | the writes make up for the failed copy's pause | the rest | none | runs | `queued` |
 * | `equal` | each write is sent once | the running write | none | none | `queued` |
 * | `closed` | the leader no longer replicates to it; any phase can lead here | nothing | released | stopped | |
 *
 * `isLagging`, `isDispensable`, `failedMs` and `#isUrgent` describe a repair, and outlast its attempts. Entering `equal` clears them.
 */
export class FollowerLink {
  /** It has not been equal for `maxLagMs`, apart from its time in the queue of copies. */
  isLagging = false
  /** It lacks a write that enough others have. The leader sets this, and a copy clears it. */
  isDispensable = false
  /** When a copy last failed while it was lagging. */
  failedMs = -Infinity
  readonly #ports: LinkPorts
  readonly #options: LinkOptions
  #phase: Phase = 'queued'
  #call: Pick<AbortController, 'abort'> = new AbortController()
  #write: Write | undefined
  readonly #writeTimer: EarliestTimer
  #lag: LagTimer | undefined
  #place: CopyPlace | undefined
  /** The next copy skips the queue. */
  #isUrgent = false
  /** For how long the last copy has paused the writes. */
  #pausedMs = 0

  constructor(ports: LinkPorts, options: LinkOptions) {
    this.#ports = ports
    this.#options = options
    this.#writeTimer = new EarliestTimer(ports.clock, () => this.#checkWrite())
    void this.#repair(ports.maxLagMs)
  }

  /** It has exactly the leader's data, apart from a write that holds the lock. */
  get isEqual(): boolean {
    return this.#phase === 'equal'
  }

  get brokerEpoch(): number | undefined {
    return this.#options.address.brokerEpoch
  }

  /**
   * Sends a write to an equal follower. The caller holds the lock.
   *
   * @param end - called once, with this link if the write was sent and has failed
   */
  send(send: (follower: Receiver) => unknown, end: Write['end']): void {
    if (!this.isEqual) return end()
    assertInvariant(this.#write === undefined, 'a link has one write at a time')
    const { clock, maxLagMs } = this.#ports
    const write = (this.#write = { follower: this.#nextCall(), dueMs: clock.now() + maxLagMs, end })
    const onSent = (): void => {
      if (this.#write !== write) return
      this.#write = undefined
      end()
    }
    const onError = (error: unknown): void => void (this.#write === write && this.#failWrite(write, error))
    this.#writeTimer.arm(write.dueMs)
    try {
      Promise.resolve(send(write.follower)).then(onSent, onError)
    } catch (error) {
      onError(error)
    }
  }

  /** Call it when `isAwaited` or `isNeeded` may have become true. */
  review(): void {
    if (this.#place?.isQueued === true && this.#options.isAwaited()) this.#place.skipQueue()
    if (this.#phase === 'resting' && this.#options.isNeeded()) this.#call.abort()
  }

  /** A request was refused for lack of replicas, so one copy skips the queue: the queued one, or else the next. */
  hurry(): void {
    if (this.#place?.isQueued === true) this.#place.skipQueue()
    else this.#isUrgent = !this.isEqual
    if (this.#phase === 'resting') this.#call.abort()
  }

  close(): void {
    this.#phase = 'closed'
    this.#lag?.stop()
    this.#place?.release()
    this.#writeTimer.cancel()
    const reason = new Error('the leader no longer replicates to this follower')
    this.#call.abort(reason)
    if (this.#write !== undefined) this.#failWrite(this.#write, reason)
  }

  #checkWrite(): void {
    const write = this.#write
    if (write === undefined) return
    if (this.#ports.clock.now() < write.dueMs) this.#writeTimer.arm(write.dueMs)
    else this.#failWrite(write, this.#late('the follower has not acknowledged a write'))
  }

  #failWrite({ follower, dueMs, end }: Write, error: unknown): void {
    this.#write = undefined
    this.#enter('queued')
    follower.abort(error)
    if (!this.#isClosed) {
      this.#report('info', follower, error)
      void this.#repair(dueMs - this.#ports.clock.now())
    }
    end(this)
  }

  get #isClosed(): boolean {
    return this.#phase === 'closed'
  }

  #enter(phase: Phase): void {
    if (this.#phase === 'closed') return
    assertInvariant(nextPhases[this.#phase].includes(phase), 'a link follows its table of phases')
    this.#phase = phase
  }

  /** @param remainingMs - the time until the follower counts as lagging */
  async #repair(remainingMs: number): Promise<void> {
    const { clock, copies } = this.#ports
    const lag = (this.#lag = new LagTimer(clock, remainingMs, () => {
      this.isLagging = true
      this.#options.onChange()
    }))
    for (let attempts = 0, warnings = 0; !this.#isClosed; attempts++) {
      this.#enter('queued')
      const place = (this.#place = copies.enter(this.#options.address.brokerId))
      if (this.#isUrgent || this.#options.isAwaited()) place.skipQueue()
      this.#isUrgent = false
      if (place.isQueued) lag.stop()
      // This always yields: the application's code must not run inside the change that created this link.
      await place.ready
      if (this.#isClosed) return
      this.#enter('copying')
      lag.run()
      const follower = this.#nextCall()
      try {
        return await this.#copy(follower)
      } catch (error) {
        if (this.#isClosed) return
        // After every election, a follower refuses copies until it has the new epoch.
        const warns = this.isLagging && Number.isInteger(Math.log2(++warnings))
        this.#report(warns ? 'warn' : 'debug', follower, error)
      } finally {
        place.release()
        // A write may have failed since the copy ended, and begun the next repair.
        if (this.#place === place) this.#place = undefined
      }
      await this.#backOff(attempts)
    }
  }

  async #backOff(attempts: number): Promise<void> {
    const { clock, random, retryBackoff } = this.#ports
    this.#enter('backing-off')
    const call = new AbortController()
    const { signal } = call
    this.#call = call
    if (this.isLagging) {
      const previousMs = this.failedMs
      this.failedMs = clock.now()
      this.#options.onFailure(previousMs)
    }
    const delayMs = backoffMs(attempts, random, retryBackoff)
    // Only `close` aborts it, which ends the repair.
    await sleep(clock, delayMs, signal).catch(() => undefined)
    const restMs = restPerPause * this.#pausedMs - delayMs
    // A shard that needs this follower has no writes to protect, and the rest would only prolong its outage.
    if (restMs <= 0 || this.#isClosed || this.#options.isNeeded()) return
    this.#enter('resting')
    await sleep(clock, restMs, signal).catch(() => undefined)
  }

  async #copy(follower: Receiver): Promise<void> {
    const { clock, maxLagMs } = this.#ports
    const { signal } = follower
    const locked = Promise.withResolvers<void>()
    const ended = Promise.withResolvers<void>()
    let holding: Promise<void> | undefined
    let cancelLimit: Cancel | undefined
    let pausedAtMs: number | undefined
    const pauseWrites = (): Promise<void> => {
      holding ??= this.#options.lock.run(async () => {
        if (signal.aborted) return
        cancelLimit = clock.setTimer(maxLagMs, () =>
          follower.abort(this.#late('the copy has paused the writes, and has not ended')),
        )
        pausedAtMs = clock.now()
        locked.resolve()
        await ended.promise
      })
      return raceSignal(locked.promise, signal)
    }
    try {
      await raceSignal(Promise.resolve(this.#ports.copy(follower.toPlain(), pauseWrites)), signal)
      signal.throwIfAborted()
      if (cancelLimit === undefined)
        throw new TypeError('copy must await pauseWrites() before it sends the last changes')
      this.#lag?.stop()
      this.#lag = undefined
      this.#isUrgent = false
      this.#enter('equal')
      this.isLagging = false
      this.isDispensable = false
      this.failedMs = -Infinity
      this.#options.onChange()
    } catch (error) {
      follower.abort(error)
      throw error
    } finally {
      this.#pausedMs = pausedAtMs === undefined ? 0 : clock.now() - pausedAtMs
      cancelLimit?.()
      ended.resolve()
    }
  }

  #nextCall(): Receiver {
    const follower = new Receiver(this.#options.address, this.#options.nextSequence())
    this.#call = follower
    return follower
  }

  #late(what: string): Error {
    return new Error(`${what} within maxLagMs (${this.#ports.maxLagMs} ms)`)
  }

  #report(
    level: 'debug' | 'info' | 'warn',
    { topicName, partitionId, brokerId }: ShardFollower,
    err: unknown,
  ): void {
    const code: BrokerErrorCode = 'BROKER_CATCH_UP_FAILED'
    const fields = { code, topicName, partitionId, brokerId, err }
    const message = `cannot replicate ${topicName}-${partitionId} to broker ${brokerId}, and will copy it: ${errorMessage(err)}`
    if (level === 'warn') this.#ports.warnings.warn(`failed copies to broker ${brokerId}`, fields, message)
    else this.#ports.logger[level](fields, message)
  }
}
