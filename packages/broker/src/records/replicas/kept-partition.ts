import type { LocalPartition } from '../../delta-applier/local-partitions.ts'
import type { SharedLists } from '../lists.ts'

/** The copy that a replica keeps, at a third of the size. Other publishers still get lists of their own. */
export function keptPartition(partition: LocalPartition, lists: SharedLists): LocalPartition {
  return {
    topicId: partition.topicId,
    partitionId: partition.partitionId,
    replicas: lists.of(partition.replicas),
    isr: lists.of(partition.isr),
    leader: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    directories: lists.of(partition.directories),
    removingReplicas: lists.of(partition.removingReplicas),
    addingReplicas: lists.of(partition.addingReplicas),
    eligibleLeaderReplicas: lists.of(partition.eligibleLeaderReplicas),
    lastKnownElr: lists.of(partition.lastKnownElr),
    leaderRecoveryState: partition.leaderRecoveryState,
    topicName: partition.topicName,
    role: partition.role,
  }
}
