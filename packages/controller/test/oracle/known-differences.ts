import type { Partition } from '../../src/state/partition.ts'

/*
 * Where our rules differ from Kafka's on purpose; docs/reference/kafka.md has the reasons.
 *
 * These apply only to brokers with the feature `quorate.log.comparison`, which those of the oracle lack as Kafka's do:
 *
 * - A fenced or restarted broker stays in the ISR until the leader removes it.
 * - Logs are compared before a replica leads that may have lost records.
 * - An unregistered broker is no longer an eligible leader.
 * - An unclean election skips leader epochs.
 *
 * `assignReplicasToDirs` and `alterClientQuotas` avoid the requests that they answer differently.
 */

/** Whether Kafka 4.1 lets a reassignment wait for a replica that it leaves in place (KAFKA-19975). We complete it. */
export function isBlocked({ isr, addingReplicas, removingReplicas }: Partition): boolean {
  const leaving = isr.filter((id) => removingReplicas.includes(id)).length
  const isMoving = addingReplicas.length + removingReplicas.length > 0
  const keepsIsrSize = leaving <= addingReplicas.length && leaving < isr.length
  return isMoving && keepsIsrSize && addingReplicas.every((id) => isr.includes(id))
}

/** Whether Kafka has cleared the lists of a partition without a leader, if the change is a `ClearElrRecord`. We keep them. */
export function isStranded(before: Partition | undefined, after: Partition | undefined): boolean {
  return (
    before?.leader === -1 && after?.eligibleLeaderReplicas.length === 0 && after.lastKnownElr.length === 0
  )
}

/** The replicas that a reassignment was adding, and that Kafka now only removes. We drop them at once, unless they are needed. */
export function abandonedBy(before: Partition | undefined, after: Partition): number[] {
  const wasAbandoned = (id: number): boolean => before!.removingReplicas.includes(id)
  return (before?.addingReplicas ?? []).filter(
    (id) => after.removingReplicas.includes(id) && !wasAbandoned(id),
  )
}
