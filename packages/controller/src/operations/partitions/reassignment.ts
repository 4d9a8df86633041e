import type { PartitionRules, PartitionTarget } from './partition-change.ts'
import { completeReplicas, isInDoubt } from '../../state/comparison.ts'
import { replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'

/** Starts a reassignment. The partition has both the old and the new replicas until the new ones have caught up. */
export function towards(
  replicas: readonly number[],
  before: Partition,
  rules: PartitionRules,
): PartitionTarget {
  const dropped = needless(abandoned(replicas, before), before, rules)
  const stays = (id: number): boolean => !dropped.includes(id)
  const removingReplicas = before.replicas
    .filter((id) => stays(id) && !replicas.includes(id))
    .toSorted((a, b) => a - b)
  // Replicas that an earlier reassignment was still adding must also catch up.
  const isNew = (id: number): boolean => !before.replicas.includes(id) || before.addingReplicas.includes(id)
  const addingReplicas = replicas.filter(isNew).toSorted((a, b) => a - b)
  const isr = before.isr.filter(stays)
  return { replicas: [...replicas, ...removingReplicas], isr, removingReplicas, addingReplicas }
}

/** The replicas that a reassignment in progress adds, and that its new target lacks. */
export function abandoned(target: readonly number[], { addingReplicas }: Partition): number[] {
  return addingReplicas.filter((id) => !target.includes(id))
}

/**
 * The abandoned replicas that can be dropped at once. The others count as original replicas from then on: a controller of 0.8 would
 * wait forever for a stopped replica that is listed as both added and removed.
 */
function needless(ids: readonly number[], before: Partition, rules: PartitionRules): number[] {
  const complete = completeReplicas(before)
  const areLogsNeeded = !complete.some((id) => rules.isRegistered(id) && !isInDoubt(before, id))
  const others = ableToLead(before, rules).filter((id) => !ids.includes(id))
  return ids.filter((id) =>
    complete.includes(id)
      ? others.length >= rules.minInsyncReplicas
      : !areLogsNeeded || !rules.isRegistered(id),
  )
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
  const able = ableToLead(before, rules)
  return able.length > 0 && !able.some((id) => replicas.includes(id))
}

function ableToLead(partition: Partition, rules: PartitionRules): number[] {
  return partition.isr.filter((id) => rules.canLead(id, replicaDirectory(partition, id)))
}
