import type { NodeId } from '@quorate/raft'
import { openStore, sharedOrdering, type Store, type StoreOptions } from '@quorate/store'
import { networkTransport } from '../machine/network-transport.ts'
import type { NodeClock } from '../machine/node-clock.ts'
import { Database } from '../shared-log/database.ts'
import { type Journal, journal } from './definition.ts'
import type { Site } from './site.ts'

/** A shared log with its only node, which has the address `id`. It starts and ends as a `Voter` does. */
export class DatabaseNode {
  readonly id: NodeId
  /** Once its process has opened the store. */
  store: Store<Journal> | undefined
  readonly #site: Site
  readonly #database: Database
  readonly #storeId: string | undefined
  #clock: NodeClock | undefined

  constructor(site: Site, id: NodeId) {
    this.id = id
    this.#site = site
    this.#database = new Database(site.time, site.random)
    // A user's own backend may have none.
    this.#storeId = site.random.chance(0.5) ? `database-${id}` : undefined
  }

  start(
    _slowMs = 0,
    open = (options: StoreOptions): Promise<Store<Journal>> => openStore(journal, options),
  ): void {
    const { id } = this
    const site = this.#site
    const ports = site.portsOf(id)
    const clock = (this.#clock = ports.clock)
    site.trace(id, 'start', `on a shared log with the id ${this.#storeId}`)
    const shared = { ...this.#database.connect(clock, () => 'healthy'), storeId: this.#storeId }
    const transport = networkTransport(site.network.channel(id, clock, 'rpc'), clock, () => undefined)
    const run = async (): Promise<void> => {
      this.store = await open({
        ...ports,
        log: sharedOrdering(shared, { ...ports, transport, listen: `${id}` }),
      })
      throw await this.store.failed
    }
    run().catch((error: unknown) => this.#clock === clock && site.fail(id, error))
  }

  kill(isMachineDown = false): void {
    const { network } = this.#site
    this.#site.trace(this.id, 'crash', isMachineDown ? 'with its machine' : '')
    this.#clock?.kill()
    network.forget(this.id)
    network.disconnect(this.id, isMachineDown)
    this.#clock = this.store = undefined
  }
}
