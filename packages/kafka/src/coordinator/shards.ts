import { type Cancel, sleep } from '@quorate/base'
import { childLogger } from '@quorate/base/internal'
import type { LeadershipChange, PartitionId } from '@quorate/broker'
import { type Controller, type Partition } from '@quorate/controller'
import type { Image } from '@quorate/store'
import { topicIdIn } from '../cluster/topic-ids.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { Machine, MachineKind } from '../machine/machine.ts'
import { type ActiveMachine, notCoordinator } from './active-machine.ts'
import { CoordinatorLog, type CoordinatorReplicas } from './coordinator-log.ts'
import { Shard, type ShardContext } from './shard.ts'

/** What a coordinator needs from its broker. */
export interface CoordinatorOptions extends ShardContext {
  readonly brokerId: number
  readonly replicas: CoordinatorReplicas
  readonly store: { readonly image: Image<Controller> }
}

/** The periodic removal of what is no longer used. */
interface Expiry<Event> {
  readonly retentionMs: number
  readonly event: Event
}

/** A request waits this long for its shard to load. That spares the client an error and a retry backoff. */
const maxLoadWaitMs = 1_000
const loadPollMs = 10
const maxExpiryIntervalMs = 600_000

const loading = failure('COORDINATOR_LOAD_IN_PROGRESS', 'the coordinator is loading its state')

/** The partition of an internal topic that stores a key, by Java's string hash as in Kafka. Its leader is the coordinator. */
export function partitionOfKey(image: Image<Controller>, topic: string, key: string): Partition | undefined {
  const topicId = topicIdIn(image, topic)
  if (topicId === undefined) return undefined
  let hash = 0
  for (let index = 0; index < key.length; index++) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0
  return image.partitions.get([topicId, (Math.abs(hash) % 2 ** 31) % image.partitions.rows.count(topicId)])
}

/** The partitions of one internal topic that this broker leads, each with its machine. */
export class Shards<Event, Record> {
  readonly #kind: MachineKind<Event, Record>
  readonly #options: CoordinatorOptions
  readonly #onLoaded: ((active: ActiveMachine<Event, Record>) => void) | undefined
  readonly #shards = new Map<string, Shard<Event, Record>>()
  /** Partitions whose last shard was closed with a write in flight. */
  readonly #dirty = new Set<string>()
  readonly #unwatch: Cancel
  #cancelExpiry: Cancel
  #isClosed = false

  constructor(
    kind: MachineKind<Event, Record>,
    options: CoordinatorOptions,
    expiry: Expiry<Event>,
    onLoaded?: (active: ActiveMachine<Event, Record>) => void,
  ) {
    this.#kind = kind
    this.#options = options
    this.#onLoaded = onLoaded
    this.#unwatch = options.replicas.watchLeadership(kind.topic, (change) => this.#onLeadership(change))
    this.#cancelExpiry = this.#scheduleExpiry(expiry)
  }

  get size(): number {
    return this.#shards.size
  }

  /** The machines that are loaded. */
  get machines(): Machine<Event, Record>[] {
    return [...this.#shards.values()].flatMap(({ active }) => active?.machine ?? [])
  }

  /** The machine that holds a key. */
  ofKey(key: string): Promise<ActiveMachine<Event, Record> | Failure> {
    return this.#whenLoaded(() => partitionOfKey(this.#options.store.image, this.#kind.topic, key))
  }

  /** The machine of a partition, if it is loaded. */
  ofPartition(partition: PartitionId): ActiveMachine<Event, Record> | undefined {
    return this.#shards.get(keyOf(partition))?.active
  }

  /** Submits a request for a list to every machine. Fails rather than return a part of the result. */
  async list<Item>(type: string, request: object): Promise<Item[] | Failure> {
    const { store, brokerId } = this.#options
    const topicId = topicIdIn(store.image, this.#kind.topic)
    const partitions = topicId === undefined ? [] : Array.from(store.image.partitions.rows.of(topicId))
    const lists = await Promise.all(
      partitions
        .filter(({ leader }) => leader === brokerId)
        .map(async (partition) => {
          const active = await this.#whenLoaded(() => partition)
          return isFailure(active) ? active : active.submit(type, request)
        }),
    )
    return lists.some(isFailure) ? loading : (lists as Item[][]).flat()
  }

  close(): void {
    this.#isClosed = true
    this.#unwatch()
    this.#cancelExpiry()
    for (const shard of this.#shards.values()) shard.close()
    this.#shards.clear()
  }

  async #whenLoaded(find: () => Partition | undefined): Promise<ActiveMachine<Event, Record> | Failure> {
    const { brokerId, clock } = this.#options
    for (let waitedMs = 0; ; waitedMs += loadPollMs) {
      const partition = find()
      if (partition?.leader !== brokerId || this.#isClosed) return notCoordinator
      const active = this.ofPartition(partition)
      if (active !== undefined) return active
      if (waitedMs >= maxLoadWaitMs) return loading
      await sleep(clock, loadPollMs)
    }
  }

  #onLeadership({ topicId, partitionId, isLeader, leaderEpoch }: LeadershipChange): void {
    const key = keyOf({ topicId, partitionId })
    const previous = this.#shards.get(key)
    previous?.close()
    this.#shards.delete(key)
    if (previous?.isDirty) this.#dirty.add(key)
    if (!isLeader) return
    const { replicas, settings, clock, random } = this.#options
    const log = new CoordinatorLog(replicas, { topicId, partitionId, currentLeaderEpoch: leaderEpoch }, clock)
    const logger = childLogger(this.#options.logger, { topic: this.#kind.topic, partitionId })
    const shard = new Shard(
      this.#kind,
      log,
      this.#dirty.delete(key),
      { settings, clock, random, logger },
      this.#onLoaded,
    )
    this.#shards.set(key, shard)
  }

  #scheduleExpiry(expiry: Expiry<Event>): Cancel {
    return this.#options.clock.setTimer(
      Math.max(100, Math.min(expiry.retentionMs, maxExpiryIntervalMs)),
      () => {
        for (const shard of this.#shards.values()) shard.active?.feed(expiry.event)
        this.#cancelExpiry = this.#scheduleExpiry(expiry)
      },
    )
  }
}

function keyOf({ topicId, partitionId }: PartitionId): string {
  return `${topicId} ${partitionId}`
}
