import type { Controller } from '@quorate/controller'
import { OfflineDirectory } from '@quorate/controller/fold'
import type { Image, Row } from '@quorate/store'

/** A partition as the metadata has it. */
export type Partition = Row<Controller['partitions']['fields']>

/** Names a partition. */
export type PartitionName = Pick<Partition, 'topicId' | 'partitionId'>

/** A partition that has a replica on this broker, and the role of this broker in it. */
export interface LocalPartition extends Partition {
  readonly topicName: string
  /**
   * Every replica other than the leader is a follower, also while the partition has no leader. While another process has a running
   * broker's id, that broker gets the leaderships of its id as a follower, with `leader: -1`.
   */
  readonly role: 'leader' | 'follower'
}

/** Finds and lists the partitions a broker holds. */
export interface LocalPartitions extends Iterable<LocalPartition> {
  readonly size: number
  get(topicId: string, partitionId: number): LocalPartition | undefined
}

/** Whether a broker has a replica of a partition; there may be none. */
export function isReplica(brokerId: number, partition: Partition | undefined): partition is Partition {
  return partition?.replicas.includes(brokerId) === true
}

/** A partition of which `brokerId` has a replica, with its role there. */
export function localPartition(
  brokerId: number,
  partition: Partition,
  { topics }: Pick<Image<Controller>, 'topics'>,
): LocalPartition {
  // A spread with further fields takes ten times as long, and more memory.
  return {
    topicId: partition.topicId,
    partitionId: partition.partitionId,
    replicas: partition.replicas,
    isr: partition.isr,
    leader: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    directories: partition.directories,
    removingReplicas: partition.removingReplicas,
    addingReplicas: partition.addingReplicas,
    eligibleLeaderReplicas: partition.eligibleLeaderReplicas,
    lastKnownElr: partition.lastKnownElr,
    leaderRecoveryState: partition.leaderRecoveryState,
    topicName: topics.get(partition.topicId)!.name,
    role: partition.leader === brokerId ? 'leader' : 'follower',
  }
}

/** A partition of an image, if `brokerId` has a replica of it. */
export function localPartitionIn(
  image: Image<Controller> | undefined,
  brokerId: number,
  topicId: string,
  partitionId: number,
): LocalPartition | undefined {
  const partition = image?.partitions.get([topicId, partitionId])
  return image !== undefined && isReplica(brokerId, partition)
    ? localPartition(brokerId, partition, image)
    : undefined
}

/** All of them. It scans the image. */
export function* localPartitionsIn(
  image: Image<Controller> | undefined,
  brokerId: number,
): Generator<LocalPartition, void, undefined> {
  if (image === undefined) return
  for (let after: Parameters<typeof image.partitions.rows.on>[1]; ;) {
    const { partitions, next } = image.partitions.rows.on(brokerId, after)
    for (const partition of partitions) yield localPartition(brokerId, partition, image)
    if (next === undefined) return
    after = next
  }
}

/** The log directory of a broker's replica; `undefined` if none is known. */
export function directoryOf(
  { replicas, directories }: Pick<Partition, 'directories' | 'replicas'>,
  brokerId: number,
): string | undefined {
  return directories[replicas.indexOf(brokerId)]
}

const offlineDirectories: ReadonlySet<string | undefined> = new Set(Object.values(OfflineDirectory))

/** Whether a directory id takes its replica out of service. */
export function isOffline(directory: string | undefined): boolean {
  return offlineDirectories.has(directory)
}

/** A string that names one partition of the cluster. */
export function partitionKey(topicId: string, partitionId: number): string {
  return `${topicId}-${partitionId}`
}
