import { afterOthers } from '@quorate/base'
import type { Broker, DeltaPublisher, LocalChanges, LocalPartition } from '@quorate/broker'
import { forEach, type PartitionName } from '@quorate/broker/internal'
import { emptyOf } from '@quorate/controller/internal'
import { ShardError } from '../errors.ts'
import { keyOf, partitionOfKey } from '../format/keys.ts'
import { sequenceOf } from '../format/position.ts'
import type { LeaderPorts } from '../leader/leader-ports.ts'
import { Shard } from '../leader/shard.ts'
import { Replica } from '../replica/replica.ts'
import { callStorage } from '../replica/stored-replica.ts'
import type { ShardStorage } from '../storage.ts'

/** The calls of the storage that open or remove replicas at once. */
const atOnce = 32
/** The lost replicas in one request to the controller. */
const lossesInBatch = 1_000

/** Opens and removes the replicas of a server as the metadata assigns them. */
export class LocalShards implements DeltaPublisher {
  readonly name = 'replicas of the shards'
  readonly #storage: ShardStorage
  readonly #ports: LeaderPorts
  readonly #broker: () => Broker
  readonly #shards = new Map<string, Shard>()
  /** The replicas that were missing at the start, until they are open again. Undefined before the first image. */
  #lost: Map<string, LocalPartition> | undefined
  /** The replicas to remove. A failed removal leaves one closed, so it is repeated even if the replica has been assigned again. */
  readonly #leaving = new Set<string>()
  /** See `#yieldIfUnwritten`. */
  readonly #yielded = new Set<string>()

  constructor(storage: ShardStorage, ports: LeaderPorts, broker: () => Broker) {
    this.#storage = storage
    this.#ports = ports
    this.#broker = broker
  }

  get(partition: PartitionName): Shard | undefined {
    return this.#shards.get(keyOf(partition))
  }

  /**
   * Opens and checks every stored replica. It runs before the registration, after which the controller would trust this disk.
   *
   * @throws SHARD_STORAGE_FAILED, SHARD_STORAGE_MISMATCH, SHARD_REVISION_UNSUPPORTED
   */
  async openStored(hasLabel: boolean): Promise<void> {
    const keys = await callStorage(this.#ports, 'list', async () => [...new Set(await this.#storage.list())])
    const partitions = keys.flatMap((key) => partitionOfKey(key) ?? [])
    if (partitions.length > 0 && !hasLabel)
      throw new ShardError(
        'SHARD_STORAGE_MISMATCH',
        `the storage has ${partitions.length} replicas, but \`path\` has no label; use the path that belongs to this storage, or empty the storage`,
      )
    await forEach(partitions, atOnce, (partition) => this.#open(partition))
  }

  async publish(changes: LocalChanges, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { reset, deletes, leaders, followers, isrChanges, image } = changes
    const assigned = new Map([...leaders, ...followers, ...isrChanges].map((one) => [keyOf(one), one]))
    const strays = reset ? [...this.#shards.keys()].filter((key) => !assigned.has(key)) : []
    this.#lost ??= new Map(
      [...assigned].filter(
        ([key, partition]) => !this.#shards.has(key) && !this.#countsAsEmpty(partition, image),
      ),
    )
    for (const key of [...strays, ...deletes.map(keyOf)]) this.#leaving.add(key)
    await forEach(this.#leaving, atOnce, (key) => this.#remove(key))
    await this.#replaceLost(this.#lost, signal)
    const missing = [...assigned.values()].filter((partition) => this.get(partition) === undefined)
    await forEach(missing, atOnce, async (partition) => {
      signal.throwIfAborted()
      await this.#open(partition)
    })
    for (const partition of assigned.values()) {
      if (partition.role === 'leader') this.get(partition)!.leadershipChanged()
      this.#yieldIfUnwritten(partition, image)
    }
  }

  /** Resolves when no request waits. */
  async idle(): Promise<void> {
    await Promise.all(Array.from(this.#shards.values(), (shard) => shard.idle()))
  }

  close(): Promise<void> {
    return forEach(this.#shards.values(), atOnce, ({ replica }) => replica.close())
  }

  /** Once `open` has created a replica, nothing on this disk shows that it was lost. So the controller must know first. */
  async #replaceLost(lost: Map<string, LocalPartition>, signal: AbortSignal): Promise<void> {
    const broker = this.#broker()
    if (lost.size > 0)
      this.#ports.logger.info(
        { count: lost.size },
        `the storage lacks ${lost.size} assigned replicas, which count as lost`,
      )
    const all = [...lost.values()]
    for (let from = 0; from < all.length; from += lossesInBatch) {
      const batch = all.slice(from, from + lossesInBatch)
      await Promise.all(batch.map((partition) => broker.suspend(partition, { hasLostData: true, signal })))
      await forEach(batch, atOnce, async (partition) => {
        const { replica } = await this.#open(partition)
        broker.resume(partition)
        lost.delete(keyOf(partition))
        if (sequenceOf(replica.position) > 0)
          this.#ports.report(
            new ShardError(
              'SHARD_STORAGE_MISMATCH',
              `list() lacks ${keyOf(partition)}, although open() finds its data`,
            ),
          )
      })
    }
  }

  /**
   * A crash of all servers can leave a new shard with eligible replicas that were never created, and so count as lost. The controller
   * then waits for an operator, because the replica that was created might have data. One that has none says so.
   */
  #yieldIfUnwritten(partition: LocalPartition, image: LocalChanges['image']): void {
    const { leader, isr, eligibleLeaderReplicas } = partition
    const key = keyOf(partition)
    if (leader !== -1 || isr.length + eligibleLeaderReplicas.length > 0) return void this.#yielded.delete(key)
    const { head, isInDoubt } = this.#shards.get(key)!.replica.stored
    if (sequenceOf(head.position) > 0 || isInDoubt || this.#yielded.has(key)) return
    // A report takes the shard from a leader that was elected meanwhile, which must not cause the next report.
    if (this.#countsAsEmpty(partition, image)) return
    this.#yielded.add(key)
    void this.#broker().suspend(partition, { hasLostData: true })
    this.#broker().resume(partition)
  }

  #countsAsEmpty(partition: LocalPartition, image: LocalChanges['image']): boolean {
    return emptyOf(image, partition).some(({ brokerId }) => brokerId === this.#broker().id)
  }

  async #open({ topicId, partitionId }: PartitionName): Promise<Shard> {
    const partition = { topicId, partitionId }
    const key = keyOf(partition)
    const data = await callStorage(this.#ports, `open of ${key}`, () => this.#storage.open(key))
    const replica = new Replica(key, data, this.#ports)
    await replica.stored.load().catch(async (error: unknown) => {
      // Its own error has been reported.
      await replica.close().catch(() => undefined)
      throw error
    })
    const shard = new Shard(replica, partition, this.#ports)
    this.#shards.set(key, shard)
    // A synchronous storage would otherwise keep the server from sending its heartbeats.
    await afterOthers()
    return shard
  }

  async #remove(key: string): Promise<void> {
    const shard = this.#shards.get(key)
    this.#lost!.delete(key)
    this.#yielded.delete(key)
    await shard?.replica.close()
    await callStorage(this.#ports, `remove of ${key}`, () => this.#storage.remove(key))
    this.#shards.delete(key)
    this.#leaving.delete(key)
    await afterOthers()
  }
}
