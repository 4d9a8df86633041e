import type { Offset } from '@quorate/base'
import { doubtedReplicas, lacksCompleteReplica } from '@quorate/controller/internal'
import type { DataHost } from '../../broker-data.ts'
import type { ControllerChannel } from '../../controller-channel.ts'
import type { PartitionName } from '../../delta-applier/local-partitions.ts'
import { inRequests } from '../../requests.ts'
import type { Replica } from '../replicas/replica.ts'

/** Calls the controller's `holdPartitions`, at least once. A `ControllerChannel` may lack it, and nothing is held then. */
export async function holdPartitions(
  { execute }: Pick<ControllerChannel, 'execute'>,
  names: readonly PartitionName[],
  restoredAt: number | null,
): Promise<void> {
  const all = names.map(({ topicId, partitionId }) => ({ topicId, partitionId }))
  for (const partitions of all.length === 0 ? [all] : inRequests(all))
    await execute.holdPartitions?.({ restoredAt, partitions })
}

/** What {@link HeldPartitions} works with. */
export type HeldPartitionsOptions = Pick<DataHost, 'brokerEpoch' | 'brokerId' | 'logger' | 'store'>

/** Reports the logs of the replicas whose metadata has gone back in time, or that may have lost records, so that the controller can elect the newest. */
export class HeldPartitions {
  /** By the name of a log: where it would end with the write that this start has discarded. */
  discardedEnds: ReadonlyMap<string, Offset | undefined> = new Map()
  readonly #options: HeldPartitionsOptions
  readonly #replicas = new Set<Replica>()

  constructor(options: HeldPartitionsOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#replicas.size
  }

  has(replica: Replica): boolean {
    return this.#replicas.has(replica)
  }

  /** @returns whether the replica has just become held */
  replicaChanged(replica: Replica): boolean {
    const { isAssigned, repair } = replica
    const isHeld =
      isAssigned &&
      (repair === undefined || repair.isCandidate === true) &&
      (isAwaited(replica) || replica.isAheadOfMetadata)
    const isNew = isHeld && !this.#replicas.has(replica)
    if (isHeld) this.#replicas.add(replica)
    else this.#replicas.delete(replica)
    return isNew
  }

  /** @returns whether it must be called again, because the controller keeps the reports only in memory */
  async report(): Promise<boolean> {
    const { store, brokerId, logger } = this.#options
    const brokerEpoch = this.#options.brokerEpoch()
    const ahead = [...this.#replicas].filter(({ isHeld, isAheadOfMetadata }) => isAheadOfMetadata && !isHeld)
    if (ahead.length > 0) {
      logger.warn(
        { partition: ahead[0]!.name, partitions: ahead.length },
        'a log has a newer leader epoch than the metadata; its partition is offline until all its replicas have been compared',
      )
      await holdPartitions(
        store,
        ahead.map(({ partition }) => partition),
        null,
      )
    }
    const ends = [...this.#replicas]
      .filter((replica) => isAwaited(replica) && replica.log.busy === undefined)
      .filter(({ repair }) => repair === undefined || repair.isCandidate)
      .map(
        ({
          partition: { topicId, partitionId, leaderEpoch },
          log: { lastEpoch, endOffset },
          repair,
          key,
        }) => ({
          topicId,
          partitionId,
          leaderEpoch,
          lastEpoch,
          endOffset,
          isSalvaged: repair !== undefined,
          discardedEndOffset: this.discardedEnds.get(key) ?? -1,
        }),
      )
    if (brokerEpoch !== undefined)
      for (const logs of inRequests(ends))
        await store.execute.reportLogEnds?.({ brokerId, brokerEpoch, logs })
    return this.#replicas.size > 0
  }
}

function isAwaited({ isHeld, partition }: Replica): boolean {
  return isHeld || lacksCompleteReplica(partition) || doubtedReplicas(partition).length > 0
}
