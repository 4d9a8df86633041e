import type { Partition } from './partition.ts'

/**
 * The feature with which a broker registers if it reports the logs of the partitions that {@link lacksCompleteReplica}. It is never
 * finalized.
 *
 * @internal
 */
export const logComparison = {
  name: 'quorate.log.comparison',
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
} as const

/**
 * Whether all replicas that had every committed record, the last leader among them, may have lost some since.
 *
 * @internal
 */
export function lacksCompleteReplica({
  replicas,
  isr,
  eligibleLeaderReplicas,
  lastKnownElr,
}: Partition): boolean {
  return replicas.length > 1 && lastKnownElr.length > 0 && isr.length + eligibleLeaderReplicas.length === 0
}
