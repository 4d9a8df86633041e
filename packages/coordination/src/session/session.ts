import type { Cancel, Clock } from '@quorate/base'
import { Refusal } from '@quorate/store'
import type { CoordinationStore } from '../coordination-store.ts'
import { CoordinationError } from '../errors.ts'
import { timing } from './timing.ts'

/** Dependencies of a session. */
export interface SessionOptions {
  readonly store: CoordinationStore
  readonly clock: Clock
  readonly instance: string
  readonly info: unknown
  /** The session timeout, which the leader also uses. */
  readonly timeoutMs: number
}

/** Receives the events of a session. */
export interface SessionListener {
  /** It was opened or renewed: this process may act. */
  renewed(): void
  /** It has expired locally. Dependent work must stop now, before another instance can get its locks. */
  expired(reason: CoordinationError): void
  /** No leader has responded for a whole session timeout. */
  unreachable(reason: CoordinationError): void
}

/**
 * The session of this process. One small request renews it, however many locks depend on it.
 *
 * Its validity is decided on this process's own clock, counted from when the last successful renewal *was sent*. Late, lost or
 * repeated renewals can only shorten it.
 */
export class Session {
  readonly #options: SessionOptions
  readonly #listener: SessionListener
  #info: unknown
  #id: number | undefined
  #openings = 0
  #isOpening = false
  /** When the last successful request was sent. */
  #answeredMs: number
  #validUntilMs: number
  #cancelRenewal: Cancel | undefined
  #cancelExpiry: Cancel | undefined
  #isClosed = false

  constructor(options: SessionOptions, listener: SessionListener) {
    this.#options = options
    this.#listener = listener
    this.#info = options.info
    this.#answeredMs = this.#validUntilMs = options.clock.now()
  }

  /** Its id in the log; undefined before it is opened and after it ends. */
  get id(): number | undefined {
    return this.#id
  }

  /** Whether this process may act on what it holds. */
  get isValid(): boolean {
    return this.#id !== undefined && this.#options.clock.now() < this.#validUntilMs
  }

  /** Opens or renews the session now, and periodically from now on. */
  renew(): void {
    if (this.#isClosed) return
    const { clock, timeoutMs } = this.#options
    this.#cancelRenewal?.()
    this.#cancelRenewal = clock.setTimer(timing.renewedEvery * timeoutMs, () => this.renew())
    void this.#ask()
  }

  /** Notifies the listener if the session has expired. Timers are late after a pause, so callers check explicitly. */
  check(): void {
    if (!this.isValid) this.#listener.expired(lost())
  }

  /** Replaces the instance's `info`, in this session and later ones. */
  async describe(info: unknown): Promise<void> {
    this.#info = info
    if (this.#id !== undefined) await this.#options.store.attempt.describe({ id: this.#id, info })
  }

  /** The log reports that the session `id` has ended. */
  over(id: number): void {
    if (id !== this.#id) return
    this.#id = undefined
    this.#listener.expired(lost())
    void this.#ask()
  }

  /** Releases all places and ends the session. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancelRenewal?.()
    this.#cancelExpiry?.()
    const id = this.#id
    this.#id = undefined
    if (id !== undefined) await this.#options.store.attempt.close({ id })
  }

  async #ask(): Promise<void> {
    const sentMs = this.#options.clock.now()
    const id = this.#id
    if (id === undefined && this.#isOpening) return
    this.#isOpening = id === undefined
    try {
      const answer = await (id === undefined ? this.#open() : this.#options.store.attempt.renew({ id }))
      if (this.#isClosed || id !== this.#id) return
      if (answer instanceof Refusal) {
        if (id !== undefined) this.over(id)
        return
      }
      this.#id = id ?? (answer as number)
      this.#renewed(sentMs)
    } catch {
      // The next renewal retries.
      const silentMs = this.#options.clock.now() - this.#answeredMs
      if (silentMs >= this.#options.timeoutMs) this.#listener.unreachable(unreachable(silentMs))
    } finally {
      if (id === undefined) this.#isOpening = false
    }
  }

  #open(): Promise<number | Refusal> {
    const { store, instance, timeoutMs } = this.#options
    this.#openings += 1
    return store.attempt.open({ instance, opening: this.#openings, timeoutMs, info: this.#info })
  }

  #renewed(sentMs: number): void {
    this.#answeredMs = Math.max(this.#answeredMs, sentMs)
    this.#validUntilMs = this.#answeredMs + timing.actsFor * this.#options.timeoutMs
    this.#expireLater()
    if (this.isValid) this.#listener.renewed()
  }

  #expireLater(): void {
    const { clock } = this.#options
    this.#cancelExpiry?.()
    // Timers may fire a little early.
    const leftMs = Math.max(1, this.#validUntilMs - clock.now())
    this.#cancelExpiry = clock.setTimer(leftMs, () => (this.isValid ? this.#expireLater() : this.check()))
  }
}

function lost(): CoordinationError {
  return new CoordinationError(
    'COORDINATION_SESSION_LOST',
    'the session was not renewed in time; stop the work that holds its locks',
  )
}

function unreachable(silentMs: number): CoordinationError {
  return new CoordinationError(
    'COORDINATION_UNREACHABLE',
    `no leader has responded for ${silentMs} ms; check that a majority of the voters is running`,
    {
      silentMs,
    },
  )
}
