import type { Clock } from '@quorate/base'
import type { RequestOf, ResponseOf } from './api.ts'
import type { authenticateApi, LoginCredentials } from './authentication.ts'
import { RpcError } from './errors.ts'

type LoginRequest = RequestOf<typeof authenticateApi>
type LoginResponse = ResponseOf<typeof authenticateApi>

/** Messages of a login, either way, that are too many for any mechanism. */
const mostMessages = 10

/** Shares of a login's lifetime: it is renewed from the first on, and nothing is sent on its word from the second on. */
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
   * Logs in, if it is time.
   *
   * @returns what a request has to wait for; nothing while the login before holds
   * @throws RPC_LOGIN_FAILED, or what the request for it throws
   */
  ensure(): Promise<void> | undefined {
    const nowMs = this.#clock.now()
    if (nowMs < this.#renewAtMs) return undefined
    this.#underWay ??= this.#logIn().finally(() => {
      this.#underWay = undefined
    })
    if (nowMs >= this.#expiresAtMs) return this.#underWay
    // If it fails, the next request tries again, and has to wait once the login before has expired.
    this.#underWay.catch(() => undefined)
    return undefined
  }

  async #logIn(): Promise<void> {
    const { mechanism, begin } = this.#credentials
    const next = begin()
    const step = (answer: Uint8Array | undefined): Promise<Uint8Array | undefined> =>
      next(answer).catch((cause: unknown) => {
        throw new RpcError('RPC_LOGIN_FAILED', (cause as Error).message, {}, { cause })
      })
    let message = await step(undefined)
    for (let count = 0; message !== undefined && count < mostMessages; count += 1) {
      const answer = await this.#ask({ mechanism, message })
      message = await step(answer.message)
      if (!answer.isOver) continue
      // The server has to have proved itself with its last message.
      if (message !== undefined) break
      const { lifetimeMs = Infinity } = answer
      this.#renewAtMs = this.#clock.now() + lifetimeMs * renewedAfter
      this.#expiresAtMs = this.#clock.now() + lifetimeMs * expiredAfter
      return
    }
    throw new RpcError('RPC_LOGIN_FAILED', `the server sent an invalid ${mechanism} message`)
  }
}
