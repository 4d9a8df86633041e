import type { Clock, Logger } from '@quorate/base'
import { type Address, TransportError } from '@quorate/transport'
import {
  decodeLeader,
  encodeVotersQuestion,
  type KnownLeader,
  maxVoters,
} from '../../protocol/messages/leader-message.ts'
import type { NodeConnections } from './node-connections.ts'
import type { Preference } from './steady-node.ts'

/** Dependencies of {@link KnownNodes}. */
export interface KnownNodesOptions {
  readonly peers: readonly Address[]
  readonly connections: Pick<NodeConnections, 'ask' | 'forget'>
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Milliseconds between two questions for the voters while the client is in use. A change of voters begins no term, so nothing else
 * shows it. Changes come in a series, so the interval starts low with each new list of voters.
 */
const refresh = { minMs: 100, factor: 4, maxMs: 5_000 }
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
  /** The peers whose last request has failed, and whether a question to them is in flight. */
  readonly #lost = new Map<Address, { isProbed: boolean }>()
  /** The peer that has responded again last. */
  #returned: { readonly place: Address } | undefined
  #voters: readonly Address[] = []
  #refreshMs = refresh.minMs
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
    if (peers.includes(address))
      return this.ask(address, message, timeoutMs).catch((error: unknown) => {
        if (!this.#lost.has(address)) this.#lost.set(address, { isProbed: false })
        if (this.#returned?.place === address) this.#returned = undefined
        throw error
      })
    const isTrusted = this.#trusted?.address === address && clock.now() < this.#trusted.untilMs
    if (!isTrusted && (await this.leaderAt(address, checkTimeoutMs)) === undefined)
      throw new TransportError('TRANSPORT_UNREACHABLE', 'the node knows no leader of this quorum')
    const response = await this.ask(address, message, timeoutMs)
    this.#trusted = { address, untilMs: clock.now() + trustMs }
    return response
  }

  /** A reader leaves a learned voter for a peer that responds again. No read waits for that question, because the peer may be silent. */
  readonly preferredTo: Preference<Address> = (current) => {
    if (this.#options.peers.includes(current)) return undefined
    for (const [place, lost] of this.#lost) {
      if (lost.isProbed) continue
      lost.isProbed = true
      void this.#inquire(place).then((leader) => {
        lost.isProbed = false
        if (leader !== undefined && this.#lost.delete(place)) this.#returned = { place }
      })
    }
    return this.#returned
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
    if (isOfQuorum && voters !== undefined) this.#learn(voters)
    this.#refreshAtMs = clock.now() + (isUnlisted ? unlistedRefreshMs : this.#refreshMs)
    return isPeer || isOfQuorum ? leader : undefined
  }

  #refresh(address: Address): void {
    if (this.#isRefreshing || this.#options.clock.now() < this.#refreshAtMs) return
    this.#isRefreshing = true
    void this.#inquire(address).then(() => (this.#isRefreshing = false))
  }

  /** `leaderAt` in the background. */
  #inquire(address: Address): Promise<KnownLeader | void> {
    return this.leaderAt(address).catch((err: unknown) =>
      this.#options.logger.debug({ err, address }, 'cannot learn the voters'),
    )
  }

  /** Earlier voters stay within the limit, because the node that responded may lag. */
  #learn(voters: readonly Address[]): void {
    const { peers, connections } = this.#options
    const isSame = voters.join() === this.#voters.join()
    this.#refreshMs = isSame ? Math.min(refresh.maxMs, refresh.factor * this.#refreshMs) : refresh.minMs
    this.#voters = voters
    const known = new Set([...voters, ...this.places.splice(peers.length)])
    const learned = [...known].filter((address) => !peers.includes(address))
    for (const address of learned.splice(maxVoters)) connections.forget(address)
    this.places.push(...learned)
  }
}
