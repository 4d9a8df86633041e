import type { Partition } from './partition.ts'

/**
 * The replicas that a partition did not have before its reassignment: `addingReplicas`, and those that only an earlier target had.
 *
 * Such an abandoned replica is not stored in `addingReplicas`, because the reassignment must not wait for it.
 * Its position identifies it instead: it precedes a target replica, whereas the original replicas that are being removed come last.
 *
 * @internal
 */
export function addedReplicas({
  replicas,
  addingReplicas,
  removingReplicas,
}: Pick<Partition, 'addingReplicas' | 'removingReplicas' | 'replicas'>): number[] {
  const lastTarget = replicas.findLastIndex((id) => !removingReplicas.includes(id))
  return [...addingReplicas, ...removingReplicas.filter((id) => replicas.indexOf(id) < lastTarget)]
}
