import type { Logger } from '@quorate/base'
import type { RpcClient } from '@quorate/transport'

/** The host and port of a broker's listener. With the port -1, `host` is the whole address. */
export interface PeerAddress {
  readonly host: string
  readonly port: number
}

/** A connection to another broker. Every `RpcClient` is one. */
export type PeerClient = Pick<RpcClient, 'close' | 'request'>

export interface PeerClientsOptions {
  /** @throws if the broker has no end point for replication */
  readonly addressOf: (brokerId: number) => PeerAddress
  readonly connect: (address: PeerAddress) => PeerClient
  readonly logger: Logger
}

/** At most one connection to each other broker, opened on first use. */
export class PeerClients {
  readonly #options: PeerClientsOptions
  readonly #clients = new Map<number, PeerAddress & { readonly client: PeerClient }>()
  readonly #closing = new Set<Promise<void>>()

  constructor(options: PeerClientsOptions) {
    this.#options = options
  }

  /** The connection to a broker at its current address. */
  of(brokerId: number): PeerClient {
    const { host, port } = this.#options.addressOf(brokerId)
    const known = this.#clients.get(brokerId)
    if (known?.host === host && known.port === port) return known.client
    this.disconnect(brokerId)
    const client = this.#options.connect({ host, port })
    this.#clients.set(brokerId, { host, port, client })
    return client
  }

  disconnect(brokerId: number): void {
    const client = this.#clients.get(brokerId)?.client
    if (client === undefined) return
    this.#clients.delete(brokerId)
    const closed: Promise<void> = client
      .close()
      .catch((err: unknown) => this.#options.logger.warn({ err }, 'cannot close the connection to a broker'))
      .finally(() => this.#closing.delete(closed))
    this.#closing.add(closed)
  }

  async close(): Promise<void> {
    for (const brokerId of this.#clients.keys()) this.disconnect(brokerId)
    await Promise.all(this.#closing)
  }
}
