import type { Clock } from '@quorate/base'
import type { RequestOf, ResponseOf } from './api.ts'
import type { authenticateApi, LoginCredentials } from './authentication.ts'
import { RpcError } from './errors.ts'

type LoginRequest = RequestOf<typeof authenticateApi>
type LoginResponse = ResponseOf<typeof authenticateApi>

/** A limit on the messages of a login that no mechanism reaches. */
const mostMessages = 10

/** Fractions of a login's lifetime. Renewal starts at the first; from the second on, requests wait for it. */
const renewedAfter = 0.8
const expiredAfter = 0.98

/** Keeps a connection logged in. */
export class LoginKeeper {
  readonly #credentials: LoginCredentials
  readonly #clock: Clock
  readonly #ask: (request: LoginRequest) => Promise<LoginResponse>
  #renewAtMs = -Infinity
  #expiresAtMs = -Infinity
  #underWay: Promise<void> | undefined
  #beganMs = -Infinity

  constructor(
    credentials: LoginCredentials,
    clock: Clock,
    ask: (request: LoginRequest) => Promise<LoginResponse>,
  ) {
    this.#credentials = credentials
    this.#clock = clock
    this.#ask = ask
  }

  /**
   * Logs in if the login is due for renewal.
   *
   * @returns a promise that a request must wait for; nothing while the previous login is valid
   * @throws RPC_LOGIN_FAILED, or the error of the login request
   */
  ensure(): Promise<void> | undefined {
    const nowMs = this.#clock.now()
    if (nowMs < this.#renewAtMs) return undefined
    this.#underWay ??= this.#logIn().finally(() => {
      this.#underWay = undefined
    })
    if (nowMs >= this.#expiresAtMs) return this.#underWay
    // After a failure the next request retries, and waits if the previous login has expired.
    this.#underWay.catch(() => undefined)
    return undefined
  }

  /** The renewal that requests wait for, if it has taken `limitMs` or more. */
  overdue(limitMs: number): Promise<void> | undefined {
    const isLate = this.#clock.now() >= Math.max(this.#expiresAtMs, this.#beganMs + limitMs)
    return isLate ? this.#underWay : undefined
  }

  async #logIn(): Promise<void> {
    this.#beganMs = this.#clock.now()
    const { mechanism } = this.#credentials
    const next = this.#credentials.begin()
    const step = async (answer: Uint8Array | undefined): Promise<Uint8Array | undefined> => {
      try {
        return await next(answer)
      } catch (cause) {
        throw new RpcError('RPC_LOGIN_FAILED', (cause as Error).message, {}, { cause })
      }
    }
    let message = await step(undefined)
    for (let count = 0; message !== undefined && count < mostMessages; count += 1) {
      const answer = await this.#ask({ mechanism, message })
      message = await step(answer.message)
      if (!answer.isOver) continue
      // The server's last message must have authenticated it.
      if (message !== undefined) break
      const { lifetimeMs = Infinity } = answer
      this.#renewAtMs = this.#clock.now() + lifetimeMs * renewedAfter
      this.#expiresAtMs = this.#clock.now() + lifetimeMs * expiredAfter
      return
    }
    throw new RpcError('RPC_LOGIN_FAILED', `the server sent an invalid ${mechanism} message`)
  }
}
