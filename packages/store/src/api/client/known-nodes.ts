import { type Clock, errorCode, type Logger } from '@quorate/base'
import { assertInvariant, limitRepeats } from '@quorate/base/internal'
import { type Address, TransportError } from '@quorate/transport'
import { clientClosed } from '../../client/calls/node-errors.ts'
import {
  decodeLocated,
  encodeLocateQuestion,
  type Located,
  type KnownLeader,
  maxVoters,
} from '../../protocol/messages/leader-message.ts'
import { AddressStates } from './address-states.ts'
import { LostPeers } from './lost-peers.ts'
import { MonotonicReads } from './monotonic-reads.ts'
import type { NodeConnections } from './node-connections.ts'
import { OwnStore } from './own-store.ts'
import { repeat } from './repeat.ts'

/** Dependencies of {@link KnownNodes}. */
export interface KnownNodesOptions {
  readonly peers: readonly Address[]
  readonly connections: Pick<NodeConnections, 'ask' | 'askTagged' | 'forget' | 'isClosed'>
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * The least milliseconds between two questions for the voters. A client asks when a response has a new tag of the voters.
 */
const refreshMs = 100
/** The same after a response without voters: from a client listener or a shared log. */
const unlistedRefreshMs = 10_000
/** Milliseconds after its last response for which a learned address is taken to have the same node. */
const trustMs = 1_000
/** Milliseconds that a read waits for a learned address. The client may have no route to any of them. */
const checkTimeoutMs = 1_000
/** Milliseconds for which a client waits for its own store before it moves. That may include connecting to a distant node. */
const surveyTimeoutMs = 2_000

/**
 * The nodes that a client tries: its peers, and the voters that it has learned from them. Learning needs no permission.
 *
 * An address may be given to a node of another store with the same cluster id. So the first requests on each connection name the
 * store. If the node refuses them, the client asks for its store. Asking first would cost a round trip, in which a distant client's
 * command could time out.
 */
export class KnownNodes {
  /** The peers, and then the learned voters, the most recently listed first. It changes in place. */
  readonly places: Address[]
  readonly #options: KnownNodesOptions
  readonly store: OwnStore
  readonly lost: LostPeers
  readonly reads: MonotonicReads
  /** Until when the client last waited for its own store, because a peer had another. */
  surveyEndMs = -Infinity
  readonly #addresses = new AddressStates()
  /** The tag of the voters that the client has learned. */
  #votersTag = 0
  #refreshAtMs = -Infinity
  #isRefreshing = false
  /** A leader that a peer has named before the new quorum had an id. It tells the id in that peer's place. */
  #firstLeader: Address | undefined
  /** The peers that no list of voters has had: aliases, observers, or voters that were retired before the client started. */
  readonly #neverListed: Set<Address>
  /** One of those has responded, so the list of voters says nothing about them. */
  #hasOtherPeers = false

  constructor(options: KnownNodesOptions) {
    this.#options = options
    this.places = [...options.peers]
    this.#neverListed = new Set(options.peers)
    this.lost = new LostPeers({
      ...options,
      storeId: () => this.store.id,
      readOffset: () => this.reads.offset,
    })
    this.reads = new MonotonicReads({
      onBehind: (address) => {
        if (options.peers.includes(address)) this.lost.add(address)
      },
      logger: limitRepeats(options.logger, options.clock),
    })
    this.store = new OwnStore({
      survey: () => this.#survey(),
      onMoved: () => {
        this.#addresses.onAll('outdated')
        this.reads.reset()
        this.lost.reset()
      },
      logger: limitRepeats(options.logger, options.clock),
    })
  }

  /** The connection to `address` has ended, and the next one may lead to another store. */
  disconnected(address: Address): void {
    this.#addresses.on(address, 'outdated')
    // The next node there may have an id, as after an upgrade.
    if (this.store.id === undefined) this.#refreshAtMs = -Infinity
  }

  /** Whether the latest list of voters lacks a node that it should have. */
  readonly isUnlisted = (address: Address): boolean => {
    const { voters } = this.store
    return (
      voters.length > 0 &&
      !voters.includes(address) &&
      !(this.#hasOtherPeers && this.#neverListed.has(address))
    )
  }

  /** Sends a message, and learns the voters from the node that responds. @throws what `NodeConnections.ask` throws */
  readonly ask = async (address: Address, message: Uint8Array, timeoutMs?: number): Promise<Uint8Array> => {
    const response = await this.#options.connections.askTagged(address, message, timeoutMs)
    this.#refresh(address, response.votersTag)
    return response.message
  }

  /** Like `ask`, for a frequent request. Only a changed tag makes it ask for the voters, and a missing one does not. */
  readonly poll = async (address: Address, message: Uint8Array, timeoutMs?: number): Promise<Uint8Array> => {
    const response = await this.#options.connections.askTagged(address, message, timeoutMs)
    // A client listener has a tag, and names no voters.
    if (response.votersTag !== 0 && this.store.voters.length > 0) this.#refresh(address, response.votersTag)
    return response.message
  }

  /** Like `ask`. @throws also if the node belongs to another store; the message is then not executed */
  readonly askOwn = async (
    address: Address,
    message: Uint8Array,
    timeoutMs?: number,
  ): Promise<Uint8Array> => {
    const { id } = this.store
    const addresses = this.#addresses
    const check = addresses.pending(address, 'check')
    const named = addresses.pending(address, 'named')
    if (id !== undefined && check === undefined && addresses.stateOf(address) === 'unknown') {
      const request = this.#options.connections.askTagged(address, message, timeoutMs, id)
      addresses.began(address, 'named', request)
      try {
        const response = await request
        if (id === this.store.id) addresses.on(address, 'accepted')
        this.#refresh(address, response.votersTag)
        return response.message
      } catch (error) {
        if (errorCode(error) !== 'INCONSISTENT_CLUSTER_ID') throw error
      } finally {
        addresses.ended(address, 'named', request)
      }
    } else if (check !== undefined && named !== undefined) {
      // Earlier requests whose refusals are still in flight must join the check first, unless they are lost. Each reports its own error.
      await Promise.race([named, check]).catch(() => undefined)
    }
    await this.#check(address, timeoutMs)
    return this.ask(address, message, timeoutMs)
  }

  /** Like `askOwn`, for one of `places`. @throws also if a learned address has no node of the quorum that knows a leader */
  readonly askPlace = async (
    address: Address,
    message: Uint8Array,
    timeoutMs?: number,
  ): Promise<Uint8Array> => {
    const { peers, clock } = this.#options
    if (peers.includes(address))
      return this.askOwn(address, message, timeoutMs).catch((error: unknown) => {
        this.lost.add(address, error)
        throw error
      })
    const isTrusted = this.#addresses.isTrusted(address, clock.now())
    if (!isTrusted && (await this.leaderAt(address, checkTimeoutMs)) === undefined)
      throw new TransportError('TRANSPORT_UNREACHABLE', 'the node knows no leader of this quorum')
    const response = await this.askOwn(address, message, timeoutMs)
    this.#addresses.trust(address, clock.now() + trustMs)
    return response
  }

  /** Whether the node names a leader of the client's store. Callers share a question, which never moves the client to another store. */
  readonly namesLeader = (address: Address): Promise<boolean> => {
    const addresses = this.#addresses
    const pending = addresses.pending(address, 'probe')
    if (pending !== undefined) return pending
    const probe: Promise<boolean> = this.#probe(address).finally(() =>
      addresses.ended(address, 'probe', probe),
    )
    addresses.began(address, 'probe', probe)
    return probe
  }

  /** @returns the leader that the node knows, if any, and if it is of the client's store @throws if it does not respond */
  async leaderAt(address: Address, timeoutMs?: number): Promise<KnownLeader | undefined> {
    const { storeId, leader } = (await this.#locate(address, timeoutMs)) ?? {}
    return storeId !== undefined || this.#options.peers.includes(address) ? leader : undefined
  }

  async #probe(address: Address): Promise<boolean> {
    const { connections, logger } = this.#options
    try {
      const { storeId, leader } = decodeLocated(await connections.ask(address, encodeLocateQuestion()))
      return leader !== undefined && (storeId === undefined || storeId === (this.store.id ?? storeId))
    } catch (err) {
      logger.debug({ err, address }, 'cannot ask a node for its leader')
      return false
    }
  }

  /** @returns undefined if the node belongs to another store */
  async #locate(address: Address, timeoutMs?: number): Promise<Located | undefined> {
    const { peers, connections, clock } = this.#options
    const located = decodeLocated(await connections.ask(address, encodeLocateQuestion(), timeoutMs))
    const { storeId, restoredAt, leader } = located
    // A proxy or a published port may be the only way to the listener.
    if (leader?.isBound === true) leader.address = address
    const isFirst = this.store.id === undefined
    const isPeer = peers.includes(address)
    if (isPeer || (isFirst && address === this.#firstLeader)) await this.store.meet(address, located)
    const lacksId = leader !== undefined && this.store.id === undefined && restoredAt !== undefined
    if (lacksId && isPeer) this.#firstLeader = leader.address
    const isOwn = storeId === undefined || storeId === this.store.id
    if (isOwn && storeId !== undefined && leader?.voters !== undefined) {
      this.#learn(leader.voters)
      this.#hasOtherPeers ||= this.#neverListed.has(address)
    }
    const pauseMs = leader && !leader.voters ? unlistedRefreshMs : refreshMs
    const isUnjoined = storeId === undefined && restoredAt !== undefined
    // A client that became idle without the id would later accept any store at that address.
    const asksAgain = lacksId || (isUnjoined && this.store.id === undefined)
    this.#refreshAtMs = asksAgain ? -Infinity : clock.now() + pauseMs
    if (!isOwn) {
      this.#addresses.on(address, 'differed')
      return undefined
    }
    // A node that has yet to join a quorum is asked again. One that cannot name its store is not.
    this.#addresses.on(address, isUnjoined ? 'unjoined' : 'identified')
    // The first commands of a client need not name the store that it has just found.
    if (isFirst && leader !== undefined) this.#addresses.on(leader.address, 'identified')
    return located
  }

  /** Requests share a check, so that they keep their order. It repeats its question, because a frame may be lost. */
  #check(address: Address, timeoutMs: number | undefined): Promise<void> | undefined {
    const addresses = this.#addresses
    const pending = addresses.pending(address, 'check')
    if (pending !== undefined || this.store.id === undefined || addresses.stateOf(address) === 'own')
      return pending
    const { promise, resolve, reject } = Promise.withResolvers<Located | undefined>()
    const attempt = (): void => void this.#locate(address, timeoutMs).then(resolve, reject)
    const cancel = repeat(this.#options.clock, checkTimeoutMs, checkTimeoutMs, attempt)
    const check: Promise<void> = promise
      .then((located) => {
        if (!located) throw new TransportError('TRANSPORT_UNREACHABLE', 'the node belongs to another store')
      })
      .finally(() => {
        cancel()
        addresses.ended(address, 'check', check)
      })
    addresses.began(address, 'check', check)
    attempt()
    return check
  }

  async #survey(): Promise<Map<Address, Located>> {
    const { connections, clock, logger } = this.#options
    this.surveyEndMs = clock.now() + surveyTimeoutMs
    const responses = new Map<Address, Located>()
    const asked = this.places.map((address) =>
      connections
        .ask(address, encodeLocateQuestion(), surveyTimeoutMs)
        .then((response) => responses.set(address, decodeLocated(response)))
        .catch((err: unknown) => logger.debug({ err, address }, 'cannot ask a node for its store')),
    )
    await Promise.all(asked)
    this.surveyEndMs = clock.now()
    if (connections.isClosed) throw clientClosed()
    return responses
  }

  #refresh(address: Address, votersTag: number): void {
    if (votersTag !== 0 && votersTag === this.#votersTag) return
    if (this.#isRefreshing || this.#options.clock.now() < this.#refreshAtMs) return
    this.#isRefreshing = true
    void this.#locate(address)
      .catch((err: unknown) => this.#options.logger.debug({ err, address }, 'cannot learn the voters'))
      .then((located) => {
        this.#isRefreshing = false
        // The node had this tag before it listed the voters, so the list is at least as new.
        if (located?.storeId !== undefined && located.leader?.voters !== undefined)
          this.#votersTag = votersTag
      })
  }

  /** Earlier voters stay within the limit, because the node that responded may lag. */
  #learn(voters: readonly Address[]): void {
    const { peers, connections } = this.#options
    for (const address of voters) this.#neverListed.delete(address)
    this.store.voters = voters
    const known = new Set([...voters, ...this.places.splice(peers.length)])
    const learned = [...known].filter((address) => !peers.includes(address))
    for (const address of learned.splice(maxVoters)) {
      connections.forget(address)
      this.#addresses.on(address, 'forgotten')
    }
    this.places.push(...learned)
    assertInvariant(this.places.length <= peers.length + maxVoters, 'a client remembers few voters')
  }
}
