import type { Cluster } from '../../state/cluster.ts'
import type { Heard } from '../../state/heartbeats.ts'
import { changePartition } from '../partitions/change-partition.ts'
import type { PartitionTarget } from '../partitions/partition-change.ts'
import type { Partition } from '../../state/partition.ts'
import { beforeAll } from '../../state/packed/partition-rows.ts'
import { rulesByTopic, type TopicRules } from '../partitions/rules.ts'
import type { Sweep } from '../../state/sweeps.ts'

type Sweeping = Cluster & { readonly heartbeats: ReadonlyMap<number, Heard> }

/**
 * Updates a broker's partitions after its state has changed: it leaves ISRs, or leaderless partitions elect it.
 *
 * @returns whether work remains: return `again`, and call {@link goOn} in the next step
 */
export function sweep(
  tx: Sweeping,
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
  const isHandingOver = tx.heartbeats.get(brokerId)?.isHandingOver === true
  for (const partition of partitions) {
    const rules = rulesOf(partition.topicId)
    const target =
      cause === 'back'
        ? { election: rules.election }
        : targetWithout(partition, { brokerId, cause, failed }, isHandingOver, rules)
    if (target !== undefined) changePartition(tx, partition, target, rules)
  }
  if (next !== undefined) tx.sweeps.set({ brokerId, cause, failed, topicId: next[0], partitionId: next[1] })
  else if (topicId !== undefined) tx.sweeps.delete(brokerId)
  return next !== undefined
}

/** Continues the sweep of a broker, if there is one. @returns whether there is more to do */
export function goOn(tx: Sweeping, brokerId: number, most: number): boolean {
  const begun = tx.sweeps.get(brokerId)
  return begun !== undefined && sweep(tx, begun, most)
}

/** The target of a partition that loses a broker's replica. */
function targetWithout(
  partition: Partition,
  { brokerId, cause, failed }: Pick<Sweep, 'brokerId' | 'cause' | 'failed'>,
  isHandingOver: boolean,
  rules: TopicRules,
): PartitionTarget | undefined {
  const { isr, eligibleLeaderReplicas, replicas, directories } = partition
  const isAwaited = cause !== 'away' && eligibleLeaderReplicas.includes(brokerId)
  if (!isr.includes(brokerId) && !isAwaited) return undefined
  if (failed.length > 0 && !failed.includes(directories[replicas.indexOf(brokerId)]!)) return undefined
  // It has all its records, and `partitionChange` knows when such a member leaves the ISR.
  if (cause === 'away' && failed.length === 0 && !isHandingOver && rules.comparisonLevel(brokerId) > 1)
    return { election: rules.election }
  const target = { isr: isr.filter((id) => id !== brokerId), election: rules.election }
  return cause === 'lost' ? { ...target, lostReplica: brokerId } : target
}
