import type { Controller } from '@quorate/controller'
import type { Change, ChangeReader } from '@quorate/store'
import type { ControllerChannel } from '../controller-channel.ts'
import type { PartitionName } from '../delta-applier/local-partitions.ts'
import type { PartitionTable } from './partition-table.ts'

/** Options of {@link DirectoryAssignments}. */
export interface DirectoryAssignmentsOptions {
  readonly brokerId: number
  /** Unique to this start of the broker. */
  readonly incarnationId: string
  /** Log directories that it has. */
  readonly logDirs: readonly string[]
  /** Receives each change first. */
  readonly partitions: Pick<PartitionTable, 'misplaced'>
  readonly store: Pick<ControllerChannel, 'execute'>
}

/** The limit for one request. */
const maxReplicasInRequest = 1_000

/**
 * Reports a log directory for each replica that has none, or one that this broker lacks (Kafka's `AssignmentsManager`). The
 * controller does not elect a replica whose directory is missing.
 *
 * A read finishes only when the controller has the assignments, so a broker is unfenced with all its replicas placed.
 */
export class DirectoryAssignments implements ChangeReader<Controller> {
  readonly name = 'log directories of the broker'
  readonly #options: DirectoryAssignmentsOptions

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options
  }

  async read({ image }: Change<Controller>): Promise<void> {
    const { brokerId, incarnationId, partitions, store } = this.#options
    const own = image.brokers.get(brokerId)
    // The registration will arrive as a later change.
    if (own?.incarnationId !== incarnationId) return
    const misplaced = [...partitions.misplaced]
    for (let from = 0; from < misplaced.length; from += maxReplicasInRequest) {
      const directories = this.#placesFor(misplaced.slice(from, from + maxReplicasInRequest))
      await store.execute.assignReplicasToDirectories({ brokerId, brokerEpoch: own.brokerEpoch, directories })
    }
  }

  /** Spreads replicas over the directories. */
  #placesFor(partitions: readonly PartitionName[]) {
    const { logDirs } = this.#options
    const placed = Map.groupBy(partitions, ({ partitionId }) => logDirs[partitionId % logDirs.length]!)
    return Array.from(placed, ([id, partitions]) => ({
      id,
      topics: Array.from(
        Map.groupBy(partitions, ({ topicId }) => topicId),
        ([topicId, partitions]) => ({
          topicId,
          partitions: partitions.map(({ partitionId }) => ({ partitionIndex: partitionId })),
        }),
      ),
    }))
  }
}
