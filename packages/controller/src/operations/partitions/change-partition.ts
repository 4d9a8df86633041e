import type { Cluster } from '../../state/cluster.ts'
import { completeReplicas, isInDoubt, uncleanEpochs } from '../../state/comparison.ts'
import type { Partition } from '../../state/partition.ts'
import { emptinessOf, emptyAt, emptyOf, storeEmpty, writeChange } from '../../state/emptiness.ts'
import { partitionChange, type PartitionRules, type PartitionTarget } from './partition-change.ts'
import { isReassigning } from '../../state/reassigning.ts'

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
  const empty = emptyAt(tx, before, target)
  const isTracked = empty.length > 0 || emptyOf(tx, before).length > 0
  const emptiness = isTracked ? emptinessOf(tx, before, target, empty) : undefined
  const change = partitionChange(before, target, rules, emptiness)
  if (change !== undefined) tx.PartitionChange(change)
  if (isTracked) storeEmpty(tx, [before.topicId, before.partitionId], empty)
  if (change === undefined) return false
  const { leader = -1 } = change
  if (leader === -1 || before.replicas.length === 1) return true
  const key = [before.topicId, before.partitionId] as const
  const isComplete = completeReplicas(before).includes(leader) && !isInDoubt(before, leader)
  if (!isComplete && rules.comparisonLevel(leader) > 0) {
    const after = tx.partitions.get(key)!
    tx.partitions.set({ ...after, leaderEpoch: after.leaderEpoch + uncleanEpochs })
  }
  // The change has checked for completion before its election added the leader to the ISR.
  if (isReassigning(before) && !before.isr.includes(leader))
    completeReassignment(tx, tx.partitions.get(key)!, rules)
  return true
}

/** Completes a reassignment whose target replicas are in sync. After an unclean election, the leader's report of its recovery does. */
export function completeReassignment(tx: Cluster, partition: Partition, rules: PartitionRules): void {
  if (!isReassigning(partition) || partition.leader === -1 || partition.leaderRecoveryState !== 0) return
  const change = partitionChange(partition, {}, rules)
  if ((change?.addingReplicas ?? change?.removingReplicas) !== undefined) writeChange(tx, change!)
}
