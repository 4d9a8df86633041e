import { addedReplicas } from './added-replicas.ts'
import type { Partition } from './partition.ts'

const none: readonly number[] = []

/**
 * Whether the ISR is too small for a write. As in Kafka, `min.insync.replicas` is capped at the replication factor. Replicas that a
 * reassignment adds do not count, or a sole replica would refuse writes for the whole copy. The controller assumes that nothing is
 * committed while a partition has eligible leader replicas.
 *
 * @internal
 */
export function isBelowMinimum(
  partition: Pick<Partition, 'isr' | 'replicas'> &
    Partial<Pick<Partition, 'addingReplicas' | 'eligibleLeaderReplicas' | 'removingReplicas'>>,
  minInsyncReplicas: number,
): boolean {
  const {
    replicas,
    isr,
    eligibleLeaderReplicas = none,
    addingReplicas = none,
    removingReplicas = none,
  } = partition
  if (eligibleLeaderReplicas.length > 0) return true
  if (isr.length >= minInsyncReplicas) return false
  return isr.length < replicas.length - addedReplicas({ replicas, addingReplicas, removingReplicas }).length
}
