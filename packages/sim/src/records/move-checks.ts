import type { Partition } from '@quorate/broker'
import { type ControllerImage, OfflineDirectory } from '@quorate/controller'
import { addedReplicas } from '@quorate/controller/internal'
import { check } from '../checks/violation.ts'

/** Whether some replicas of a partition are registered, and none of those has finished its copy. */
export function hasOnlyCopies({ brokers }: ControllerImage, partition: Partition): boolean {
  const { replicas, isr, eligibleLeaderReplicas } = partition
  const registered = replicas.filter((id) => brokers.get(id) !== undefined)
  const isCopying = (id: number): boolean =>
    addedReplicas(partition).includes(id) && !isr.includes(id) && !eligibleLeaderReplicas.includes(id)
  return registered.length > 0 && registered.every(isCopying)
}

/**
 * No operator asks for an unclean election here, so a partition with only unfinished copies gets no leader.
 *
 * @param before - the partition in the previous image. An original replica that is registered in `image` may have been compared
 * @throws Violation
 */
export function checkElection(image: ControllerImage, before: Partition, after: Partition): void {
  check(
    before.leader !== -1 || after.leader === -1 || !hasOnlyCopies(image, before),
    'no committed record is lost',
    () => `broker ${after.leader} leads ${after.topicId}-${after.partitionId} with an unfinished copy`,
  )
}

/** Whether a moving partition has no leader, although nothing is wrong with any of its replicas. */
export function isStuckMove({ brokers }: ControllerImage, partition: Partition): boolean {
  const { leader, replicas, addingReplicas, removingReplicas, directories } = partition
  return (
    leader === -1 &&
    addingReplicas.length + removingReplicas.length > 0 &&
    replicas.every((id) => brokers.get(id)?.fenced === false) &&
    !directories.includes(OfflineDirectory.damaged)
  )
}
