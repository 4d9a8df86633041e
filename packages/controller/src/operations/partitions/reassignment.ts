import type { PartitionRules, PartitionTarget } from './partition-change.ts'
import { replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'

/** Starts a reassignment. The partition has both the old and the new replicas until the new ones have caught up. */
export function towards(replicas: readonly number[], before: Partition): PartitionTarget {
  const removingReplicas = before.replicas.filter((id) => !replicas.includes(id)).toSorted((a, b) => a - b)
  // Replicas that an earlier reassignment was still adding must also catch up.
  const isNew = (id: number): boolean => !before.replicas.includes(id) || before.addingReplicas.includes(id)
  const addingReplicas = replicas.filter(isNew).toSorted((a, b) => a - b)
  return { replicas: [...replicas, ...removingReplicas], removingReplicas, addingReplicas }
}

/**
 * Cancels a reassignment, restoring the original replicas.
 *
 * @returns `isUnclean` if none of them is in the ISR; the first is then put into it
 */
export function back({
  replicas,
  isr,
  addingReplicas,
}: Partition): PartitionTarget & { readonly isUnclean: boolean } {
  const isOld = (id: number): boolean => !addingReplicas.includes(id)
  const old = replicas.filter(isOld)
  const inSync = isr.filter(isOld)
  const isUnclean = inSync.length === 0
  return {
    replicas: old,
    isr: isUnclean ? old.slice(0, 1) : inSync,
    removingReplicas: [],
    addingReplicas: [],
    isUnclean,
  }
}

/** Whether some members of the ISR can lead, but none of those is among `replicas`. A fenced broker stays in the ISR for a while. */
export function dropsAllLeaders(
  before: Partition,
  replicas: readonly number[],
  rules: PartitionRules,
): boolean {
  const able = before.isr.filter((id) => rules.canLead(id, replicaDirectory(before, id)))
  return able.length > 0 && !able.some((id) => replicas.includes(id))
}
