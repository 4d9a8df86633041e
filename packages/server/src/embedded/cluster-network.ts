import type { Address, Connection, Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { type ExposedNode, exposeNode } from './exposed-node.ts'

/** The name of a node on the network, and of its directory. */
export const hostOf = (id: number): string => `node-${id}`

/** The in-memory network between the nodes of an embedded cluster. */
export class ClusterNetwork {
  /** The short timeout applies only to isolated nodes, and lets them reconnect soon after healing. */
  readonly #network = memoryNetwork({ connectTimeoutMs: 200 })
  readonly #nodes = new Set<number>()
  readonly #isolated = new Set<number>()
  /** Open connections, with the node that made each. */
  readonly #connections = new Map<Connection, number>()

  /** The nodes that also listen on a socket. */
  readonly #exposed = new Map<number, ExposedNode>()

  /** Where the other nodes reach a node. */
  addressOf(id: number): Address {
    return this.#exposed.get(id)?.address ?? `${hostOf(id)}:1`
  }

  /** Lets other processes reach a node that has not started yet, at an address on loopback, until the result is closed. */
  async expose(id: number): Promise<ExposedNode> {
    const exposed = await exposeNode()
    this.#exposed.set(id, exposed)
    return exposed
  }

  /** The transport for one start of a node. */
  transport(id: number): Transport {
    const transport = this.#network.transport(hostOf(id))
    this.#nodes.add(id)
    return {
      maxFrameBytes: transport.maxFrameBytes,
      listen: (address, handler, options) => {
        this.#exposed.get(id)?.serve(handler)
        return transport.listen(address, handler, options)
      },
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
      ([{ remoteAddress }, from]) => from === id || remoteAddress === this.addressOf(id),
    )
    await Promise.all(affected.map(([connection]) => connection.close()))
  }
}
