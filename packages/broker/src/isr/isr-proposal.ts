import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'
import { localPartitionsIn, type Partition } from '../delta-applier/local-partitions.ts'

/** An ISR that a leader proposes, and the epochs that the proposal is based on. */
export interface IsrProposal {
  readonly topicId: string
  readonly partitionId: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** In the order of the replicas. The broker epochs fence a replica that restarted since (KIP-903). */
  readonly newIsr: { readonly brokerId: number; readonly brokerEpoch: number }[]
}

/** Whether a broker is registered, unfenced and not shutting down. */
export function isActive({ brokers }: Pick<Image<Controller>, 'brokers'>, brokerId: number): boolean {
  const broker = brokers.get(brokerId)
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

/**
 * The proposal of a broker without storage: the current ISR and every active replica (KIP-841). Its partitions are empty, so an
 * active replica is caught up, and an uncleanly elected leader has recovered at once (KIP-704).
 *
 * @returns `undefined` if `brokerId` does not lead the partition, or nothing would change
 */
export function isrProposal(
  image: Pick<Image<Controller>, 'brokers'>,
  brokerId: number,
  partition: Partition,
): IsrProposal | undefined {
  const { topicId, partitionId, replicas, isr, leader, leaderEpoch, partitionEpoch } = partition
  if (leader !== brokerId) return undefined
  const canJoin = (id: number): boolean => !isr.includes(id) && isActive(image, id)
  if (!replicas.some(canJoin) && partition.leaderRecoveryState === 0) return undefined
  const newIsr = replicas
    .filter((id) => isr.includes(id) || canJoin(id))
    .flatMap((id) => image.brokers.get(id) ?? [])
    .map((broker) => ({ brokerId: broker.brokerId, brokerEpoch: broker.brokerEpoch }))
  return { topicId, partitionId, leaderEpoch, partitionEpoch, newIsr }
}

/**
 * Whether leaders must remove a broker from their ISRs. One that shuts down still replicates while the controller updates its
 * partitions, and their requests would only compete with that.
 */
export function isAway(image: Image<Controller>, brokerId: number): boolean {
  if (isActive(image, brokerId)) return false
  return image.brokers.get(brokerId)?.fenced !== false || image.sweeps.get(brokerId) === undefined
}

/** Whether another broker could take over a partition that `brokerId` leads. */
export function hasSuccessor(image: Image<Controller>, brokerId: number): boolean {
  const canLead = (id: number): boolean => id !== brokerId && isActive(image, id)
  for (const { role, isr, eligibleLeaderReplicas } of localPartitionsIn(image, brokerId))
    if (role === 'leader' && [...isr, ...eligibleLeaderReplicas].some(canLead)) return true
  return false
}
