import { Again, command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { type Failure, failure } from '../../failure.ts'
import { doubtedReplicas } from '../../state/comparison.ts'
import { isOfflineDirectory, OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Settings } from '../settings.ts'
import { areFew, areMany, eachPartition } from './each-partition.ts'
import { changePartition } from './change-partition.ts'
import { hasOwnData, writeChange } from '../../state/emptiness.ts'
import { hasDirectory, type RulesByTopic, rulesByTopic } from './rules.ts'

/**
 * Records which log directory holds each of a broker's replicas. A replica in a directory that the broker lacks, such as an
 * `OfflineDirectory`, leaves the ISR. A damaged one also stops being an eligible leader.
 *
 * @returns each partition's number, with any error: UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER.
 * Refuses with STALE_BROKER_EPOCH.
 */
export const assignReplicasToDirectories = ({ partitionsInTurn }: Settings) =>
  command(
    cluster,
    {
      brokerId: z.int(),
      brokerEpoch: z.int(),
      directories: z
        .array(
          z.object({
            id: z.string(),
            topics: z.array(
              z.object({
                topicId: z.string(),
                partitions: z.array(z.object({ partitionIndex: z.int() })),
              }),
            ),
          }),
        )
        .max(1_000)
        .refine((directories) => areFew(directories.flatMap(({ topics }) => topics)), areMany),
    },
    (tx, { brokerId, brokerEpoch, directories }, at) => {
      if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
        return refuse('STALE_BROKER_EPOCH', {
          message: `broker ${brokerId} is not registered with this epoch; it must register again`,
        })
      const rulesOf = rulesByTopic(tx)
      const topics = directories.flatMap(({ id, topics }) => topics.map((topic) => ({ id, ...topic })))
      const assigned = eachPartition(
        tx,
        at,
        partitionsInTurn,
        topics,
        ({ id, topicId }, partition: Named) => ({
          ...partition,
          ...assignReplica(tx, rulesOf, { brokerId, directory: id, topicId, ...partition }),
        }),
      )
      if (assigned instanceof Again) return assigned
      let told = 0
      return {
        directories: directories.map(({ id, topics }) => ({
          id,
          topics: assigned
            .slice(told, (told += topics.length))
            .map(({ topic: { topicId }, partitions }) => ({ topicId, partitions })),
        })),
      }
    },
  )

interface Named {
  readonly partitionIndex: number
}

/** Does the work of `assignReplicasToDirectories` for one replica. */
export function assignReplica(
  tx: Cluster,
  rulesOf: RulesByTopic,
  {
    brokerId,
    directory,
    topicId,
    partitionIndex,
  }: Named & { readonly brokerId: number; readonly directory: string; readonly topicId: string },
): Failure | undefined {
  if (tx.topics.get(topicId) === undefined)
    return failure('UNKNOWN_TOPIC_ID', `topic id ${topicId} does not exist`)
  const before = tx.partitions.get([topicId, partitionIndex])
  if (before === undefined)
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `there is no partition ${partitionIndex}`)
  const { replicas } = before
  if (!replicas.includes(brokerId))
    return failure('NOT_LEADER_OR_FOLLOWER', `broker ${brokerId} has no replica of the partition`)
  const rules = rulesOf(topicId)
  const isDamaged = directory === OfflineDirectory.damaged
  // A replica in doubt would be elected as complete.
  if (!isDamaged && doubtedReplicas(before).includes(brokerId)) return undefined
  // Only `reportLogEnds` ends a hold.
  const own =
    !isDamaged && before.directories.includes(OfflineDirectory.held) ? OfflineDirectory.held : directory
  const directories = replicas.map((id, i) =>
    id === brokerId ? own : (before.directories[i] ?? rules.directoryOf(id)),
  )
  changePartition(tx, before, { directories }, rules)
  const now = tx.partitions.get([topicId, partitionIndex])!
  // A replica that returns may be the one that the partition waits for. Its broker's image may still show a leader.
  if (now.leader === -1 && hasDirectory(tx, brokerId, own)) {
    if (hasOwnData(tx, brokerId)) changePartition(tx, now, { election: rules.election }, rules)
    else if (isOfflineDirectory(replicaDirectory(before, brokerId) ?? '')) changePartition(tx, now, {}, rules)
  }
  if (hasDirectory(tx, brokerId, own) || !(isDamaged || now.isr.includes(brokerId))) return undefined
  const target = { isr: now.isr.filter((id) => id !== brokerId), election: rules.election }
  changePartition(tx, now, isDamaged ? { ...target, damagedReplica: brokerId } : target, rules)
  // A new leader epoch makes the leader forget how far the damaged log reached. It would otherwise add the replica back at once.
  if (
    isDamaged &&
    now.leader !== -1 &&
    tx.partitions.get([topicId, partitionIndex])!.leaderEpoch === now.leaderEpoch
  )
    writeChange(tx, { topicId, partitionId: partitionIndex, leader: now.leader })
  return undefined
}
