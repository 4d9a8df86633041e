import type { Clock, Logger } from '@quorate/base'
import type { Address } from '@quorate/transport'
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

/** The nodes that a client tries: its peers, and the voters that it has learned from them. Learning needs no permission. */
export class KnownNodes {
  /** The peers, and then the learned voters, the most recently listed first. It changes in place. */
  readonly places: Address[]
  readonly #options: KnownNodesOptions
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

  /** @returns the leader that the node knows, if any @throws if it does not respond */
  async leaderAt(address: Address): Promise<KnownLeader | undefined> {
    const { connections, clock } = this.#options
    const leader = decodeLeader(await connections.ask(address, encodeVotersQuestion()))
    const isUnlisted = leader !== undefined && leader.voters === undefined
    this.#refreshAtMs = clock.now() + (isUnlisted ? unlistedRefreshMs : refreshMs)
    if (leader?.voters !== undefined) this.#learn(leader.voters)
    return leader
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
