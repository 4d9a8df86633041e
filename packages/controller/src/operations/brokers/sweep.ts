import type { Cluster } from '../../state/cluster.ts'
import { type Change, partitionChange } from '../partitions/partition-change.ts'
import type { Partition } from '../../state/partition.ts'
import { beforeAll } from '../../state/packed/partition-rows.ts'
import { rulesByTopic, type TopicRules } from '../partitions/rules.ts'
import type { Sweep } from '../../state/sweeps.ts'

/**
 * Updates a broker's partitions after its state has changed: it leaves ISRs, or leaderless partitions elect it.
 *
 * @returns whether work remains: return `again`, and call {@link goOn} in the next step
 */
export function sweep(
  tx: Cluster,
  {
    brokerId,
    cause,
    failed = [],
    topicId,
    partitionId = -1,
  }: Pick<Sweep, 'brokerId' | 'cause'> & Partial<Sweep>,
  most: number,
): boolean {
  if (cause === 'back' && tx.partitions.rows.leaderships(-1) === 0) {
    tx.sweeps.delete(brokerId)
    return false
  }
  const { rows } = tx.partitions
  const after = topicId === undefined ? beforeAll : ([topicId, partitionId] as const)
  const { partitions, next } =
    cause === 'back' ? rows.those('leaderless', after, most) : rows.on(brokerId, after, most)
  const rulesOf = rulesByTopic(tx)
  for (const partition of partitions) {
    const rules = rulesOf(partition.topicId)
    const change =
      cause === 'back'
        ? partitionChange(partition, { election: rules.election }, rules)
        : changeWithout(partition, { brokerId, cause, failed }, rules)
    if (change !== undefined) tx.PartitionChange(change)
  }
  if (next !== undefined) tx.sweeps.set({ brokerId, cause, failed, topicId: next[0], partitionId: next[1] })
  else if (topicId !== undefined) tx.sweeps.delete(brokerId)
  return next !== undefined
}

/** Continues the sweep of a broker, if there is one. @returns whether there is more to do */
export function goOn(tx: Cluster, brokerId: number, most: number): boolean {
  const begun = tx.sweeps.get(brokerId)
  return begun !== undefined && sweep(tx, begun, most)
}

/** The change of a partition that loses a broker's replica. */
function changeWithout(
  partition: Partition,
  { brokerId, cause, failed }: Pick<Sweep, 'brokerId' | 'cause' | 'failed'>,
  rules: TopicRules,
): Change | undefined {
  const { isr, eligibleLeaderReplicas, replicas, directories } = partition
  const isAwaited = cause !== 'away' && eligibleLeaderReplicas.includes(brokerId)
  if (!isr.includes(brokerId) && !isAwaited) return undefined
  if (failed.length > 0 && !failed.includes(directories[replicas.indexOf(brokerId)]!)) return undefined
  const target = { isr: isr.filter((id) => id !== brokerId), election: rules.election }
  return partitionChange(partition, cause === 'lost' ? { ...target, lostReplica: brokerId } : target, rules)
}
