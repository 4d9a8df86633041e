import { awaitedDisks } from '../../../../../controller/src/state/emptiness.ts'
import { sessionTimeoutMs, type Volume } from '../../sharded-system.ts'
import { ids } from '../machines.ts'
import { cutPower } from './crashes.ts'
import type { FaultContext, Faults } from './fault.ts'
import { moves } from './moves.ts'
import { outages } from './outages.ts'

/** Beyond a session timeout, for a stamp's write and its request. */
const stampMarginMs = 500
const meanwhile = ['move', 'elect', 'cutFromServers', 'failOver', 'slowPublisher', 'suspend']

/** Servers start on other disks than their own for a while. No disk is destroyed until every ISR is full again. */
class Mixup<Context extends FaultContext> {
  readonly #context: Context
  readonly #repair: (context: Context) => Promise<void>
  /** By server, each disk that it has had, and the copies. */
  readonly #shelves = new Map(ids.map((id) => [id, new Set<Volume>()]))
  /** By shard and server, the id of the disk on which that was last in the ISR or eligible. */
  readonly #inSync = new Map<string, string>()

  constructor(context: Context, repair: (context: Context) => Promise<void>) {
    this.#context = context
    this.#repair = repair
  }

  async run(hasCopies: boolean): Promise<void> {
    const { system, random, machines, clients, noises, observer } = this.#context
    const originals = new Map(ids.map((id) => [id, this.#diskOf(id)]))
    using _watching = this.#watch()
    clients.pause(0)
    for (let round = 0, rounds = random.pick([1, 1, 2, 3]); round < rounds; round++) {
      const chosen = random.shuffled(ids).slice(0, random.pick([1, 2, 3, 4, 4]))
      const copies = hasCopies && (round === 0 || random.chance(0.3)) ? await this.#copy(chosen) : undefined
      const stopped = random.chance(0.5) ? ids : chosen
      observer.count(`rounds with ${chosen.length} of 4 disks swapped`)
      await this.#stop(stopped)
      for (const id of chosen) {
        const earlier = round > 0 && random.chance(0.4) ? random.pick([...this.#shelves.get(id)!]) : undefined
        const disk = copies?.get(id) ?? earlier
        const kind = disk === undefined ? 'an empty disk' : disk === earlier ? 'an earlier disk' : 'a copy'
        observer.count(`starts on ${kind}${stopped.length === ids.length ? ', after all have stopped' : ''}`)
        // A wrong disk does the most harm if it is the first to register.
        await this.#mount(id, disk)
        await this.#pass(random.pick([0, 0, 500]))
      }
      await this.#pass(random.pick([0, 2 * sessionTimeoutMs]))
      for (const id of random.shuffled(ids)) await machines.start(id)
      await this.#disturb()
      await this.#pass(2 * sessionTimeoutMs)
    }
    // An original may be stale by now.
    for (const id of random.shuffled(ids).slice(random.pick([0, 0, 2, 4]))) {
      await this.#return(id, originals.get(id))
      await this.#pass(random.pick([0, 0, 1.5 * sessionTimeoutMs]))
    }
    await this.#repair(this.#context)
    const shares = noises.map(({ share }) => share)
    for (const noise of noises) noise.share = 0
    // Two shards may need different disks of one server, and a sole replica cannot catch up on the other's.
    const isSole = (shard: number): number => Number(system.partitions[shard]!.replicas.length === 1)
    for (const shard of random
      .shuffled([...system.partitions.keys()])
      .toSorted((a, b) => isSole(a) - isSole(b))) {
      await this.#revive(shard)
      if (isSole(shard) === 1) await this.#makeWay(shard)
    }
    // Returning all disks of one shard can take away all of another's. One at a time leaves the healed shards a replica.
    for (const shard of system.partitions.keys()) await this.#revive(shard, true)
    await this.#context.run.until('the ISRs do not fill after the disks have returned', () => this.#isWhole())
    for (const [index, noise] of noises.entries()) noise.share = shares[index]!
  }

  /** Returns the disks that are complete for a shard, and expects it to heal without an operator. */
  async #revive(shard: number, returnsOne = false): Promise<void> {
    const { run, system, random, observer } = this.#context
    await run.until('a server does not serve on its disk', () => this.#areServing())
    const partition = system.partitions[shard]!
    if (partition.leader === -1) {
      // The controller says that any one of those which it awaits is enough.
      const awaited = returnsOne || random.chance(0.5) ? awaitedDisks(system.cluster.image, partition) : []
      observer.count(`shards revived by ${awaited.length > 0 ? 'one awaited disk' : 'all complete disks'}`)
      for (const id of awaited.length > 0 ? [random.pick(awaited)] : random.shuffled(partition.replicas)) {
        const wanted = this.#inSync.get(`${shard}/${id}`)
        const disk = [...this.#shelves.get(id)!].find(
          ({ label, old }) => label?.directoryId === wanted && !(old?.isEvident && old.id === wanted),
        )
        if (disk !== undefined && system.partitions[shard]!.leader === -1) await this.#return(id, disk)
      }
    }
    await run.until(`shard ${shard} does not heal on its complete disks`, () =>
      this.#isWhole([system.partitions[shard]!]),
    )
  }

  /** A sole replica that was unwritten has taken its first write on whichever disk was there. If that splits a server's shards, one must move. */
  async #makeWay(shard: number): Promise<void> {
    const { run, system, observer } = this.#context
    const { leader: id } = system.partitions[shard]!
    if (!system.partitions.some(({ leader, replicas }) => leader === -1 && replicas.includes(id))) return
    observer.count('sole replicas moved, because another needs another disk')
    const other = ids.find((one) => one !== id)!
    await run.settle(system.move(shard, [other]))
    await run.until('a sole replica does not move', () => system.partitions[shard]!.leader === other)
  }

  /** Copies disks, and makes the copies evidently old, whatever the controller has recorded. */
  async #copy(chosen: readonly number[]): Promise<Map<number, Volume>> {
    const { run, system, random, machines, labels, observer } = this.#context
    const { share } = labels
    const sizeOf = (id: number): number => system.sizeOf(this.#diskOf(id)!)
    const isStamped = random.chance(0.5)
    if (isStamped) labels.share = 0
    system.cluster.network.heal()
    await run.within(sessionTimeoutMs, () => this.#areServing() && !labels.isWriting)
    const copied = chosen.filter((id) => machines.isServing(id) && sizeOf(id) > 0)
    const copies = new Map(copied.map((id) => [id, structuredClone(this.#diskOf(id)!)]))
    const hasGrown = (id: number): boolean => sizeOf(id) > system.sizeOf(copies.get(id)!)
    const isIdle = !labels.isWriting
    await run.within(1_000, () => copied.every(hasGrown))
    let stamped = isStamped && isIdle ? copied.filter(hasGrown) : []
    await run.within(sessionTimeoutMs + stampMarginMs, () => {
      stamped = stamped.filter((id) => machines.isServing(id))
      return stamped.length === 0
    })
    labels.share = share
    const restarted = copied.filter((id) => !stamped.includes(id))
    await this.#stop(restarted)
    for (const id of restarted) await machines.start(id)
    await run.until('a restarted server does not register', () => restarted.every(machines.isRegistered))
    for (const [id, copy] of copies) {
      observer.count(`copies from before a ${stamped.includes(id) ? 'stamp' : 'registration'}`)
      copy.old = { id: copy.label!.directoryId, isEvident: true }
      delete copy.synced
      this.#shelves.get(id)!.add(copy)
    }
    await this.#disturb()
    await this.#pass(1_000)
    return copies
  }

  async #stop(stopped: readonly number[]): Promise<void> {
    const { random, machines } = this.#context
    const running = random.shuffled(stopped).flatMap((id) => machines.running(id))
    if (random.chance(0.6)) return cutPower(this.#context, running)
    for (const machine of running) await machines.stop(machine, random.chance(0.7))
  }

  async #return(id: number, disk: Volume | undefined): Promise<void> {
    if (disk === undefined || disk === this.#diskOf(id)) return
    this.#context.observer.count('returned disks')
    await this.#stop([id])
    await this.#mount(id, disk)
  }

  /** Starts a stopped server on `disk`, or on an empty one. */
  async #mount(id: number, disk: Volume | undefined): Promise<void> {
    const { system, machines, observer } = this.#context
    observer.trace?.(`server ${id} mounts ${disk?.label?.directoryId ?? 'an empty disk'}`)
    this.#shelves.get(id)!.add(this.#diskOf(id)!)
    if (disk !== undefined) system.disks.set(machines.homeOf(id), disk)
    system.swapped.add(id)
    await machines.start(id, { isWiped: disk === undefined })
    this.#shelves.get(id)!.add(this.#diskOf(id)!)
  }

  /** Half of the times, another fault that loses nothing. */
  async #disturb(): Promise<void> {
    const { system, random, machines, observer } = this.#context
    const [id, shard, kind] = [
      random.pick(ids),
      random.upTo(system.partitions.length),
      random.pick(meanwhile),
    ]
    const [machine] = machines.running(id)
    if (machine === undefined || random.chance(0.5)) return
    observer.trace?.(`fault ${kind} on machine ${machine} and shard ${shard}`)
    await { ...moves, ...outages }[kind]!(this.#context, { id, machine, shard })
  }

  /** Keeps `#inSync` and `swapped` current. */
  #watch(): Disposable {
    const { system, machines } = this.#context
    for (const id of ids) this.#shelves.get(id)!.add(this.#diskOf(id)!)
    let cancel: () => void
    const look = (): void => {
      const { brokers, sweeps } = system.cluster.image
      for (const [shard, { isr, eligibleLeaderReplicas }] of system.partitions.entries())
        for (const id of [...isr, ...eligibleLeaderReplicas])
          if (sweeps.get(id) === undefined)
            this.#inSync.set(`${shard}/${id}`, brokers.get(id)?.logDirs[0] ?? '')
      for (const id of system.swapped) if (machines.isRegistered(id)) system.swapped.delete(id)
      cancel = system.cluster.clock.setTimer(25, look)
    }
    look()
    return {
      [Symbol.dispose]() {
        cancel()
        system.swapped.clear()
      },
    }
  }

  #areServing(): boolean {
    return ids.every((id) => this.#context.machines.isServing(id) && this.#context.machines.isRegistered(id))
  }

  #isWhole(partitions = this.#context.system.partitions): boolean {
    return this.#areServing() && partitions.every(({ isr, replicas }) => isr.length === replicas.length)
  }

  #diskOf(id: number): Volume | undefined {
    return this.#context.system.disks.get(this.#context.machines.homeOf(id))
  }

  #pass(maxMs: number): Promise<void> {
    return this.#context.run.pass(this.#context.random.between(0, maxMs))
  }
}

/** Missing volumes and older copies, of any number of servers. They take long, so a seed has one such fault at most. */
export function volumes<Context extends FaultContext>(
  repair: (context: Context) => Promise<void>,
): Faults<Context> {
  const done = new WeakSet<Context>()
  const mixUp = async (context: Context, hasCopies: boolean): Promise<void> => {
    // A server that has lost data for good may have had the other complete replica.
    if (done.has(context) || typeof context.risk.cause === 'number') return
    done.add(context)
    context.observer.count(`seeds with ${hasCopies ? 'older copies' : 'only missing volumes'}`)
    await new Mixup(context, repair).run(hasCopies)
  }
  return {
    missVolumes: (context) => mixUp(context, false),
    startOnCopies: (context) => mixUp(context, true),
  }
}
