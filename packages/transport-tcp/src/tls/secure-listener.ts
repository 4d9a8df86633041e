import type { Socket } from 'node:net'
import { createServer, type TLSSocket } from 'node:tls'
import type { Logger } from '@quorate/base'
import { contextOptions, currentCredentials, type NewestCredentials } from './credentials.ts'
import type { ResolvedTlsOptions } from './options.ts'

/** Options of {@link secureListener}. */
export interface SecureListenerOptions {
  readonly tls: ResolvedTlsOptions
  readonly newest: NewestCredentials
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
  { tls, newest, logger, handshakeTimeoutMs }: SecureListenerOptions,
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
      credentials = current
      server.setSecureContext(contextOptions(current, tls.minVersion))
    }
    server.emit('connection', socket)
  }
}
