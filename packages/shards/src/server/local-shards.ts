import type { Random } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { Broker } from '@quorate/broker'
import { forEach, type PartitionName } from '@quorate/broker/internal-shards'
import { ShardError } from '../errors.ts'
import { keyOf, partitionOfKey } from '../format/keys.ts'
import type { LeaderPorts } from '../leader/leader-ports.ts'
import { Shard } from '../leader/shard.ts'
import { Replica } from '../replica/replica.ts'
import type { ShardStorage } from '../storage.ts'
import { StorageTasks } from './storage-tasks.ts'

/** The calls of the storage that open or remove replicas at once. */
const atOnce = 32

/** The open replicas of a server. */
export class LocalShards {
  readonly #storage: ShardStorage
  readonly #ports: LeaderPorts
  readonly #broker: () => Broker
  readonly #tasks: StorageTasks
  readonly #shards = new Map<string, Shard>()
  /** The replicas that are wanted, and not open yet. */
  readonly #opening = new Map<string, { isSuspended: boolean }>()

  constructor(storage: ShardStorage, ports: LeaderPorts, random: Random, broker: () => Broker) {
    this.#storage = storage
    this.#ports = ports
    this.#broker = broker
    this.#tasks = new StorageTasks({ ...ports, random })
  }

  get keys(): string[] {
    return [...this.#shards.keys(), ...this.#opening.keys()]
  }

  get all(): Iterable<Shard> {
    return this.#shards.values()
  }

  get(partition: PartitionName): Shard | undefined {
    return this.#shards.get(keyOf(partition))
  }

  /** The application can resume a replica that is suspended because it is not open yet. @throws SHARD_UNAVAILABLE */
  opened(partition: PartitionName): Shard {
    const shard = this.get(partition)
    if (shard === undefined) throw new ShardError('SHARD_UNAVAILABLE', 'the replica is not open yet')
    return shard
  }

  /**
   * Opens and checks every stored replica. It runs before the registration, after which the controller would trust this disk.
   *
   * @throws SHARD_STORAGE_FAILED, SHARD_STORAGE_MISMATCH, SHARD_REVISION_UNSUPPORTED
   */
  async openStored(hasLabel: boolean): Promise<void> {
    const keys = await this.#ports.calls.run('list', '', async () => [...new Set(await this.#storage.list())])
    const partitions = keys.flatMap((key) => partitionOfKey(key) ?? [])
    if (partitions.length > 0 && !hasLabel)
      throw new ShardError(
        'SHARD_STORAGE_MISMATCH',
        `the storage has ${partitions.length} replicas, but \`path\` has no label; use the path that belongs to this storage, or empty the storage`,
      )
    await forEach(partitions, atOnce, async (partition) => {
      this.#shards.set(keyOf(partition), await this.#load(partition))
      await afterOthers()
    })
  }

  /**
   * Resolves when each replica is open, or suspended until it is.
   *
   * @param areSuspended - the caller has suspended them, and this resumes them
   */
  open(partitions: readonly PartitionName[], signal: AbortSignal, areSuspended = false): Promise<void> {
    const missing = partitions.filter((one) => this.get(one) === undefined && !this.#opening.has(keyOf(one)))
    return forEach(missing, atOnce, async (partition) => {
      signal.throwIfAborted()
      const key = keyOf(partition)
      const opening = { isSuspended: areSuspended }
      const isWanted = (): boolean => this.#opening.get(key) === opening
      const attempt = async (): Promise<void> => {
        if (!isWanted()) return
        const shard = await this.#load(partition)
        if (!isWanted()) return shard.replica.close()
        this.#opening.delete(key)
        this.#shards.set(key, shard)
        if (opening.isSuspended) this.#broker().resume(partition)
      }
      this.#opening.set(key, opening)
      await this.#tasks.add({ key, name: 'open', attempt })()
      if (!isWanted()) return
      opening.isSuspended = true
      void this.#broker().suspend(partition)
    })
  }

  /** Closes and deletes replicas in the background. */
  remove(keys: readonly string[]): void {
    const starts = keys.map((key) => {
      const shard = this.#shards.get(key)
      this.#shards.delete(key)
      this.#opening.delete(key)
      shard?.abandon(new Error('the replica has left this server'))
      const attempt = async (): Promise<void> => {
        await shard?.replica.close()
        await this.#ports.calls.run('remove', key, () => this.#storage.remove(key))
      }
      return this.#tasks.add({ key, name: 'remove', attempt })
    })
    void forEach(starts, atOnce, (start) => start())
  }

  /** Resolves when no request waits. */
  async idle(): Promise<void> {
    await Promise.all(Array.from(this.#shards.values(), (shard) => shard.idle()))
  }

  /** It waits for every call of the storage, however long that takes. */
  async close(): Promise<void> {
    this.#opening.clear()
    const tasks = this.#tasks.close()
    try {
      await forEach(this.#shards.values(), atOnce, ({ replica }) => replica.close())
    } finally {
      await tasks
    }
  }

  async #load({ topicId, partitionId }: PartitionName): Promise<Shard> {
    const partition = { topicId, partitionId }
    const key = keyOf(partition)
    const data = await this.#ports.calls.run('open', key, () => this.#storage.open(key, { ...partition }))
    const replica = new Replica(key, data, this.#ports)
    await replica.stored.load().catch(async (error: unknown) => {
      // Its own error has been reported.
      await replica.close().catch(() => undefined)
      if (error instanceof ShardError && error.code === 'SHARD_STORAGE_MISMATCH') this.#ports.report(error)
      throw error
    })
    return new Shard(replica, partition, this.#ports)
  }
}
