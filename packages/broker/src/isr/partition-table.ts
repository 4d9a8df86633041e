import type { Clock } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import { addedReplicas } from '@quorate/controller/internal'
import type { Image } from '@quorate/store'
import { inTurns, replicasOf, type Turns } from '../delta-applier/in-turns.ts'
import {
  type LocalPartition,
  localPartitionIn,
  type LocalPartitions,
  localPartitionsIn,
  partitionKey,
  type Partition,
  type PartitionName,
} from '../delta-applier/local-partitions.ts'
import type { AssignedPartition, DeltaPublisher, LocalChanges } from '../delta-applier/publisher.ts'

/** Options of {@link PartitionTable}. */
export interface PartitionTableOptions {
  readonly brokerId: number
  /** Log directories that the broker has. */
  readonly logDirs: readonly string[]
  readonly clock: Clock
  /** Called when the ISR of a led partition grows (above 0) or shrinks. */
  readonly onIsrResized?: (change: number) => void
}

/**
 * The partitions that have a replica on this broker, as a view of the last published image. It copies none of them, because
 * there may be hundreds of thousands.
 */
export class PartitionTable implements LocalPartitions, DeltaPublisher {
  readonly name = 'partition table'
  readonly scansImage = true
  readonly #options: PartitionTableOptions
  #image: Image<Controller> | undefined
  #size = 0
  /** The first log directory at the last change. */
  #directory: string | undefined
  /** Led partitions whose ISR lacks a replica, or that are recovering. */
  readonly #incomplete = new Map<string, PartitionName>()
  /** The part of `#incomplete` that changed since the last `takeChanged`. */
  #changed = new Map<string, PartitionName>()
  /** The keys of `#incomplete` that a reassignment does not explain. */
  readonly #degraded = new Set<string>()
  /** Replicas whose directory in the metadata is not one of this broker's. */
  readonly #misplaced = new Map<string, PartitionName>()

  constructor(options: PartitionTableOptions) {
    this.#options = options
  }

  get image(): Image<Controller> | undefined {
    return this.#image
  }

  get size(): number {
    return this.#size
  }

  /** How many of them this broker leads. */
  get led(): number {
    return this.#image?.partitions.rows.leaderships(this.#options.brokerId) ?? 0
  }

  /** Led partitions whose ISR lacks a replica, or that are recovering. */
  get incomplete(): Iterable<PartitionName> {
    return this.#incomplete.values()
  }

  get incompleteCount(): number {
    return this.#incomplete.size
  }

  /** How many of {@link incomplete} lack a replica that is not being added, or are recovering. */
  get degradedCount(): number {
    return this.#degraded.size
  }

  /** Replicas whose log directory must be reported to the controller. */
  get misplaced(): Iterable<PartitionName> {
    return this.#misplaced.values()
  }

  /** Those of {@link incomplete} that have changed since the last call. */
  takeChanged(): Iterable<PartitionName> {
    const changed = this.#changed
    this.#changed = new Map()
    return changed.values()
  }

  get(topicId: string, partitionId: number): LocalPartition | undefined {
    return localPartitionIn(this.#image, this.#options.brokerId, topicId, partitionId)
  }

  [Symbol.iterator](): Generator<LocalPartition, void, undefined> {
    return localPartitionsIn(this.#image, this.#options.brokerId)
  }

  async publish(changes: LocalChanges, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const turns = { clock: this.#options.clock, signal }
    // A shard server's disk gets another id if a clone has overtaken it while it ran.
    const [directory] = this.#options.logDirs
    const scans = changes.reset || directory !== this.#directory
    this.#size = await (scans ? this.#begin(changes.image, turns) : this.#follow(changes, turns))
    this.#directory = directory
    this.#image = changes.image
  }

  /** Both return the new size. */
  async #begin(image: Image<Controller>, turns: Turns): Promise<number> {
    for (const known of [this.#incomplete, this.#changed, this.#degraded, this.#misplaced]) known.clear()
    let size = 0
    for await (const replicas of replicasOf(this.#options.brokerId, image, turns)) {
      size += replicas.length
      for (const { isLeader, isComplete, directory, ...partition } of replicas)
        this.#note(image, partition, { mayPropose: isLeader && !isComplete, directory })
    }
    return size
  }

  async #follow(
    { image, deletes, leaders, followers, isrChanges }: LocalChanges,
    turns: Turns,
  ): Promise<number> {
    let added = -deletes.length
    await inTurns(
      deletes,
      ({ topicId, partitionId }) => this.#forget(partitionKey(topicId, partitionId)),
      turns,
    )
    const follow = (partition: AssignedPartition): void => {
      const { replicas, isr, role, directories, leaderRecoveryState, isNew } = partition
      added += Number(isNew)
      if (role === 'leader' && !isNew) this.#reportIsr(partition)
      const directory = directories[replicas.indexOf(this.#options.brokerId)]
      const isComplete = isr.length >= replicas.length && leaderRecoveryState === 0
      this.#note(image, partition, { mayPropose: role === 'leader' && !isComplete, directory })
    }
    for (const partitions of [leaders, followers, isrChanges]) await inTurns(partitions, follow, turns)
    return this.#size + added
  }

  #reportIsr({ topicId, partitionId, isr }: AssignedPartition): void {
    const before = this.#image?.partitions.get([topicId, partitionId])?.isr ?? isr
    if (before.length !== isr.length) this.#options.onIsrResized?.(isr.length - before.length)
  }

  #note(
    image: Image<Controller>,
    { topicId, partitionId }: PartitionName,
    { mayPropose, directory }: { readonly mayPropose: boolean; readonly directory: string | undefined },
  ): void {
    const isMisplaced = directory === undefined || !this.#options.logDirs.includes(directory)
    const isKnown = this.#incomplete.size + this.#misplaced.size > 0
    if (!mayPropose && !isMisplaced && !isKnown) return
    const name = partitionKey(topicId, partitionId)
    this.#forget(name)
    if (mayPropose) this.#incomplete.set(name, { topicId, partitionId })
    if (mayPropose) this.#changed.set(name, { topicId, partitionId })
    if (mayPropose && isDegraded(image.partitions.get([topicId, partitionId])!)) this.#degraded.add(name)
    if (isMisplaced) this.#misplaced.set(name, { topicId, partitionId })
  }

  #forget(name: string): void {
    for (const known of [this.#incomplete, this.#changed, this.#degraded, this.#misplaced]) known.delete(name)
  }
}

function isDegraded(partition: Partition): boolean {
  const { replicas, isr, leaderRecoveryState } = partition
  const added = addedReplicas(partition)
  return leaderRecoveryState !== 0 || replicas.some((id) => !isr.includes(id) && !added.includes(id))
}
