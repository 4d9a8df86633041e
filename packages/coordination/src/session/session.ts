import type { Cancel, Clock } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import { CoordinationError } from '../errors.ts'
import { isPassing } from '../passing.ts'
import { timing } from './timing.ts'

/** A session that the leader has opened. */
export interface OpenedSession {
  readonly id: number
  /** The session timeout, which the leader also uses. */
  readonly timeoutMs: number
}

/** The commands behind a session. One that rejects is retried at the next renewal. */
export interface SessionRequests {
  open(): Promise<OpenedSession | Refusal>
  /** @returns a refusal if the session has ended */
  renew(id: number): Promise<unknown>
}

/** Dependencies of a session. */
export interface SessionOptions {
  readonly requests: SessionRequests
  readonly clock: Clock
  /** It paces the requests until a session is open. */
  readonly timeoutMs: number
}

/** Receives the events of a session. */
export interface SessionListener {
  /** It was opened or renewed: this process may act. */
  renewed(): void
  /** It has expired locally. Dependent work must stop now, before another process can get it. */
  expired(reason: CoordinationError): void
  /** No leader has responded for a whole session timeout. */
  unreachable?(reason: CoordinationError): void
  /** A request has failed for a reason that does not pass by itself. It is repeated regardless. */
  failed?(error: unknown): void
}

/**
 * The session of this process. One small request renews it, however many locks or units depend on it.
 *
 * Its validity is decided on this process's own clock, counted from when the last successful renewal *was sent*. Late, lost or
 * repeated renewals can only shorten it.
 */
export class Session {
  readonly #options: SessionOptions
  readonly #listener: SessionListener
  #timeoutMs: number
  #id: number | undefined
  #opening: Promise<void> | undefined
  /** When the last successful request was sent. */
  #answeredMs: number
  #validUntilMs: number
  #cancelRenewal: Cancel | undefined
  #cancelExpiry: Cancel | undefined
  #isClosed = false

  constructor(options: SessionOptions, listener: SessionListener) {
    this.#options = options
    this.#listener = listener
    this.#timeoutMs = options.timeoutMs
    this.#answeredMs = this.#validUntilMs = options.clock.now()
  }

  /** Its id in the log; undefined before it is opened and after it ends. */
  get id(): number | undefined {
    return this.#id
  }

  get timeoutMs(): number {
    return this.#timeoutMs
  }

  /** Whether this process may act on what it holds. */
  get isValid(): boolean {
    return this.#id !== undefined && this.#options.clock.now() < this.#validUntilMs
  }

  /** Resolves when the request that opens the session has ended, if one is in flight. */
  get opening(): Promise<void> | undefined {
    return this.#opening
  }

  /** Opens or renews the session now, and periodically from now on. */
  renew(): void {
    if (this.#isClosed) return
    this.#renewLater()
    this.#ask()
  }

  /** Notifies the listener if the session has expired. Timers are late after a pause, so callers check explicitly. */
  check(): void {
    if (!this.isValid) this.#listener.expired(lost())
  }

  /** The log reports that the session `id` has ended. */
  over(id: number): void {
    if (id !== this.#id) return
    this.#id = undefined
    this.#listener.expired(lost())
    this.#ask()
  }

  /** Stops renewing. The caller may end the session in the log. */
  close(): void {
    this.#isClosed = true
    this.#cancelRenewal?.()
    this.#cancelExpiry?.()
    this.#id = undefined
  }

  #renewLater(): void {
    this.#cancelRenewal?.()
    const delayMs = timing.renewedEvery * this.#timeoutMs
    this.#cancelRenewal = this.#options.clock.setTimer(delayMs, () => this.renew())
  }

  #ask(): void {
    if (this.#isClosed) return
    if (this.#id !== undefined) void this.#request(this.#id)
    else this.#opening ??= this.#request(undefined).finally(() => (this.#opening = undefined))
  }

  async #request(id: number | undefined): Promise<void> {
    const { clock, requests } = this.#options
    const sentMs = clock.now()
    try {
      const answer = await (id === undefined ? requests.open() : requests.renew(id))
      if (this.#isClosed || id !== this.#id) return
      if (answer instanceof Refusal) {
        if (id !== undefined) this.over(id)
        return
      }
      if (id === undefined) this.#opened(answer as OpenedSession)
      this.#renewed(sentMs)
    } catch (error) {
      // The next renewal retries.
      if (!isPassing(error) && !this.#isClosed) this.#listener.failed?.(error)
      const silentMs = clock.now() - this.#answeredMs
      if (silentMs >= this.#timeoutMs) this.#listener.unreachable?.(unreachable(silentMs, error))
    }
  }

  #opened({ id, timeoutMs }: OpenedSession): void {
    this.#id = id
    if (timeoutMs === this.#timeoutMs) return
    this.#timeoutMs = timeoutMs
    this.#renewLater()
  }

  #renewed(sentMs: number): void {
    this.#answeredMs = Math.max(this.#answeredMs, sentMs)
    this.#validUntilMs = this.#answeredMs + timing.actsFor * this.#timeoutMs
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
    'the session was not renewed in time; stop the work that depends on it',
  )
}

function unreachable(silentMs: number, cause: unknown): CoordinationError {
  return new CoordinationError(
    'COORDINATION_UNREACHABLE',
    `no leader has responded for ${Math.round(silentMs)} ms; check that a majority of the voters is running. The last failure: ${errorMessage(cause)}`,
    { silentMs },
    { cause },
  )
}
