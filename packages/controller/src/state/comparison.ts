import type { Broker } from './brokers.ts'
import { OfflineDirectory, replicaDirectory } from './offline-directory.ts'
import type { Partition } from './partition.ts'

/**
 * The feature with which a broker with storage registers. It is never finalized.
 *
 * 1. The broker reports the logs of the partitions that {@link lacksCompleteReplica}.
 * 2. As a leader, it also removes fenced replicas and those in doubt from the ISR, and it reports the logs of their partitions.
 *
 * @internal
 */
export const logComparison = {
  name: 'quorate.log.comparison',
  minSupportedVersion: 0,
  maxSupportedVersion: 2,
} as const

/**
 * The level of {@link logComparison} that a broker supports; 0 if it is not registered.
 *
 * @internal
 */
export function comparisonLevel(broker: Pick<Broker, 'features'> | undefined): number {
  return broker?.features.find(({ name }) => name === logComparison.name)?.maxSupportedVersion ?? 0
}

/**
 * An unclean election skips at least this many leader epochs, so that a follower which was away can tell that there was one.
 *
 * @internal
 */
export const uncleanEpochs = 1_000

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

/** The replicas that have every committed record, unless they are in doubt. */
export function completeReplicas({ isr, eligibleLeaderReplicas }: Partition): number[] {
  return [...isr, ...eligibleLeaderReplicas]
}

export function isInDoubt(partition: Partition, brokerId: number): boolean {
  return replicaDirectory(partition, brokerId) === OfflineDirectory.inDoubt
}

/**
 * The replicas that had every committed record until their brokers discarded a write.
 *
 * @internal
 */
export function doubtedReplicas(partition: Partition): number[] {
  if (!partition.directories.includes(OfflineDirectory.inDoubt)) return []
  return completeReplicas(partition).filter((id) => isInDoubt(partition, id))
}
