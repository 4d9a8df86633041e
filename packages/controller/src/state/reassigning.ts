import type { Partition } from './partition.ts'

export function isReassigning({ addingReplicas, removingReplicas }: Partition): boolean {
  return addingReplicas.length + removingReplicas.length > 0
}

/** The replicas that a partition has once its reassignment, if any, has ended. */
export function targetOf({ replicas, removingReplicas }: Partition): readonly number[] {
  return removingReplicas.length === 0 ? replicas : replicas.filter((id) => !removingReplicas.includes(id))
}

/** Whether {@link targetOf} is `replicas`, in that order. @internal */
export function hasTarget(partition: Partition, replicas: readonly number[]): boolean {
  const target = targetOf(partition)
  return target.length === replicas.length && target.every((id, index) => id === replicas[index])
}
