import type { Cluster } from '../../state/cluster.ts'
import { completeReplicas, isInDoubt, uncleanEpochs } from '../../state/comparison.ts'
import type { Partition } from '../../state/partition.ts'
import { partitionChange, type PartitionRules, type PartitionTarget } from './partition-change.ts'

/**
 * Writes the change that takes a partition to its target.
 *
 * @returns whether anything has changed
 */
export function changePartition(
  tx: Cluster,
  before: Partition,
  target: PartitionTarget,
  rules: PartitionRules,
): boolean {
  const change = partitionChange(before, target, rules)
  if (change === undefined) return false
  tx.PartitionChange(change)
  const { leader = -1 } = change
  if (leader === -1 || before.replicas.length === 1 || rules.comparisonLevel(leader) === 0) return true
  if (completeReplicas(before).includes(leader) && !isInDoubt(before, leader)) return true
  const after = tx.partitions.get([before.topicId, before.partitionId])!
  tx.partitions.set({ ...after, leaderEpoch: after.leaderEpoch + uncleanEpochs })
  return true
}
