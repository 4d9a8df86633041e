import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { writeChange } from '../../state/emptiness.ts'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import { assignReplica } from '../partitions/assign-replicas-to-directories.ts'
import { changePartition } from '../partitions/change-partition.ts'
import { rulesByTopic, type TopicRules } from '../partitions/rules.ts'

/**
 * Records that a broker has discarded an incomplete write to these replicas, which may have been acknowledged. They are not elected
 * until they have caught up with a leader, or `reportLogEnds` has compared them. Unknown partitions are ignored.
 *
 * A broker calls it with its previous epoch, before it registers as intact.
 *
 * Refuses with STALE_BROKER_EPOCH.
 */
export const doubtReplicas = command(
  cluster,
  {
    brokerId: z.int(),
    brokerEpoch: z.int(),
    partitions: z.array(z.object({ topicId: z.string(), partitionId: z.int() })).max(1_000),
  },
  (tx, { brokerId, brokerEpoch, partitions }) => {
    if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    const rulesOf = rulesByTopic(tx)
    for (const { topicId, partitionId } of partitions) {
      const partition = tx.partitions.get([topicId, partitionId])
      if (partition?.replicas.includes(brokerId) !== true) continue
      const directory = replicaDirectory(partition, brokerId)
      // Its new copy may have caught up, and the previous process's report that it is online can still arrive.
      if (directory === OfflineDirectory.damaged)
        assignReplica(tx, rulesOf, { brokerId, directory, topicId, partitionIndex: partitionId })
      // A held replica is not elected without a comparison anyway.
      else if (directory !== OfflineDirectory.held)
        moveReplica(tx, partition, { brokerId, directory: OfflineDirectory.inDoubt }, rulesOf(topicId))
    }
    return undefined
  },
)

/** Changes the directory of a replica, and then the leader if that is necessary or has become possible. */
export function moveReplica(
  tx: Cluster,
  { topicId, partitionId, replicas, directories: known }: Partition,
  { brokerId, directory }: { readonly brokerId: number; readonly directory: string },
  rules: TopicRules,
): void {
  const directories = replicas.map((id, i) =>
    id === brokerId ? directory : (known[i] ?? rules.directoryOf(id)),
  )
  writeChange(tx, { topicId, partitionId, directories })
  changePartition(tx, tx.partitions.get([topicId, partitionId])!, { election: rules.election }, rules)
}
