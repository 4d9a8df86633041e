import type { PartitionRules, PartitionTarget } from './partition-change.ts'
import { addedReplicas } from '../../state/added-replicas.ts'
import { completeReplicas } from '../../state/comparison.ts'
import { replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'

/** Starts a reassignment. The partition has both the old and the new replicas until the new ones have caught up. */
export function towards(replicas: readonly number[], before: Partition): PartitionTarget {
  const added = addedReplicas(before)
  const leaving = before.replicas.filter((id) => !replicas.includes(id)).toSorted((a, b) => a - b)
  const originals = leaving.filter((id) => !added.includes(id))
  const abandoned = leaving.filter((id) => added.includes(id))
  const kept = stillNeeded(abandoned, before)
  const stays = (id: number): boolean => !abandoned.includes(id) || kept.includes(id)
  // Replicas that an earlier reassignment was still adding must also catch up.
  const isNew = (id: number): boolean => !before.replicas.includes(id) || added.includes(id)
  // `addedReplicas` needs them before the last target. Without a leader, an unclean election must prefer them to an empty replica.
  const keptAt = before.leader === -1 ? 0 : replicas.length - 1
  return {
    replicas: [...replicas.toSpliced(keptAt, 0, ...kept), ...originals],
    isr: before.isr.filter(stays),
    removingReplicas: leaving.filter(stays),
    addingReplicas: replicas.filter(isNew).toSorted((a, b) => a - b),
  }
}

/** The abandoned replicas that stay until the move ends: the complete copies. Without a leader, even an unfinished copy may be the best that is left. */
function stillNeeded(abandoned: readonly number[], before: Partition): readonly number[] {
  if (before.leader === -1) return abandoned
  return abandoned.filter((id) => completeReplicas(before).includes(id))
}

/**
 * Cancels a reassignment, restoring the original replicas. If none of them can lead, the abandoned ones in the ISR stay too.
 *
 * @returns `isUnclean` if none of them is in the ISR; the first is then put into it
 */
export function back(
  partition: Partition,
  rules: PartitionRules,
): PartitionTarget & { readonly isUnclean: boolean } {
  const { replicas, isr, addingReplicas } = partition
  const added = addedReplicas(partition)
  const canOriginalLead = ableToLead(partition, rules).some((id) => !added.includes(id))
  const needed = canOriginalLead ? [] : isr.filter((id) => !addingReplicas.includes(id))
  const isOld = (id: number): boolean => !added.includes(id) || needed.includes(id)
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
  const able = ableToLead(before, rules)
  return able.length > 0 && !able.some((id) => replicas.includes(id))
}

function ableToLead(partition: Partition, rules: PartitionRules): number[] {
  return partition.isr.filter((id) => rules.canLead(id, replicaDirectory(partition, id)))
}
