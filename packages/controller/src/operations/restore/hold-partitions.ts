import { command } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import { producerIds } from '../../state/producer-ids.ts'
import { skipProducerIds } from '../producer-ids/allocate-producer-ids.ts'

/**
 * Takes partitions out of service because the metadata has gone back in time, so their ISRs and leader epochs cannot be trusted.
 * `reportLogEnds` brings them back. Producer ids continue above all that can have been used. Unknown partitions are ignored.
 *
 * A broker calls it before its first registration after a restore or recovery.
 */
export const holdPartitions = command(
  { ...cluster, producerIds },
  {
    /** A partition is left alone if a broker that registered after this offset serves it. Null holds every partition. */
    restoredAt: z.int().nullable(),
    partitions: z.array(z.object({ topicId: z.string(), partitionId: z.int() })).max(1_000),
  },
  (tx, { restoredAt, partitions }, at) => {
    skipProducerIds(tx, at)
    for (const { topicId, partitionId } of partitions) {
      const partition = tx.partitions.get([topicId, partitionId])
      if (partition === undefined || partition.directories.includes(OfflineDirectory.held)) continue
      if (restoredAt === null || !isResumed(tx, partition, restoredAt)) hold(tx, partition)
    }
    return undefined
  },
)

/** Every broker holds its partitions before it registers, so one that has registered and is not held has been compared. */
function isResumed({ brokers }: Cluster, partition: Partition, restoredAt: number): boolean {
  return partition.replicas.some(
    (id) =>
      (brokers.get(id)?.brokerEpoch ?? -1) >= restoredAt &&
      replicaDirectory(partition, id) !== OfflineDirectory.damaged,
  )
}

/** Leaves a partition without a leader and without a replica that can be elected. */
export function hold(tx: Cluster, { topicId, partitionId, replicas }: Partition): void {
  tx.PartitionChange({
    topicId,
    partitionId,
    replicas,
    leader: -1,
    isr: [],
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
    directories: replicas.map(() => OfflineDirectory.held),
  })
}
