import { addedReplicas } from './added-replicas.ts'
import type { Partition } from './partition.ts'

/**
 * Whether the ISR is too small for a write. As in Kafka, `min.insync.replicas` is capped at the replication factor. The controller
 * assumes that nothing is committed while a partition has eligible leader replicas.
 *
 * @internal
 */
export function isBelowMinimum(partition: Partition, minInsyncReplicas: number): boolean {
  const { replicas, isr, eligibleLeaderReplicas } = partition
  if (eligibleLeaderReplicas.length > 0) return true
  return isr.length < minInsyncReplicas && isr.length < replicas.length - addedReplicas(partition).length
}
