import { configByTopic, type ControllerImage, OfflineDirectory } from '@quorate/controller'
import { directoryOf, type Partition } from '../delta-applier/local-partitions.ts'

/**
 * Whether the controller would make the last leader of a partition lead again without a look at the other replicas' logs, once
 * `brokerId` is no longer known to have all records. Another replica may then have more.
 */
export function needsComparison(partition: Partition, brokerId: number, image: ControllerImage): boolean {
  const { isr, eligibleLeaderReplicas, lastKnownElr, replicas, directories, topicId } = partition
  const isFit = (id: number): boolean =>
    image.brokers.get(id) !== undefined && directoryOf(partition, id) !== OfflineDirectory.damaged
  const lastLeader = isr[0] ?? lastKnownElr[0]
  return (
    [...isr, ...eligibleLeaderReplicas].every((id) => id === brokerId) &&
    (lastLeader === brokerId || (lastLeader !== undefined && isFit(lastLeader))) &&
    replicas.some((id) => id !== brokerId && isFit(id)) &&
    !directories.includes(OfflineDirectory.held) &&
    // Such a topic prefers any leader to waiting for a broker.
    configByTopic(image, 'unclean.leader.election.enable')(image.topics.get(topicId)!.name) !== 'true'
  )
}
