import type { Socket } from 'node:net'
import { createServer, type TLSSocket } from 'node:tls'
import type { Logger } from '@quorate/base'
import { contextOptions, NewestCredentials } from './credentials.ts'
import type { ResolvedTlsOptions } from './options.ts'

/** Options of {@link secureListener}. */
export interface SecureListenerOptions {
  readonly tls: ResolvedTlsOptions
  readonly logger: Logger
  /** Milliseconds a handshake may take. */
  readonly handshakeTimeoutMs: number
}

/**
 * Makes TLS connections of sockets that were accepted.
 *
 * @param onSecure - gets each whose handshake is over; where certificates are required, it has shown one that is good
 * @returns what is to be called with each socket. One that fails, or takes too long, is closed
 */
export function secureListener(
  { tls, logger, handshakeTimeoutMs }: SecureListenerOptions,
  onSecure: (socket: TLSSocket) => void,
): (socket: Socket) => void {
  const newest = new NewestCredentials(tls.credentials, logger)
  let credentials = newest.get()
  if (tls.requireClientCertificate && credentials.authorities === undefined)
    throw new TypeError('mutual TLS requires tls.credentials.authorities')
  // It never listens: sockets are handed to it, so that limits hold before the first byte is decrypted.
  const server = createServer({
    ...contextOptions(credentials),
    // Without authorities of its own, Node.js would believe every public one.
    requestCert: credentials.authorities !== undefined,
    rejectUnauthorized: tls.requireClientCertificate,
    handshakeTimeout: handshakeTimeoutMs,
  })
  server.on('secureConnection', onSecure)
  server.on('tlsClientError', (err, socket) => {
    const { remoteAddress, authorizationError } = socket
    logger.warn({ err, remoteAddress, authorizationError }, 'a TLS handshake failed')
    socket.destroy()
  })
  return (socket) => {
    const current = newest.get()
    if (current !== credentials) {
      credentials = current
      server.setSecureContext(contextOptions(current))
    }
    server.emit('connection', socket)
  }
}
