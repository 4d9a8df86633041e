import { Holding, type TopicRange } from './holding.ts'
import type { BrokerRole, Role } from './input.ts'
import { Budget } from './steps.ts'

/** Why a partition moves. If several reasons apply, it is the first of this list. */
export type MoveReason = 'lost' | 'drained' | 'full' | 'racks' | 'replicas' | 'leaders'

/** A plan changes at most this many partitions, so that it fits a response and a reassignment file. */
const maxMoves = 10_000

const unregistered = { rack: null, role: 'lost', isLeaving: true, isLow: false, hasDropped: false } as const

/** A broker within a plan. */
export interface Host extends Omit<BrokerRole, 'rack' | 'role'> {
  readonly index: number
  /** Brokers without a rack share one. */
  readonly rack: number
  role: Role
  readonly replicas: Holding
  readonly leaderships: Holding
}

/** Whether a broker may get a replica for another reason than a replacement. */
export function receives({ role, isLow, hasDropped }: Host): boolean {
  return role === 'target' && !isLow && !hasDropped
}

/** Whether a broker may lose one for such a reason. That takes no room. */
export function gives({ role }: Host): boolean {
  return role === 'target' || role === 'full'
}

/** The assignments of all partitions, which the phases of a plan change. Typed arrays keep a million of them out of the heap. */
export class Layout {
  readonly budget: Budget = new Budget()
  readonly hosts: Host[] = []
  /** In the order of their first change, which is their urgency. */
  readonly changed: Map<number, { readonly from: readonly Host[]; readonly reason: MoveReason }> = new Map()
  size = 0
  readonly #byId = new Map<number, Host>()
  readonly #racks = new Map<string | null, number>()
  readonly #topics: TopicRange[] = []
  readonly #topicIndexes: Uint32Array
  readonly #movable: Uint8Array
  /** Where each partition's replicas begin in `#slots`. */
  readonly #starts: Uint32Array
  /** Indexes of hosts. */
  #slots: Uint32Array

  constructor(brokers: readonly BrokerRole[], partitions: number) {
    this.#topicIndexes = new Uint32Array(partitions)
    this.#movable = new Uint8Array(partitions)
    this.#starts = new Uint32Array(partitions + 1)
    this.#slots = new Uint32Array(partitions * 3)
    for (const broker of brokers) this.#addHost(broker)
  }

  get isPlanFull(): boolean {
    return this.changed.size >= maxMoves
  }

  host(brokerId: number): Host {
    return this.#byId.get(brokerId) ?? this.#addHost({ ...unregistered, brokerId })
  }

  targets(): Host[] {
    return this.hosts.filter(({ role }) => role === 'target')
  }

  /** Appends the next partition. @returns its number */
  add(topicId: string, replicas: readonly Host[], isMovable: boolean): number {
    const partition = this.size++
    if (this.#topics.at(-1)?.topicId !== topicId) this.#topics.push({ topicId, start: partition, end: 0 })
    this.#topics.at(-1)!.end = this.size
    this.#topicIndexes[partition] = this.#topics.length - 1
    this.#movable[partition] = Number(isMovable)
    let slot = this.#starts[partition]!
    if (slot + replicas.length > this.#slots.length) {
      const larger = new Uint32Array(2 * (slot + replicas.length))
      larger.set(this.#slots)
      this.#slots = larger
    }
    for (const host of replicas) {
      this.#slots[slot++] = host.index
      host.replicas.addOriginal(partition)
    }
    replicas[0]?.leaderships.addOriginal(partition)
    this.#starts[this.size] = slot
    return partition
  }

  topicOf(partition: number): TopicRange {
    return this.#topics[this.#topicIndexes[partition]!]!
  }

  /** Whether it may move for another reason than a replacement. */
  isMovable(partition: number): boolean {
    return this.#movable[partition] === 1
  }

  replicasOf(partition: number): Host[] {
    const hosts: Host[] = []
    for (let slot = this.#starts[partition]!; slot < this.#starts[partition + 1]!; slot++)
      hosts.push(this.hosts[this.#slots[slot]!]!)
    return hosts
  }

  has(partition: number, host: Host): boolean {
    return this.#slotOf(partition, host) !== -1
  }

  /** Whether the plan has taken this replica away, so that giving it back needs no copy. */
  had(partition: number, host: Host): boolean {
    return this.changed.get(partition)?.from.includes(host) === true
  }

  /** Whether the plan gives it a replica that it did not have. It must be among `changed`. */
  isCopied(partition: number): boolean {
    return this.replicasOf(partition).some((host) => !this.had(partition, host))
  }

  /** The replicas that stay in `rack` once that of `source` has left. */
  inRack(partition: number, rack: number, source: Host): number {
    let count = 0
    for (let slot = this.#starts[partition]!; slot < this.#starts[partition + 1]!; slot++) {
      const host = this.hosts[this.#slots[slot]!]!
      if (host.rack === rack && host !== source && !host.isLeaving) count += 1
    }
    return count
  }

  /** The new replica takes the position of the old one, so the replication factor never changes. */
  replace(partition: number, source: Host, target: Host, reason: MoveReason): void {
    this.#note(partition, reason)
    const slot = this.#slotOf(partition, source)
    const topic = this.topicOf(partition)
    this.#slots[slot] = target.index
    source.replicas.giveTo(target.replicas, partition, topic)
    if (slot === this.#starts[partition]) source.leaderships.giveTo(target.leaderships, partition, topic)
  }

  /** Makes one of its replicas the preferred leader. */
  prefer(partition: number, host: Host): void {
    this.#note(partition, 'leaders')
    const first = this.#starts[partition]!
    const previous = this.hosts[this.#slots[first]!]!
    this.#slots[this.#slotOf(partition, host)] = previous.index
    this.#slots[first] = host.index
    previous.leaderships.giveTo(host.leaderships, partition, this.topicOf(partition))
  }

  #note(partition: number, reason: MoveReason): void {
    if (!this.changed.has(partition))
      this.changed.set(partition, { from: this.replicasOf(partition), reason })
  }

  #slotOf(partition: number, { index }: Host): number {
    for (let slot = this.#starts[partition]!; slot < this.#starts[partition + 1]!; slot++)
      if (this.#slots[slot] === index) return slot
    return -1
  }

  #addHost({ brokerId, rack, role, isLeaving, isLow, hasDropped }: BrokerRole): Host {
    this.#racks.getOrInsert(rack, this.#racks.size)
    const host: Host = {
      index: this.hosts.length,
      brokerId,
      rack: this.#racks.get(rack)!,
      role,
      isLeaving,
      isLow,
      hasDropped,
      replicas: new Holding(),
      leaderships: new Holding(),
    }
    this.hosts.push(host)
    this.#byId.set(brokerId, host)
    return host
  }
}
