import { type Address, rpcClient, type RpcClient, type RpcClientOptions } from '@quorate/transport'
import { ShardError } from '../errors.ts'

/** Servers that come back at new addresses would otherwise leave clients behind without limit. */
const maxClients = 4_096
/** A leader has one request in flight to a follower for each shard that they share. */
const maxInFlightRequests = 1_000_000

/** One RPC client for each address, opened on first use. */
export class Connections {
  readonly #options: Omit<RpcClientOptions, 'address'>
  readonly #clients = new Map<Address, RpcClient>()
  #closed: Promise<unknown> | undefined

  constructor(options: Omit<RpcClientOptions, 'address'>) {
    this.#options = options
  }

  /** @throws SHARD_CLOSED */
  to(address: Address): RpcClient {
    if (this.#closed !== undefined) throw new ShardError('SHARD_CLOSED', 'the connections are closed')
    const known = this.#clients.get(address)
    if (known !== undefined) return known
    if (this.#clients.size === maxClients) {
      const [oldest] = this.#clients.values()
      this.#clients.delete(oldest!.address)
      oldest!
        .close()
        .catch((err: unknown) => this.#options.logger?.warn({ err }, 'cannot close a connection'))
    }
    const client = rpcClient({ ...this.#options, address, maxInFlightRequests })
    this.#clients.set(address, client)
    return client
  }

  async close(): Promise<void> {
    await (this.#closed ??= Promise.all(Array.from(this.#clients.values(), (client) => client.close())))
  }
}
