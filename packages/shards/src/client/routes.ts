import { errorCode, type Random } from '@quorate/base'
import type { Address, ResponseOf } from '@quorate/transport'
import { ShardError } from '../errors.ts'
import { locateApi, type ShardAddress } from '../protocol/client-apis.ts'
import type { Connections } from '../protocol/connections.ts'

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

const maxRoutes = 100_000
const maxServers = 1_024
/** The servers that one attempt asks. */
const maxAsked = 3
/** A silent server costs this long before the next one is asked. */
const locateTimeoutMs = 2_000

/** Finds and remembers the leaders of shards. Any server knows them all. */
export class Routes {
  readonly #connections: Connections
  readonly #given: readonly Address[]
  /** The leaders that servers have named, by id. They stand in for given ones that have been replaced. */
  readonly #named = new Map<number, Address>()
  readonly #routes = new Map<string, Route | Promise<Route>>()
  /** Chooses the server to ask. */
  #turn: number

  constructor(connections: Connections, given: readonly Address[], random: Random) {
    this.#turn = Math.floor(random() * given.length)
    this.#connections = connections
    this.#given = given
  }

  to(name: ShardName): Route | Promise<Route> {
    const key = keyOf(name)
    const known = this.#routes.get(key)
    if (known !== undefined) return known
    if (this.#routes.size === maxRoutes) this.#routes.clear()
    const finding = this.#find(name)
    this.#routes.set(key, finding)
    finding.then(
      (route) => this.#routes.get(key) === finding && this.#routes.set(key, route),
      () => this.#routes.get(key) === finding && this.#routes.delete(key),
    )
    return finding
  }

  /** The leader has refused or failed. The server that has named it may lag, so the next question goes to another. */
  forget(route: Route): void {
    if (this.#routes.get(keyOf(route.shard)) !== route) return
    this.#routes.delete(keyOf(route.shard))
    this.#turn += 1
  }

  /** The leader is slow or silent. Only the metadata tells which, so this asks another server in the background. */
  check(route: Route): void {
    if (route.isBeingChecked || route.hasMoved) return
    route.isBeingChecked = true
    void this.locate(route.shard, route.address)
      .then(
        ({ leader }) => {
          route.hasMoved = leader?.address !== route.address
          if (route.hasMoved) this.forget(route)
        },
        // The request that waits has its own deadline.
        () => undefined,
      )
      .finally(() => (route.isBeingChecked = false))
  }

  /** Asks servers in turn until one responds, and not the one at `avoided` if there is another. */
  async locate(
    { topicName, partitionId }: ShardName,
    avoided?: Address,
  ): Promise<ResponseOf<typeof locateApi>> {
    const all = [...new Set([...this.#given, ...this.#named.values()])]
    const servers = all.length > 1 ? all.filter((address) => address !== avoided) : all
    for (let turn = this.#turn, left = Math.min(servers.length, maxAsked); ; turn++) {
      try {
        const server = this.#connections.to(servers[turn % servers.length]!)
        const found = await server.request(
          locateApi,
          { topicName, partitionId },
          { timeoutMs: locateTimeoutMs },
        )
        const { leader } = found
        if (leader === null) this.#turn = turn + 1
        else if (this.#named.has(leader.id) || this.#named.size < maxServers)
          this.#named.set(leader.id, leader.address)
        return found
      } catch (error) {
        if (errorCode(error) === 'SHARD_NOT_FOUND') throw error
        this.#turn = turn + 1
        if (--left === 0) throw error
      }
    }
  }

  async #find({ topicName, partitionId }: ShardName): Promise<Route> {
    const { topicId, leader } = await this.locate({ topicName, partitionId })
    if (leader === null)
      throw new ShardError('SHARD_UNAVAILABLE', `${topicName}-${partitionId} has no leader`)
    return {
      shard: { topicName, partitionId, topicId },
      address: leader.address,
      hasMoved: false,
      isBeingChecked: false,
    }
  }
}

function keyOf({ topicName, partitionId }: ShardName): string {
  return `${partitionId} ${topicName}`
}
