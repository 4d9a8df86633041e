import { isIP, type Socket, type TcpNetConnectOpts } from 'node:net'
import {
  checkServerIdentity,
  connect,
  createSecureContext,
  type SecureContext,
  type TLSSocket,
} from 'node:tls'
import { type Address, type PeerIdentity, TransportError } from '@quorate/transport'
import { contextOptions, type NewestCredentials, type TlsCredentials } from './credentials.ts'
import { peerIdentity } from './identity.ts'
import type { ResolvedTlsOptions } from './options.ts'
import type { Logger } from '@quorate/base'
import { formatAddress } from '../address.ts'

/** Opens TLS connections. The server's certificate must come from a trusted authority and match the dialled name. */
export class SecureConnector {
  readonly #serverName: string | undefined
  readonly #minVersion: ResolvedTlsOptions['minVersion']
  readonly #newest: NewestCredentials
  readonly #logger: Logger
  #hasWarned = false
  #made: { readonly of: TlsCredentials; readonly context: SecureContext } | undefined

  constructor({ serverName, minVersion }: ResolvedTlsOptions, newest: NewestCredentials, logger: Logger) {
    this.#logger = logger
    this.#serverName = serverName
    this.#minVersion = minVersion
    this.#newest = newest
  }

  /** Starts connecting. The socket emits `secureConnect` once the server is authenticated. */
  connect(target: TcpNetConnectOpts): TLSSocket {
    const name = this.#serverName ?? target.host ?? ''
    if (!this.#hasWarned && process.env['NODE_TLS_REJECT_UNAUTHORIZED'] === '0') {
      this.#hasWarned = true
      const address = formatAddress({ host: target.host ?? '', port: target.port })
      const message = `NODE_TLS_REJECT_UNAUTHORIZED=0 disables the check of certificates, so any host can pose as ${address} or another node; unset it, and set \`authorities\``
      this.#logger.warn({ code: 'TRANSPORT_TLS_UNVERIFIED', address }, message)
    }
    return connect({
      ...target,
      secureContext: this.#context(),
      checkServerIdentity: (_dialled, certificate) => checkServerIdentity(name, certificate),
      // SNI carries host names only (RFC 6066).
      ...(isIP(name) === 0 && { servername: name }),
    })
  }

  /** The verified identity of the listener, or why it cannot be read. */
  identity(socket: Socket): PeerIdentity | TransportError | undefined {
    return peerIdentity(socket as TLSSocket)
  }

  /** The error for a `socket` that failed because of either side's certificate, if it did. */
  refusal(socket: Socket, address: Address): TransportError | undefined {
    // Node.js has a text here, whatever its types say.
    const why = (socket as TLSSocket).authorizationError as unknown as string | null | undefined
    if (why === undefined || why === null) return undefined
    return new TransportError('TRANSPORT_UNTRUSTED', `the certificate of ${address} is refused: ${why}`)
  }

  #context(): SecureContext {
    const credentials = this.#newest.get()
    if (this.#made?.of !== credentials)
      this.#made = {
        of: credentials,
        context: createSecureContext(contextOptions(credentials, this.#minVersion)),
      }
    return this.#made.context
  }
}
