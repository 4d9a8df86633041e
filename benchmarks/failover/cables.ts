import { freePort } from '@quorate/base/testing'
import type { NodeAddresses } from '@quorate/example-raft-kv/cluster'
import { Network } from '@quorate/testkit'

const clientsId = 0

/** Proxies between all nodes, and between them and the clients, so that one node can be isolated. */
export class Cables {
  readonly #network = new Network()
  readonly #addresses: ReadonlyMap<number, NodeAddresses>
  readonly #forClients = new Map<number, string>()

  private constructor(addresses: ReadonlyMap<number, NodeAddresses>) {
    this.#addresses = addresses
  }

  /** @param addresses where the nodes really listen */
  static async lay(addresses: ReadonlyMap<number, NodeAddresses>): Promise<Cables> {
    const cables = new Cables(addresses)
    for (const [id, { http }] of addresses) cables.#forClients.set(id, await cables.#lay(clientsId, id, http))
    return cables
  }

  /** Where clients find the nodes. */
  get forClients(): readonly string[] {
    return [...this.#forClients.values()]
  }

  /** The addresses for node `id`: its own real ones, and proxies to the others. */
  async forNode(id: number): Promise<ReadonlyMap<number, NodeAddresses>> {
    const seen = new Map(this.#addresses)
    for (const [other, { raft }] of this.#addresses)
      if (other !== id)
        seen.set(other, { raft: await this.#lay(id, other, raft), http: this.#forClients.get(other)! })
    return seen
  }

  /** @returns a function that reconnects the node */
  isolate(id: number): () => void {
    const all = [clientsId, ...this.#addresses.keys()]
    const heals = [this.#network.cut([id], all), this.#network.cut(all, [id])]
    return () => heals.forEach((heal) => heal())
  }

  close(): void {
    this.#network.close()
  }

  async #lay(from: number, to: number, target: string): Promise<string> {
    const address = this.#network.connect(
      from,
      { id: to, port: Number(target.split(':')[1]) },
      await freePort(),
    )
    await this.#network.up(to)
    return address
  }
}
