import type { Clock } from '@quorate/base'
import { isInstance, raceSignal } from '@quorate/base/internal'
import { assertCredentials, type S3Credentials, type S3Options } from './options.ts'

/** Milliseconds before their expiration at which credentials are renewed, as in the AWS SDK. */
const marginMs = 300_000

interface Cached {
  readonly credentials: S3Credentials
  readonly expiresAtMs: number
  renewAtMs: number
}

/** Supplies the credentials of each request. Only a result with an `expiration` spares the user's function a call. */
export class CredentialSource {
  readonly #source: S3Options['credentials']
  readonly #clock: Pick<Clock, 'wallTime'>
  readonly #onRenewalFailed: (error: unknown, inUse: S3Credentials) => void
  /** The last result, if it had an expiration. */
  #cached: Cached | undefined
  #renewal: Promise<S3Credentials> | undefined

  /** @param onRenewalFailed - the function has failed, but the earlier credentials are still valid */
  constructor(
    source: S3Options['credentials'],
    clock: Pick<Clock, 'wallTime'>,
    onRenewalFailed: (error: unknown, inUse: S3Credentials) => void,
  ) {
    this.#source = typeof source === 'function' ? source : { ...source }
    this.#clock = clock
    this.#onRenewalFailed = onRenewalFailed
  }

  /** The credentials that can be used without a call. */
  get cached(): S3Credentials | undefined {
    return this.#clock.wallTime() < (this.#cached?.renewAtMs ?? -Infinity)
      ? this.#cached?.credentials
      : undefined
  }

  /** @throws TypeError for invalid credentials, what the function throws, and the signal's reason */
  async fetch(signal: AbortSignal): Promise<S3Credentials> {
    if (this.#cached === undefined) return raceSignal(this.#call(), signal)
    const renewal = (this.#renewal ??= this.#renew(this.#cached))
    try {
      return await raceSignal(renewal, signal)
    } finally {
      // Also after a timeout, so that a call that hangs does not block every later request.
      if (this.#renewal === renewal) this.#renewal = undefined
    }
  }

  /** The server has refused `credentials`, which may have been revoked before their expiration. */
  discard(credentials: S3Credentials): void {
    if (this.#cached?.credentials === credentials)
      this.#cached = { credentials, expiresAtMs: -Infinity, renewAtMs: -Infinity }
  }

  async #renew(earlier: Cached): Promise<S3Credentials> {
    try {
      return await this.#call()
    } catch (error) {
      if (this.#clock.wallTime() >= earlier.expiresAtMs) throw error
      earlier.renewAtMs = this.#renewalTime(earlier.expiresAtMs)
      this.#onRenewalFailed(error, earlier.credentials)
      return earlier.credentials
    }
  }

  async #call(): Promise<S3Credentials> {
    const source = this.#source
    if (typeof source !== 'function') return source
    const credentials = await source()
    assertCredentials(credentials)
    const expiresAtMs = isInstance(credentials.expiration, Date) ? credentials.expiration.getTime() : NaN
    this.#cached = Number.isNaN(expiresAtMs)
      ? undefined
      : { credentials, expiresAtMs, renewAtMs: this.#renewalTime(expiresAtMs) }
    return credentials
  }

  /** Credentials with a short life are used for half of it. */
  #renewalTime(expiresAtMs: number): number {
    return expiresAtMs - Math.min(marginMs, Math.max(0, expiresAtMs - this.#clock.wallTime()) / 2)
  }
}
