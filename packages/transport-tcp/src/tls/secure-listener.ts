import type { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import type { Logger } from '@quorate/base'
import type { Holder } from '../secret/derive.ts'
import { contextOptions, currentCredentials, type NewestCredentials } from './credentials.ts'
import type { ResolvedTlsOptions } from './options.ts'
import { certificatesIn } from './pem.ts'
import { expireTickets } from './tickets.ts'

/** OpenSSL verifies no longer chain. */
const maxChainLength = 102

/** Options of {@link secureListener}. */
export interface SecureListenerOptions {
  readonly tls: ResolvedTlsOptions
  readonly newest: NewestCredentials
  /** A client that asks for the name of one gets its certificate. */
  readonly holders?: readonly Holder[]
  readonly logger: Logger
  /** Milliseconds a handshake may take. */
  readonly handshakeTimeoutMs: number
}

/**
 * Upgrades accepted sockets to TLS.
 *
 * @param onSecure - receives each socket after its handshake, with a valid certificate if one is required
 * @returns a function to call with each socket. A socket that fails or times out is closed
 */
export function secureListener(
  { tls, newest, holders = [], logger, handshakeTimeoutMs }: SecureListenerOptions,
  onSecure: (socket: TLSSocket) => void,
): (socket: Socket) => void {
  let credentials = newest.get()
  if (tls.requireClientCertificate && currentCredentials(tls.credentials).authorities === undefined)
    throw new TypeError('mutual TLS requires tls.credentials.authorities')
  // It never listens. Sockets are passed to it, so that limits apply before the first byte is decrypted.
  const server = createServer({
    ...contextOptions(credentials, tls.minVersion),
    // Without explicit authorities, Node.js would trust every public one.
    requestCert: credentials.authorities !== undefined,
    rejectUnauthorized: tls.requireClientCertificate,
    handshakeTimeout: handshakeTimeoutMs,
  })
  for (const other of holders.slice(1)) server.addContext(other.serverName, contextOptions(other.credentials))
  let authorities = certificatesIn(credentials.authorities)
  // The certificates of a secret never expire.
  if (credentials.authorities !== undefined && holders.length === 0) {
    const relyOn = expireTickets(server)
    onClientChain(server, (chain) => relyOn([...chain, ...authorities]))
  }
  server.on('secureConnection', onSecure)
  server.on('tlsClientError', (err, socket) => {
    const { remoteAddress, authorizationError } = socket
    // Node.js reports a refused certificate as a reset, which the logger would take for a repeat of a health check.
    if (authorizationError) Object.assign(err, { code: authorizationError })
    logger.warn({ err, remoteAddress, authorizationError }, 'a TLS handshake failed')
    socket.destroy()
  })
  return (socket) => {
    const current = newest.get()
    if (current !== credentials) {
      if (current.authorities !== credentials.authorities) authorities = certificatesIn(current.authorities)
      credentials = current
      server.setSecureContext(contextOptions(current, tls.minVersion))
    }
    server.emit('connection', socket)
  }
}

/** Node.js drops a client's intermediates before it emits `secureConnection`. `keylog` is the only earlier event that has the socket. */
function onClientChain(server: Server, listener: (chain: readonly X509Certificate[]) => void): void {
  const seen = new WeakSet<TLSSocket>()
  const report = (socket: TLSSocket): void => {
    const chain: X509Certificate[] = []
    let next = socket.isSessionReused() ? undefined : socket.getPeerX509Certificate()
    for (; next !== undefined && chain.length < maxChainLength; next = next.issuerCertificate)
      chain.push(next)
    if (chain.length > 0) listener(chain)
  }
  server.on('keylog', (_, socket) => {
    if (!seen.has(socket)) socket.prependOnceListener('secure', () => report(socket))
    seen.add(socket)
  })
  // A runtime without that event still has the client's own certificate.
  server.on('secureConnection', (socket) => {
    if (!seen.has(socket)) report(socket)
  })
}
