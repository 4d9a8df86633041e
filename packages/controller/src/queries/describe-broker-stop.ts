import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { configByTopic } from '../operations/configs/effective.ts'
import { rulesByTopic, type TopicRules } from '../operations/partitions/rules.ts'
import { cluster } from '../state/cluster.ts'
import { completeReplicas } from '../state/comparison.ts'
import { isBelowMinimum } from '../state/minimum-isr.ts'
import { replicaDirectory } from '../state/offline-directory.ts'
import type { Partition } from '../state/partition.ts'

/** Replicas in one page. */
const replicasInPage = 1_000

/**
 * Returns a page of the partitions that would lose their leader (`offline`) or have too few replicas in sync (`underMinIsr`) if a
 * broker stopped now. `replicas` counts all of the broker's replicas in the page.
 *
 * Refuses with BROKER_ID_NOT_REGISTERED.
 */
export const describeBrokerStop = command(
  cluster,
  { brokerId: z.int(), afterTopicId: z.string().default(''), afterPartitionId: z.int().default(-1) },
  (tx, { brokerId, afterTopicId, afterPartitionId }) => {
    if (!tx.brokers.has(brokerId))
      return refuse('BROKER_ID_NOT_REGISTERED', { message: `broker ${brokerId} is not registered` })
    const { partitions, next } = tx.partitions.rows.on(
      brokerId,
      [afterTopicId, afterPartitionId],
      replicasInPage,
    )
    const rulesOf = rulesByTopic(tx)
    const minimumOf = configByTopic(tx, 'min.insync.replicas')
    return {
      replicas: partitions.length,
      partitions: partitions.flatMap((partition) => {
        const { topicId, partitionId, isr } = partition
        const topic = tx.topics.get(topicId)!.name
        const effect = effectOfStop(partition, brokerId, rulesOf(topicId), Number(minimumOf(topic)))
        return effect === undefined ? [] : [{ topic, partitionId, isr, effect }]
      }),
      next: next === undefined ? null : { brokerId, afterTopicId: next[0], afterPartitionId: next[1] },
    }
  },
)

function effectOfStop(
  partition: Partition,
  brokerId: number,
  { canLead }: TopicRules,
  minimum: number,
): 'offline' | 'underMinIsr' | undefined {
  // A fenced broker stays in an ISR until the leader removes it.
  const serves = (id: number): boolean =>
    id === partition.leader || canLead(id, replicaDirectory(partition, id))
  if (!partition.isr.includes(brokerId) || !serves(brokerId)) return undefined
  const remains = (id: number): boolean => id !== brokerId && serves(id)
  if (!completeReplicas(partition).some(remains)) return 'offline'
  return isBelowMinimum({ ...partition, isr: partition.isr.filter(remains) }, minimum)
    ? 'underMinIsr'
    : undefined
}
