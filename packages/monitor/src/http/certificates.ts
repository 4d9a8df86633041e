import { randomBytes, X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, Server, TLSSocket } from 'node:tls'
import { isInstance, tlsTraitsOf } from '@quorate/base/internal'
import type { Authentication, Principal, Transport } from '@quorate/transport'
import { expireTickets, peerIdentity } from '@quorate/transport-tcp/internal'

/** How one of the node's listeners maps certificates to principals. */
export interface CertificateRule {
  readonly identify: NonNullable<Authentication['identify']>
  /** If it is `tcp({ tls })`, `identify` gets only the certificates of its authorities: a rule may trust all that it sees. */
  readonly transport?: Transport | undefined
}

const maxChainLength = 16
const maxResumableClients = 256

const chains = new WeakMap<TLSSocket, readonly X509Certificate[] | undefined>()

/**
 * Node.js drops a client's intermediates before it emits `secureConnection`. `keylog` is the only earlier event that has the socket.
 * A runtime without it needs the intermediates among the `authorities`.
 */
export function keepClientChains(server: Server): void {
  const presented = new WeakMap<TLSSocket, readonly X509Certificate[] | undefined>()
  // A resumed session has only the client's own certificate, so the chains are kept by its fingerprint.
  const resumable = new Map<string, readonly X509Certificate[]>()
  const relyOn = expireTickets(server)
  server.on('keylog', (_, socket) => {
    if (presented.has(socket)) return
    presented.set(socket, undefined)
    socket.prependOnceListener('secure', () => {
      if (!socket.isSessionReused()) presented.set(socket, presentedChain(socket))
    })
  })
  server.prependListener('secureConnection', (socket) => {
    const fingerprint = socket.authorized ? socket.getPeerX509Certificate()?.fingerprint256 : undefined
    if (fingerprint === undefined) return
    const chain = presented.get(socket)
    if (!socket.isSessionReused()) relyOn(chain ?? chainOf(socket.getPeerCertificate(true)))
    if (chain !== undefined) {
      if (resumable.size >= maxResumableClients) {
        // No session may outlive its chain.
        server.setTicketKeys(randomBytes(48))
        resumable.clear()
      }
      resumable.set(fingerprint, chain)
    }
    chains.set(socket, resumable.get(fingerprint))
  })
}

/** The principal of a client whose certificate the handshake has verified. */
export function certifiedPrincipal(
  socket: TLSSocket,
  rules: readonly CertificateRule[],
): Principal | undefined {
  if (!socket.authorized) return undefined
  const chain = chains.get(socket) ?? chainOf(socket.getPeerCertificate(true))
  const identity = peerIdentity(socket)
  if (identity === undefined || isInstance(identity, Error)) return undefined
  return rules
    .filter(({ transport }) => tlsTraitsOf(transport)?.trusts(chain) ?? true)
    .map(({ identify }) => identify(identity))
    // As in the RPC layer, `null`, `false` and a promise name no principal.
    .find((principal) => typeof principal === 'string')
}

/** `getPeerCertificate` adds the issuers that the monitor has, but can omit intermediates that the client has sent out of order. */
function presentedChain(socket: TLSSocket): X509Certificate[] {
  const chain = chainOf(socket.getPeerCertificate(true))
  let next = socket.getPeerX509Certificate()
  for (let count = 0; next !== undefined && count < maxChainLength; count++, next = next.issuerCertificate) {
    const { raw } = next
    if (!chain.some((known) => known.raw.equals(raw))) chain.push(next)
  }
  return chain
}

function chainOf(leaf: DetailedPeerCertificate): X509Certificate[] {
  const chain: X509Certificate[] = []
  let next: DetailedPeerCertificate | undefined = leaf
  while (next?.raw !== undefined && chain.length < maxChainLength) {
    chain.push(new X509Certificate(next.raw))
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate
  }
  return chain
}
