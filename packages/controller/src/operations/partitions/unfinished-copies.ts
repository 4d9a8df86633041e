import { addedReplicas } from '../../state/added-replicas.ts'
import { completeReplicas } from '../../state/comparison.ts'
import type { Partition } from '../../state/partition.ts'
import type { PartitionRules } from './partition-change.ts'

/**
 * Whether `ids` are all still being added, so that none of them may lead without an operator's consent. The newest of such logs can
 * have any small part of the records. A topic that allows unclean elections has given that consent.
 */
export function areUnfinished(ids: readonly number[], partition: Partition, rules: PartitionRules): boolean {
  const isUnfinished = (id: number): boolean =>
    addedReplicas(partition).includes(id) && !completeReplicas(partition).includes(id)
  return rules.comparesLogs && ids.length > 0 && ids.every(isUnfinished)
}

/** Whether a partition waits for an original replica or an unclean election, instead of comparing the logs of registered brokers. */
export function hasOnlyUnfinishedCopies(partition: Partition, rules: PartitionRules): boolean {
  const registered = partition.replicas.filter(rules.isRegistered)
  return areUnfinished(registered, partition, rules) && registered.some((id) => rules.comparisonLevel(id) > 0)
}
