import type { Cluster } from '../../state/cluster.ts'
import type { Heard } from '../../state/heartbeats.ts'
import { changePartition, completeReassignment } from '../partitions/change-partition.ts'
import { emptyOf, mayHaveOtherDisk } from '../../state/emptiness.ts'
import type { PartitionTarget } from '../partitions/partition-change.ts'
import type { Partition, PartitionKey } from '../../state/partition.ts'
import { beforeAll, type PartitionSlice } from '../../state/packed/partition-rows.ts'
import { rulesByTopic, type TopicRules } from '../partitions/rules.ts'
import type { Sweep } from '../../state/sweeps.ts'

type Sweeping = Cluster & { readonly heartbeats: ReadonlyMap<number, Heard> }

/**
 * Updates a broker's partitions after its state has changed: it leaves ISRs, or leaderless partitions elect it and
 * reassignments that waited for it complete.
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
  const { rows } = tx.partitions
  if (cause === 'back' && rows.leaderships(-1) + rows.reassigning === 0) {
    tx.sweeps.delete(brokerId)
    return false
  }
  const after = topicId === undefined ? beforeAll : ([topicId, partitionId] as const)
  const { partitions, next } =
    cause === 'back' ? awaiting(tx, brokerId, after, most) : rows.on(brokerId, after, most)
  const rulesOf = rulesByTopic(tx)
  const isHandingOver = tx.heartbeats.get(brokerId)?.isHandingOver === true
  for (const partition of partitions) {
    const rules = rulesOf(partition.topicId)
    if (cause === 'back' && partition.leader !== -1) {
      completeReassignment(tx, partition, rules)
      continue
    }
    const target =
      cause === 'back'
        ? { election: rules.election }
        : (targetWithout(partition, { brokerId, cause, failed }, isHandingOver, rules) ??
          targetOfOutsider(tx, partition, { brokerId, cause }, rules))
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

/** A slice of the partitions that a broker's return may change: those without a leader, and moving ones that have it in the ISR. */
function awaiting(
  { partitions: { rows } }: Cluster,
  brokerId: number,
  after: PartitionKey,
  most: number,
): PartitionSlice {
  const none: PartitionSlice = { partitions: [], next: undefined }
  const leaderless = rows.leaderships(-1) > 0 ? rows.those('leaderless', after, most) : none
  const moving = rows.reassigning > 0 ? rows.those('isReassigning', after, most) : none
  const led = moving.partitions.filter(({ leader, isr }) => leader !== -1 && isr.includes(brokerId))
  // The next step continues where the shorter slice ends. Visiting a partition twice is harmless.
  const next = isBefore(moving.next, leaderless.next) ? moving.next : leaderless.next
  return { partitions: [...leaderless.partitions, ...led], next }
}

/** Compares the ends of two slices. One without an end has reached the last partition. */
function isBefore(a: PartitionKey | undefined, b: PartitionKey | undefined): boolean {
  if (a === undefined || b === undefined) return a !== undefined
  return a[0] === b[0] ? a[1] < b[1] : a[0] < b[0]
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

/** A replica that cannot be elected still matters if it is, or was, the only one with data. */
function targetOfOutsider(
  tx: Cluster,
  partition: Partition,
  { brokerId, cause }: Pick<Sweep, 'brokerId' | 'cause'>,
  { election }: TopicRules,
): PartitionTarget | undefined {
  if (cause === 'lost' && mayHaveOtherDisk(tx, brokerId)) return { election, lostReplica: brokerId }
  return cause === 'gone' && emptyOf(tx, partition).length > 0 ? { election } : undefined
}
