import type { Clock, Logger } from '@quorate/base'
import { type Address, TransportError } from '@quorate/transport'
import {
  decodeLeader,
  encodeVotersQuestion,
  type KnownLeader,
  maxVoters,
} from '../../protocol/messages/leader-message.ts'
import type { NodeConnections } from './node-connections.ts'

/** Dependencies of {@link KnownNodes}. */
export interface KnownNodesOptions {
  readonly peers: readonly Address[]
  readonly connections: Pick<NodeConnections, 'ask' | 'forget'>
  readonly clock: Clock
  readonly logger: Logger
}

/** Milliseconds between two questions for the voters while the client is in use. A change of voters begins no term, so nothing else shows it. */
const refreshMs = 100
/** The same after a response without voters: from a client listener, a shared log or an earlier release. */
const unlistedRefreshMs = 10_000
/** Milliseconds after its last response for which a learned address is taken to have the same node. */
const trustMs = 1_000
/** Milliseconds that a read waits for a learned address. The client may have no route to any of them. */
const checkTimeoutMs = 1_000

/**
 * The nodes that a client tries: its peers, and the voters that it has learned from them. Learning needs no permission.
 *
 * The address of a removed voter may be given to a node of another store with the same cluster id. So a learned address is used only
 * while its node is in the quorum of the peers.
 */
export class KnownNodes {
  /** The peers, and then the learned voters, the most recently listed first. It changes in place. */
  readonly places: Address[]
  readonly #options: KnownNodesOptions
  /** The quorum that a peer has named last. */
  #quorumId: string | undefined
  /** The learned address that was checked last. */
  #trusted: { readonly address: Address; readonly untilMs: number } | undefined
  #refreshAtMs = -Infinity
  #isRefreshing = false

  constructor(options: KnownNodesOptions) {
    this.#options = options
    this.places = [...options.peers]
  }

  /** Sends a message, and learns the voters from the node that responds. @throws what `NodeConnections.ask` throws */
  readonly ask = async (address: Address, message: Uint8Array, timeoutMs?: number): Promise<Uint8Array> => {
    const response = await this.#options.connections.ask(address, message, timeoutMs)
    this.#refresh(address)
    return response
  }

  /** Like `ask`, for one of `places`. @throws also if a learned address has no node of the quorum that knows a leader */
  readonly askPlace = async (
    address: Address,
    message: Uint8Array,
    timeoutMs?: number,
  ): Promise<Uint8Array> => {
    const { peers, clock } = this.#options
    if (peers.includes(address)) return this.ask(address, message, timeoutMs)
    const isTrusted = this.#trusted?.address === address && clock.now() < this.#trusted.untilMs
    if (!isTrusted && (await this.leaderAt(address, checkTimeoutMs)) === undefined)
      throw new TransportError('TRANSPORT_UNREACHABLE', 'the node knows no leader of this quorum')
    const response = await this.ask(address, message, timeoutMs)
    this.#trusted = { address, untilMs: clock.now() + trustMs }
    return response
  }

  /** @returns the leader that the node knows, if any, and if it is a peer or in their quorum @throws if it does not respond */
  async leaderAt(address: Address, timeoutMs?: number): Promise<KnownLeader | undefined> {
    const { peers, connections, clock } = this.#options
    const leader = decodeLeader(await connections.ask(address, encodeVotersQuestion(), timeoutMs))
    const { voters, quorumId } = leader ?? {}
    const isPeer = peers.includes(address)
    if (isPeer && quorumId !== undefined && quorumId !== this.#quorumId) {
      this.#quorumId = quorumId
      this.#trusted = undefined
    }
    const isOfQuorum = quorumId !== undefined && quorumId === this.#quorumId
    const isUnlisted = leader !== undefined && voters === undefined
    this.#refreshAtMs = clock.now() + (isUnlisted ? unlistedRefreshMs : refreshMs)
    if (isOfQuorum && voters !== undefined) this.#learn(voters)
    return isPeer || isOfQuorum ? leader : undefined
  }

  #refresh(address: Address): void {
    const { clock, logger } = this.#options
    if (this.#isRefreshing || clock.now() < this.#refreshAtMs) return
    this.#isRefreshing = true
    void this.leaderAt(address)
      .catch((err: unknown) => logger.debug({ err, address }, 'cannot learn the voters'))
      .finally(() => (this.#isRefreshing = false))
  }

  /** Earlier voters stay within the limit, because the node that responded may lag. */
  #learn(voters: readonly Address[]): void {
    const { peers, connections } = this.#options
    const known = new Set([...voters, ...this.places.splice(peers.length)])
    const learned = [...known].filter((address) => !peers.includes(address))
    for (const address of learned.splice(maxVoters)) connections.forget(address)
    this.places.push(...learned)
  }
}
