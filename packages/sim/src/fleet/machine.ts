import { errorCode } from '@quorate/base'
import { type FleetMember, joinFleet } from '@quorate/coordination'
import type { NodeId } from '@quorate/raft'
import { connectStore, openStore, restoreStore, type Store, type StoreClient } from '@quorate/store'
import { clockRates } from './checks/calls.ts'
import type { ControlPlane } from './definition.ts'
import { Host } from './host.ts'
import { NodeDisk } from './node-disk.ts'
import { Router } from './router.ts'
import type { Site } from './site.ts'
import { workOf } from './work.ts'

/** A machine with a voter, an observer or a client that is a member of the fleet; or with a router, which is only a client. */
export class Machine {
  readonly id: NodeId
  readonly kind: 'voter' | 'observer' | 'client' | 'router'
  readonly router: Router | undefined
  /** Its running or paused process, and what that has opened so far. */
  host: Host | undefined
  node: Store<ControlPlane> | undefined
  client: StoreClient<ControlPlane> | undefined
  member: FleetMember | undefined
  isStopping = false
  readonly #site: Site
  readonly #clockRate: number
  #disk: NodeDisk | undefined
  #starts = 0

  /** @param clockRate - @default a random one that sessions tolerate */
  constructor(site: Site, id: NodeId, kind: Machine['kind'], clockRate?: number) {
    const { random } = site
    const { min, max } = clockRates
    this.id = id
    this.kind = kind
    this.router = kind === 'router' ? new Router(site) : undefined
    this.#site = site
    // A lease that is slightly too long shows only between clocks at the two limits.
    this.#clockRate = clockRate ?? random.pick([min, max, random.between(min, max)])
  }

  /** Whether its disk has a history that a restore has replaced. */
  get isOutdated(): boolean {
    return this.#disk !== undefined && this.#disk.history !== this.#site.history
  }

  /** Starts a process, unless there is one. A node of a lost history gets an empty disk. @param backup - to restore first */
  start(backup?: AsyncIterable<Uint8Array>): void {
    if (this.host !== undefined) return
    const host = new Host(this.#site, this.id, this.#clockRate)
    this.host = host
    this.#starts += 1
    this.#site.trace(this.id, 'start', this.kind)
    this.#run(host, backup).catch((error: unknown) => this.#failed(host, error))
  }

  /** Ends the process at once. With `isMachineDown`, its connections go silent instead of being reset. */
  kill(isMachineDown = false): void {
    if (this.host === undefined) return
    this.#site.trace(this.id, 'crash', isMachineDown ? 'with its machine' : '')
    this.host.kill(isMachineDown)
    this.#disk?.crash()
    this.host = undefined
    this.node = undefined
    this.client = undefined
    this.member = undefined
    this.isStopping = false
  }

  /** Closes the member and then its store, as a service does on SIGTERM, and ends the process. */
  async stop(): Promise<void> {
    const { host, member } = this
    const store = this.node ?? this.client
    if (host === undefined || host.isPaused || store === undefined || this.isStopping) return
    this.isStopping = true
    this.#site.trace(this.id, 'close')
    await member?.close()
    if (host.isDead) return
    await store.close()
    if (host.isDead) return
    this.#site.reach.gracefulRestarts += 1
    this.kill()
  }

  async #run(host: Host, backup: AsyncIterable<Uint8Array> | undefined): Promise<void> {
    const { id, kind, router } = this
    const { random, reach, model } = this.#site
    const store = await (kind === 'voter' || kind === 'observer'
      ? this.#open(host, backup)
      : this.#connect(host))
    if (host.isDead) return
    if (kind === 'router') return router!.follow(host, store as StoreClient<ControlPlane>)
    const name = random.chance(0.7) ? `m${id}` : `m${id}-${this.#starts}`
    const isTaken = [...model.tables['workers.members'].values()].some((row) => row.id === name)
    const member = await joinFleet(store, 'workers', {
      id: name,
      info: { machine: id },
      work: workOf(host, name, kind),
      clock: host.clock,
      random,
      logger: host.logger,
    })
    if (host.isDead) return
    this.member = member
    reach.membersJoined += 1
    reach.idsTakenOver += Number(isTaken)
  }

  async #open(host: Host, backup: AsyncIterable<Uint8Array> | undefined): Promise<Store<ControlPlane>> {
    const { definition, history } = this.#site
    if (this.#disk?.history !== history) this.#disk = new NodeDisk(history)
    const options = { ...host.ports, log: await this.#disk.open(host) }
    const node = await (backup ? restoreStore(definition, backup, options) : openStore(definition, options))
    if (!host.isDead) this.node = node
    void node.failed.then((error) => this.#failed(host, error))
    return node
  }

  async #connect({ ports, transport }: Host): Promise<StoreClient<ControlPlane>> {
    const { definition, random, voterIds, observerIds } = this.#site
    const peers = random.shuffled([...voterIds, ...(random.chance(0.5) ? observerIds : [])]).map(String)
    this.client = connectStore(definition, { ...ports, peers, transport })
    return this.client
  }

  #failed(host: Host, error: unknown): void {
    // A process that stops before it is online closes its store under `joinFleet`.
    if (this.isStopping && /^(STORE|COORDINATION)_CLOSED$/.test(errorCode(error) ?? '')) return
    host.fail('a process of a fleet fails only by a fault', error)
  }
}
