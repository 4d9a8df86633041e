import { type Clock, type Logger, sleep } from '@quorate/base'
import type { Peer } from '../transport.ts'
import type { Authentication, LoginStep } from './authentication.ts'
import { RpcError } from './errors.ts'
import type { Principal } from './principal.ts'
import type { LogIn } from './wire-format.ts'

/** The authentication state of a connection. */
interface Login {
  /** Its principal, until `expiresAtMs`. */
  principal: Principal | undefined
  expiresAtMs: number
  /** Whether `principal` comes from a login, rather than from the certificate. */
  hasLoggedIn: boolean
  /** The next step of a login in progress. */
  next: ((message: Uint8Array) => Promise<LoginStep>) | undefined
}

/** Delay before the response to a failed login, to slow down password guessing. */
const failureDelayMs = 100

/** A step that throws fails its login like one that rejects. */
const attempt = async (next: NonNullable<Login['next']>, message: Uint8Array): Promise<LoginStep> =>
  next(message)

/** The principal of each connection. */
export class Logins {
  readonly #authentication: Authentication
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #known = new WeakMap<Peer, Login>()

  constructor(authentication: Authentication, clock: Clock, logger: Logger) {
    this.#authentication = authentication
    this.#clock = clock
    this.#logger = logger
  }

  /** The principal of `peer`; nothing if it is unauthenticated or its login has expired. */
  principalOf(peer: Peer): Principal | undefined {
    const { principal, expiresAtMs } = this.#loginOf(peer)
    return expiresAtMs === Infinity || this.#clock.now() < expiresAtMs ? principal : undefined
  }

  readonly logIn: LogIn = async ({ mechanism, message }, peer) => {
    const login = this.#loginOf(peer)
    const next = login.next ?? this.#begin(mechanism, peer)
    // A client that sends two messages at once begins two logins, neither of which succeeds.
    login.next = undefined
    const step = await attempt(next, message).catch((err: unknown) => this.#fail(err, mechanism, peer))
    if (step.principal === undefined) {
      login.next = next
      return { message: step.message, isOver: false }
    }
    // The first login replaces the certificate's principal (KIP-684). Reauthentication cannot change it (KIP-368).
    if (login.hasLoggedIn && login.principal !== step.principal)
      throw new RpcError('RPC_LOGIN_FAILED', 'cannot reauthenticate as another user; open a new connection')
    login.hasLoggedIn = true
    const { loginLifetimeMs = 3_600_000 } = this.#authentication
    login.principal = step.principal
    login.expiresAtMs = this.#clock.now() + loginLifetimeMs
    peer.trust()
    return { message: step.message, isOver: true, lifetimeMs: loginLifetimeMs }
  }

  #loginOf(peer: Peer): Login {
    const known = this.#known.get(peer)
    if (known !== undefined) return known
    const principal = this.#identify(peer)
    const login: Login = { principal, expiresAtMs: Infinity, hasLoggedIn: false, next: undefined }
    this.#known.set(peer, login)
    if (principal !== undefined) peer.trust()
    return login
  }

  #identify({ identity, remoteAddress }: Peer): Principal | undefined {
    const principal: unknown = identity && this.#authentication.identify?.(identity)
    if (typeof principal === 'string') return principal
    // A promise or `null` would otherwise authenticate every holder of a certificate.
    if (principal !== undefined)
      this.#logger.warn(
        { remoteAddress },
        'identify must return a string or undefined; the client must log in',
      )
    return undefined
  }

  #begin(name: string, { remoteAddress }: Peer): (message: Uint8Array) => Promise<LoginStep> {
    const { mechanisms = [] } = this.#authentication
    const mechanism = mechanisms.find((each) => each.name === name)
    if (mechanism !== undefined) return mechanism.begin({ remoteAddress })
    const known = mechanisms.map((each) => each.name)
    throw new RpcError(
      'RPC_LOGIN_FAILED',
      `the SASL mechanism ${name} is not enabled (enabled: ${known.join(', ') || 'none'})`,
      {
        mechanisms: known,
      },
    )
  }

  async #fail(err: unknown, mechanism: string, { remoteAddress }: Peer): Promise<never> {
    // This error says nothing about the credentials.
    if (err instanceof RpcError && err.retriable) throw err
    this.#logger.warn({ err, mechanism, remoteAddress }, 'a login failed')
    await sleep(this.#clock, failureDelayMs)
    throw new RpcError('RPC_LOGIN_FAILED', 'the login failed: invalid credentials')
  }
}
