import type { Clock, Logger } from '@quorate/base'
import type { Peer } from '../transport.ts'
import type { Api, HandledApi } from './api.ts'
import type { Authentication } from './authentication.ts'
import { assertAllowed, type Authorization } from './authorization.ts'
import { refusal } from './errors.ts'
import { Logins } from './logins.ts'
import { anonymous, type Principal } from './principal.ts'
import type { LogIn } from './wire-format.ts'

/** Options of {@link AccessControl}. */
export interface AccessOptions {
  readonly authentication?: Authentication
  readonly authorization?: Authorization
  readonly clock: Clock
  readonly logger: Logger
}

/** Authenticates and authorizes requests. Without options it allows everything. */
export class AccessControl {
  readonly openApis: readonly HandledApi[]
  readonly #openKeys: ReadonlySet<number>
  readonly #logins: Logins | undefined
  readonly #authorization: Authorization | undefined

  /** @param openApisOf - creates the APIs that are served before authentication */
  constructor(
    { authentication, authorization, clock, logger }: AccessOptions,
    openApisOf: (logIn: LogIn | undefined) => readonly HandledApi[],
  ) {
    this.#logins = authentication && new Logins(authentication, clock, logger)
    this.#authorization = authorization
    this.openApis = openApisOf(this.#logins?.logIn)
    this.#openKeys = new Set(this.openApis.map(({ api }) => api.key))
  }

  /** @throws TypeError for an API without required permissions */
  assertComplete(apis: Iterable<Api>): void {
    for (const { key, name } of apis) {
      if (
        this.#authorization !== undefined &&
        !this.#openKeys.has(key) &&
        !this.#authorization.needs.has(key)
      )
        throw new TypeError(`serveRpc: authorization.needs has no entry for ${name} (key ${key})`)
    }
  }

  /** The principal that calls `api`. @throws RPC_NOT_AUTHENTICATED if there is none and `api` requires one */
  principalOf(peer: Peer, api: Api): Principal {
    if (this.#logins === undefined) return anonymous
    const principal = this.#logins.principalOf(peer)
    if (principal !== undefined) return principal
    if (this.#openKeys.has(api.key)) return anonymous
    throw refusal(
      'RPC_NOT_AUTHENTICATED',
      `${api.name} requires authentication: log in, or present a trusted certificate`,
    )
  }

  /** @throws RPC_NOT_AUTHORIZED if `principal` lacks a required permission */
  authorize({ key, name }: Api, request: unknown, { remoteAddress }: Peer, principal: Principal): void {
    if (this.#authorization === undefined || this.#openKeys.has(key)) return
    const needs = this.#authorization.needs.get(key)?.(request) ?? []
    assertAllowed(this.#authorization, { principal, remoteAddress, api: name }, needs)
  }
}
