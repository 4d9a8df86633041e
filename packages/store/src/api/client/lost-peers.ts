import { type Clock, errorCode, type Logger } from '@quorate/base'
import type { Address } from '@quorate/transport'
import { decodeLocated, encodeProgressQuestion } from '../../protocol/messages/leader-message.ts'
import type { NodeConnections } from './node-connections.ts'
import type { Preference } from './steady-node.ts'

/** Dependencies of {@link LostPeers}. */
export interface LostPeersOptions {
  readonly peers: readonly Address[]
  readonly connections: Pick<NodeConnections, 'ask'>
  readonly storeId: () => string | undefined
  /** See `MonotonicReads.offset`. Reads of events are linearizable, so they do not count. */
  readonly readOffset: () => number
  readonly clock: Clock
  readonly logger: Logger
}

interface LostPeer {
  readonly place: Address
  /** How often in a row it has failed with a timeout. */
  readonly timeouts: number
  probeAtMs: number
  backoffMs: number
  /** Its offset at the last probe, if it was a ready node of the client's store. */
  offset?: number | undefined
}

/** A retired peer never responds again, and a distant one may never catch up, so probes back off. */
const backoff = { minMs: 100, maxMs: 10_000, factor: 1.5 }
/** The wait for the first probe after repeated timeouts. A probe is small, so it also succeeds on a link that cannot carry the reads. */
const afterTimeouts = { minMs: 30_000, maxMs: 600_000 }

/**
 * Returns a client's reads from a learned voter to a peer that has failed. The peer must have every offset that the client has read,
 * or results would go back although no node has failed.
 *
 * No read waits for a probe, because the peer may be silent. A probe never moves the client to another store.
 */
export class LostPeers {
  readonly #options: LostPeersOptions
  readonly #peers = new Map<Address, LostPeer>()

  constructor(options: LostPeersOptions) {
    this.#options = options
  }

  /** A request to this peer has failed, or the peer is behind. */
  add(place: Address, error?: unknown): void {
    const known = this.#peers.get(place)
    const isTimeout = errorCode(error) === 'RPC_TIMEOUT'
    // The requests that fail before the peer has responded to a probe are one failure.
    if (known !== undefined && known.offset === undefined && (isTimeout || known.timeouts === 0)) return
    const nowMs = this.#options.clock.now()
    // Probes end when reads return. Without this limit, unrelated outages would add up for as long as the client runs.
    const isRecent = known !== undefined && nowMs - known.probeAtMs < afterTimeouts.maxMs
    const timeouts = isTimeout ? (isRecent ? known.timeouts : 0) + 1 : 0
    const waitMs = timeouts < 2 ? 0 : Math.min(afterTimeouts.maxMs, afterTimeouts.minMs * 2 ** (timeouts - 2))
    const probeAtMs = nowMs + waitMs
    this.#peers.set(place, { place, timeouts, probeAtMs, backoffMs: backoff.minMs })
  }

  /** The client has moved to another store, which has other offsets. */
  reset(): void {
    for (const place of this.#peers.keys()) this.add(place)
  }

  readonly preferredTo: Preference<Address> = (current) => {
    const { peers, clock, readOffset } = this.#options
    if (peers.includes(current)) return undefined
    for (const peer of this.#peers.values()) {
      if (peer.offset !== undefined && peer.offset >= readOffset()) return peer
      if (clock.now() >= peer.probeAtMs) void this.#probe(peer)
    }
    return undefined
  }

  async #probe(peer: LostPeer): Promise<void> {
    const { connections, storeId, clock, logger } = this.#options
    peer.probeAtMs = Infinity
    const located = await connections
      .ask(peer.place, encodeProgressQuestion())
      .then(decodeLocated)
      .catch((err: unknown) => logger.debug({ err, address: peer.place }, 'cannot probe a peer'))
    const wasReady = peer.offset !== undefined
    peer.offset = located?.ready && located.storeId === storeId() ? located.offset : undefined
    if (!wasReady && peer.offset !== undefined) peer.backoffMs = backoff.minMs
    peer.probeAtMs = clock.now() + peer.backoffMs
    peer.backoffMs = Math.min(backoff.maxMs, backoff.factor * peer.backoffMs)
  }
}
