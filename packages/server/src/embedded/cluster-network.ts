import type { Connection, Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'

/** The name of a node on the network, and of its directory. */
export const hostOf = (id: number): string => `node-${id}`

/** Where the other nodes reach a node. */
export const addressOf = (id: number): string => `${hostOf(id)}:1`

/** The in-memory network between the nodes of an embedded cluster. */
export class ClusterNetwork {
  /** The short timeout applies only to isolated nodes, and lets them reconnect soon after healing. */
  readonly #network = memoryNetwork({ connectTimeoutMs: 200 })
  readonly #nodes = new Set<number>()
  readonly #isolated = new Set<number>()
  /** Open connections, with the node that made each. */
  readonly #connections = new Map<Connection, number>()

  /** The transport for one start of a node. */
  transport(id: number): Transport {
    const transport = this.#network.transport(hostOf(id))
    this.#nodes.add(id)
    return {
      maxFrameBytes: transport.maxFrameBytes,
      listen: (...args) => transport.listen(...args),
      connect: async (...args) => {
        const connection = await transport.connect(...args)
        this.#connections.set(connection, id)
        void connection.closed.then(() => this.#connections.delete(connection))
        return connection
      },
    }
  }

  kill(id: number): void {
    this.#network.kill(hostOf(id))
  }

  /** Silently drops all traffic between a node and the others. */
  isolate(id: number): void {
    this.#isolated.add(id)
    const others = [...this.#nodes].filter((other) => other !== id)
    this.#network.partition([hostOf(id)], others.map(hostOf))
  }

  /** Ends a node's isolation. Its connections are closed: dropped frames are not resent, so their requests would wait for timeouts. */
  async reconnect(id: number): Promise<void> {
    if (!this.#isolated.delete(id)) return
    this.#network.heal()
    for (const other of this.#isolated) this.isolate(other)
    const affected = [...this.#connections].filter(
      ([{ remoteAddress }, from]) => from === id || remoteAddress === addressOf(id),
    )
    await Promise.all(affected.map(([connection]) => connection.close()))
  }
}
