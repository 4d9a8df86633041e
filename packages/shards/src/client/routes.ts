import type { Clock } from '@quorate/base'
import type { Address } from '@quorate/transport'
import { ShardError } from '../errors.ts'
import type { ShardAddress } from '../protocol/client-apis.ts'
import type { Located, Servers } from './servers.ts'

/** Names a shard. */
export interface ShardName {
  readonly topicName: string
  /** From 0 to the number of the topic's shards, less one. */
  readonly partitionId: number
}

/** Where a shard's requests go. */
export interface Route {
  readonly shard: ShardAddress
  readonly address: Address
  /** A server has named another leader since. */
  hasMoved: boolean
  isBeingChecked: boolean
}

/** After this wait for a response, the client checks whether the leader has changed. */
export const patienceMs = 1_000
const maxRoutes = 100_000
/** A client whose leaders stay would miss that the other servers move. So it asks again after this time and this many calls. */
const refreshMs = 1_000
const refreshCalls = 20
/** A server waits this long for the newest metadata, and then responds with what it has. */
const maxBarrierMs = 1_000

/** Remembers the leaders of shards. */
export class Routes {
  readonly #servers: Servers
  readonly #clock: Clock
  readonly #barrierMs: number
  readonly #routes = new Map<string, Route | Promise<Route>>()
  /** By the topic's name. A route with another id leads to a deleted topic. */
  readonly #topicIds = new Map<string, string>()
  #refreshedMs: number
  #calls = 0

  constructor(servers: Servers, clock: Clock, timeoutMs: number) {
    this.#barrierMs = Math.min(maxBarrierMs, timeoutMs / 4)
    this.#servers = servers
    this.#clock = clock
    this.#refreshedMs = clock.now()
  }

  to(name: ShardName): Route | Promise<Route> {
    const key = keyOf(name)
    const known = this.#routes.get(key)
    if (known !== undefined && !('shard' in known)) return known
    if (known !== undefined && known.shard.topicId === this.#topicIds.get(name.topicName)) {
      if (++this.#calls >= refreshCalls) this.#refresh(known)
      return known
    }
    if (this.#routes.size === maxRoutes) this.#clear()
    const finding = this.#find(name)
    this.#routes.set(key, finding)
    finding.then(
      (route) => this.#routes.get(key) === finding && this.#routes.set(key, route),
      () => this.#routes.get(key) === finding && this.#routes.delete(key),
    )
    return finding
  }

  /** The leader has refused or failed. */
  forget(route: Route): void {
    if (this.#routes.get(keyOf(route.shard)) !== route) return
    this.#routes.delete(keyOf(route.shard))
    this.#servers.rotate()
  }

  /** The leader is slow or silent. Only the metadata tells which, so this asks another server in the background. */
  check(route: Route): void {
    if (route.isBeingChecked || route.hasMoved) return
    route.isBeingChecked = true
    const { topicName, partitionId } = route.shard
    void this.#servers
      .locate({ topicName, partitionId }, route.address)
      .then(
        ({ topicId, leader }) => {
          route.hasMoved = leader?.address !== route.address
          if (!route.hasMoved || this.#routes.get(keyOf(route.shard)) !== route) return
          this.forget(route)
          // Another question might go to the silent server.
          if (leader !== null && topicId === route.shard.topicId)
            this.#routes.set(keyOf(route.shard), this.#routeTo(route.shard, leader.address))
        },
        // The request that waits has its own deadline.
        () => undefined,
      )
      .finally(() => (route.isBeingChecked = false))
  }

  /** Counts a topic's shards after a barrier, which also outdates the routes to an earlier topic of its name. */
  async count(topicName: string): Promise<number> {
    return (await this.#locate({ topicName, partitionId: 0 }, true)).count
  }

  async #locate(name: ShardName, isFresh = false): Promise<Located> {
    const found = await this.#servers.locate({ ...name, ...(isFresh && { barrierMs: this.#barrierMs }) })
    // Either the topic is new, or the server lags behind one that has named the new topic.
    if (!isFresh && found.topicId !== (this.#topicIds.get(name.topicName) ?? found.topicId))
      return this.#locate(name, true)
    if (this.#topicIds.size === maxRoutes) this.#clear()
    this.#topicIds.set(name.topicName, found.topicId)
    return found
  }

  #refresh({ shard: { topicName, partitionId }, address }: Route): void {
    const nowMs = this.#clock.now()
    if (nowMs - this.#refreshedMs < refreshMs || !this.#servers.areNamed) return
    this.#refreshedMs = nowMs
    this.#calls = 0
    void this.#servers.ask(address, { topicName, partitionId })
  }

  #clear(): void {
    this.#routes.clear()
    this.#topicIds.clear()
  }

  async #find({ topicName, partitionId }: ShardName): Promise<Route> {
    const { topicId, leader, waiting } = await this.#locate({ topicName, partitionId })
    if (leader === null) {
      const cause = waiting === undefined ? '' : `: ${waiting}`
      throw new ShardError('SHARD_UNAVAILABLE', `${topicName}-${partitionId} has no leader${cause}`)
    }
    return this.#routeTo({ topicName, partitionId, topicId }, leader.address)
  }

  #routeTo(shard: ShardAddress, address: Address): Route {
    return { shard, address, hasMoved: false, isBeingChecked: false }
  }
}

/** The error of a request that has waited for another {@link patienceMs} since its route has moved. */
export function replaced(): Error {
  return new Error('the leader has been replaced, and has not responded')
}

function keyOf({ topicName, partitionId }: ShardName): string {
  return `${partitionId} ${topicName}`
}
