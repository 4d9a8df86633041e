import { isActive } from '../../state/activity.ts'
import type { Cluster } from '../../state/cluster.ts'
import { markAbsent } from '../../state/emptiness.ts'
import { servesShards } from '../../state/isr-confirmation.ts'
import { setUnwritten } from '../../state/unwritten.ts'
import { type Failure, failure } from '../../failure.ts'
import type { Partition } from '../../state/partition.ts'
import { directoryOf } from '../partitions/rules.ts'
import type { Placement } from '../placement/placement.ts'
import type { Settings } from '../settings.ts'
import { drainedBrokers } from '../../state/balancer-rows.ts'
import { withoutDrained } from '../placement/without-drained.ts'

/** Partitions that one request may make. */
export const mostPartitions = 10_000

/** Replicas by partition, the preferred leader first. */
export type Assignments = readonly (readonly number[])[]

/** The fields that vary between new partitions. */
type NewPartition = Pick<Partition, 'replicas' | 'isr' | 'leader' | 'directories'>

/**
 * The initial state of new partitions: the active replicas form the ISR, and the first of them leads.
 *
 * @returns `error` if a partition has no active replica
 */
export function newPartitions(
  tx: Cluster,
  assignments: Assignments,
  error: 'INVALID_REPLICA_ASSIGNMENT' | 'INVALID_REPLICATION_FACTOR',
): readonly NewPartition[] | Failure {
  const seen = new Map<number, { readonly isActive: boolean; readonly directory: string }>()
  const broker = (id: number) => {
    const known = seen.get(id)
    if (known !== undefined) return known
    const found = { isActive: isActive(tx, id), directory: directoryOf(tx, id) }
    seen.set(id, found)
    return found
  }
  const made: NewPartition[] = []
  for (const replicas of assignments) {
    const isr = replicas.every((id) => broker(id).isActive)
      ? replicas
      : replicas.filter((id) => broker(id).isActive)
    const [leader] = isr
    if (leader === undefined)
      return failure(error, `none of the brokers [${replicas.join(', ')}] is available to lead`)
    made.push({ replicas, isr, leader, directories: replicas.map((id) => broker(id).directory) })
  }
  return made
}

const none: readonly number[] = []

/** Appends partitions to a topic. */
export function addPartitions(tx: Cluster, topicId: string, added: readonly NewPartition[]): void {
  let partitionId = tx.partitions.rows.count(topicId)
  const servers = new Set(
    Array.from(tx.brokers)
      .filter(servesShards)
      .map(({ brokerId }) => brokerId),
  )
  const shardIds: number[] = []
  for (const { replicas, isr, leader, directories } of added) {
    if (replicas.some((id) => servers.has(id))) shardIds.push(partitionId)
    // All fields are given, even defaults, for speed: one step writes up to ten thousand.
    tx.partitions.set({
      topicId,
      partitionId: partitionId++,
      replicas,
      isr,
      leader,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories,
      removingReplicas: none,
      addingReplicas: none,
      eligibleLeaderReplicas: none,
      lastKnownElr: none,
      leaderRecoveryState: 0,
    })
    if (isr.length < replicas.length) markAbsent(tx, [topicId, partitionId - 1], replicas)
  }
  setUnwritten(tx, topicId, shardIds, true)
}

/** Why a manual assignment is invalid, if `count` replicas are required. */
export function faultOfReplicas(
  { brokers }: Pick<Cluster, 'brokers'>,
  replicas: readonly number[],
  count: number,
): string | undefined {
  const fault = (what: string): string => `the replicas [${replicas.join(', ')}] ${what}`
  if (replicas.length === 0) return 'a partition needs a replica'
  if (new Set(replicas).size < replicas.length) return fault('name a broker twice')
  const unknown = replicas.find((id) => brokers.get(id) === undefined)
  if (unknown !== undefined) return fault(`name broker ${unknown}, which is not registered`)
  return replicas.length === count
    ? undefined
    : fault(`must number ${count}, like those of the other partitions`)
}

/** Places the replicas; INVALID_REPLICATION_FACTOR if there are too few brokers. */
export function placed(
  tx: Cluster,
  placement: Omit<Placement, 'brokers'>,
  { place }: Settings,
): Assignments | Failure {
  const brokers = Array.from(tx.brokers)
    .filter(({ fenced, inControlledShutdown }) => fenced || !inControlledShutdown)
    .map(({ brokerId, rack, fenced }) => ({ brokerId, fenced, rack: rack ?? undefined }))
  const { replicationFactor } = placement
  if (replicationFactor > brokers.length) {
    const message = `${replicationFactor} replicas need as many brokers, but only ${brokers.length} are available`
    return failure('INVALID_REPLICATION_FACTOR', message)
  }
  if (brokers.every(({ fenced }) => fenced))
    return failure('INVALID_REPLICATION_FACTOR', 'all brokers are fenced, so no leader can be elected')
  return place({ brokers: withoutDrained(brokers, drainedBrokers(tx), replicationFactor), ...placement })
}
