import { setTimeout as delay } from 'node:timers/promises'
import type { Client, Cluster } from './cluster.ts'
import type { Violation } from './known-topic.ts'
import type { Node } from './node.ts'

type View = Awaited<ReturnType<Client['view']>>

/** Milliseconds between two looks at a node. */
const lookEveryMs = 100

/** Looks at the metadata of every node all the while: where two have read equally much, they must have the same. */
export class Images {
  readonly violations: Violation[] = []
  readonly #client: Client
  readonly #nodes: readonly Node[]
  /** By offset, what the first one had who was seen there. */
  readonly #seen = new Map<number, { readonly id: number; readonly stateHash: number }>()
  #newest: View | undefined

  constructor(cluster: Cluster) {
    this.#client = cluster.client(1_000)
    this.#nodes = cluster.nodes
  }

  /** Offsets at which a node was observed. */
  get count(): number {
    return this.#seen.size
  }

  /** Id of the active controller, as those know it who have heard of the newest term. */
  get activeId(): number | undefined {
    return this.#newest?.leaderId
  }

  /** Looks until the signal aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    const watch = async (node: Node): Promise<void> => {
      while (!signal.aborted) {
        await this.#look(node)
        await delay(lookEveryMs)
      }
    }
    await Promise.all(this.#nodes.map(watch))
  }

  /** Looks once at all. @returns how far each has read; undefined: it did not answer */
  look(): Promise<readonly (number | undefined)[]> {
    return Promise.all(this.#nodes.map(async (node) => (await this.#look(node))?.offset))
  }

  async #look({ id, address }: Node): Promise<View | undefined> {
    const view = await this.#client.view(address).catch(() => undefined)
    if (view === undefined) return undefined
    const { offset, stateHash, term } = view
    if (term >= (this.#newest?.term ?? 0) && view.leaderId !== undefined) this.#newest = view
    const other = this.#seen.get(offset)
    if (other === undefined) this.#seen.set(offset, { id, stateHash })
    else if (other.stateHash !== stateHash)
      this.violations.push({
        rule: 'unequal images',
        what: `${other.id} and ${id} differ at offset ${offset}`,
      })
    return view
  }
}
