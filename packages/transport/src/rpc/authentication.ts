import { fields, flag, integer, matching, optional, text } from '@quorate/base'
import type { Peer, PeerIdentity } from '../transport.ts'
import { defineApi } from './api.ts'
import type { Principal } from './principal.ts'

/** The server's next message in a login, and the principal once the client is authenticated. */
export interface LoginStep {
  readonly message: Uint8Array
  /** Present when the login is complete. */
  readonly principal?: Principal
}

/** The server side of a client-first SASL mechanism (RFC 4422). */
export interface LoginMechanism {
  /** As SASL names it: `SCRAM-SHA-512`. */
  readonly name: string
  /**
   * Begins one login.
   *
   * @returns a function to call with each client message. It rejects if the login fails; the reason is logged, not sent
   */
  readonly begin: (client?: Pick<Peer, 'remoteAddress'>) => (message: Uint8Array) => Promise<LoginStep>
}

/** The client side of a SASL mechanism. */
export interface LoginCredentials {
  /** The mechanism, as SASL names it. */
  readonly mechanism: string
  /**
   * Begins one login.
   *
   * @returns a function to call first with undefined, then with each server message. It returns undefined once the server is
   *   authenticated, and rejects if the server's proof is invalid
   */
  readonly begin: () => (message: Uint8Array | undefined) => Promise<Uint8Array | undefined>
}

/** How a server authenticates clients. Requests of unauthenticated clients fail with RPC_NOT_AUTHENTICATED. */
export interface Authentication {
  /**
   * Maps a verified certificate to a principal; see `certificatePrincipals`. It must be synchronous: unless it returns a string, the client must log in.
   * A login replaces the certificate's principal.
   */
  readonly identify?: (identity: PeerIdentity) => Principal | undefined
  /** Enabled SASL mechanisms. @default none */
  readonly mechanisms?: readonly LoginMechanism[]
  /** Lifetime of a login in milliseconds. Clients reauthenticate automatically. @default 3_600_000 */
  readonly loginLifetimeMs?: number
}

const bytes = matching<Uint8Array>(
  'binary of up to 4096 bytes',
  (given) => given instanceof Uint8Array && given.byteLength <= 4_096,
)

/** One round trip of a login (Kafka's SaslAuthenticate, key 36). Unauthenticated clients may call it. */
export const authenticateApi = defineApi({
  key: 36,
  name: 'Authenticate',
  maxValues: 100,
  versions: [
    {
      request: fields({ mechanism: text(64), message: bytes }),
      response: fields({
        message: bytes,
        isOver: flag,
        /** Milliseconds until the client has to log in again. */
        lifetimeMs: optional(integer(1)),
      }),
    },
  ],
})
