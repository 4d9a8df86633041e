import type { Controller } from '@quorate/controller'
import type { Change, ChangeReader } from '@quorate/store'
import type { ControllerChannel } from '../controller-channel.ts'
import {
  directoryOf,
  isOffline,
  type Partition,
  partitionKey,
  type PartitionName,
} from '../delta-applier/local-partitions.ts'
import { inRequests } from '../requests.ts'
import { Serial, visitAll } from '../serial.ts'
import type { PartitionTable } from './partition-table.ts'

/** Decides which replicas are out of service. */
export interface OfflineReplicas {
  /** The replicas that may have to be taken out of service. */
  candidates(): Iterable<PartitionName>
  /** See `wantedDirectory`. `onReported` is called once the controller has recorded it. */
  wanted(partition: Partition): { readonly directory: string | undefined; readonly onReported: () => void }
}

/** Options of {@link DirectoryAssignments}. */
export interface DirectoryAssignmentsOptions {
  readonly brokerId: number
  /** Unique to this start of the broker. */
  readonly incarnationId: string
  /** Log directories that it has. */
  readonly logDirs: readonly string[]
  /** Receives each change first. */
  readonly partitions: Pick<PartitionTable, 'get' | 'misplaced'>
  /** @default every replica is online */
  readonly offline?: OfflineReplicas | undefined
  /** Awaited before an offline replica counts as reported, unless `partitions` shows the change. @default nothing is awaited */
  readonly untilInImage?: (() => Promise<unknown>) | undefined
  readonly store: Pick<ControllerChannel, 'execute'>
}

interface Assignment {
  readonly partition: Partition
  readonly directory: string
  readonly onReported?: (() => void) | undefined
}

/**
 * Reports a log directory for each replica that has none, or the wrong one (Kafka's `AssignmentsManager`). The controller does not
 * elect a replica whose directory is missing, which is also how a damaged replica or one on a full disk leaves service.
 *
 * A read finishes only when the controller has the assignments, so a broker is unfenced with all its replicas placed.
 */
export class DirectoryAssignments implements ChangeReader<Controller> {
  readonly name = 'log directories of the broker'
  readonly #options: DirectoryAssignmentsOptions
  /** The epoch of this process's registration, once the readers have seen it. */
  #brokerEpoch: number | undefined
  readonly #reports = new Serial()
  /** Replicas that the image may still show in an offline directory from which this process has moved them. */
  readonly #unseen = new Set<string>()

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options
  }

  read({ image }: Pick<Change<Controller>, 'image'>): Promise<void> {
    const { brokerId, incarnationId } = this.#options
    const own = image.brokers.get(brokerId)
    this.#brokerEpoch = own?.incarnationId === incarnationId ? own.brokerEpoch : undefined
    return this.send()
  }

  /** Reports what has changed, after any earlier report. */
  send(): Promise<void> {
    return this.#reports.run(() => this.#send())
  }

  async #send(): Promise<void> {
    const brokerEpoch = this.#brokerEpoch
    // The registration will arrive as a later change.
    if (brokerEpoch === undefined) return
    await this.#assign(brokerEpoch, await this.#assignments())
  }

  async #assignments(): Promise<Assignment[]> {
    const { brokerId, logDirs, offline, partitions } = this.#options
    const assignments = new Map<string, Assignment>()
    await visitAll(
      [...partitions.misplaced, ...(offline?.candidates() ?? [])],
      ({ topicId, partitionId }) => {
        const partition = partitions.get(topicId, partitionId)
        if (partition === undefined) return
        const { directory: wanted, onReported } = offline?.wanted(partition) ?? { directory: 'online' }
        const isPlaced = wanted === 'online' && logDirs.includes(directoryOf(partition, brokerId) ?? '')
        if (wanted === undefined || isPlaced) return
        const directory = wanted === 'online' ? logDirs[partitionId % logDirs.length]! : wanted
        assignments.set(partitionKey(topicId, partitionId), { partition, directory, onReported })
      },
    )
    return [...assignments.values()]
  }

  async #assign(brokerEpoch: number, assignments: readonly Assignment[]): Promise<void> {
    const { brokerId, store, untilInImage } = this.#options
    for (const some of inRequests(assignments)) {
      if (untilInImage) for (const one of some) this.#willAssign(one)
      await store.execute.assignReplicasToDirectories({
        brokerId,
        brokerEpoch,
        directories: byDirectory(some),
      })
      const lagging = untilInImage ? some.filter((one) => !this.#isInImage(one)) : []
      if (lagging.some(({ directory }) => isOffline(directory))) {
        await untilInImage!()
        this.#unseen.clear()
      }
      for (const { onReported } of some) onReported?.()
    }
  }

  #willAssign({ partition, directory }: Assignment): void {
    const before = directoryOf(partition, this.#options.brokerId)
    if (isOffline(before) && before !== directory)
      this.#unseen.add(partitionKey(partition.topicId, partition.partitionId))
  }

  /** Only this process assigns its replicas, so a directory that the image had before is current unless this process has changed it. */
  #isInImage({ partition, directory }: Assignment): boolean {
    const { brokerId, partitions } = this.#options
    const { topicId, partitionId } = partition
    if (directoryOf(partitions.get(topicId, partitionId) ?? partition, brokerId) !== directory) return false
    const key = partitionKey(topicId, partitionId)
    if (directoryOf(partition, brokerId) !== directory) this.#unseen.delete(key)
    return !this.#unseen.has(key)
  }
}

function byDirectory(assignments: readonly Assignment[]) {
  return Array.from(
    Map.groupBy(assignments, ({ directory }) => directory),
    ([id, inDirectory]) => ({
      id,
      topics: Array.from(
        Map.groupBy(inDirectory, ({ partition }) => partition.topicId),
        ([topicId, ofTopic]) => ({
          topicId,
          partitions: ofTopic.map(({ partition }) => ({ partitionIndex: partition.partitionId })),
        }),
      ),
    }),
  )
}
