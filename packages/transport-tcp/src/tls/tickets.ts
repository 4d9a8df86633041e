import { randomBytes, type X509Certificate } from 'node:crypto'
import type { Server } from 'node:tls'
import { systemClock } from '@quorate/base'

/** A certificate that has expired within this time may have been valid at the start of its handshake. */
const longestHandshakeMs = 600_000

/**
 * Ends the sessions of `server` when a certificate that one of them relies on expires, because OpenSSL verifies nothing when it
 * resumes one. Its client then makes a full handshake.
 *
 * @returns a function to call with the client's chain and the authorities of each full handshake
 */
export function expireTickets(server: Server): (certificates: Iterable<X509Certificate>) => void {
  let untilMs = Infinity
  server.prependListener('connection', () => {
    if (systemClock.wallTime() < untilMs) return
    server.setTicketKeys(randomBytes(48))
    untilMs = Infinity
  })
  return (certificates) => {
    // Chains and bundles may keep expired certificates that no path uses.
    const sinceMs = systemClock.wallTime() - longestHandshakeMs
    for (const { validTo } of certificates) {
      const endMs = Date.parse(validTo)
      if (endMs > sinceMs) untilMs = Math.min(untilMs, endMs)
    }
  }
}
