import { command } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../state/cluster.ts'

/** Partitions in one page. */
const partitionsInPage = 2_000

/** Returns a page of the partitions with a reassignment in progress, after the given one. */
export const listReassignments = command(
  cluster,
  { afterTopicId: z.string().default(''), afterPartitionId: z.int().default(-1) },
  (tx, { afterTopicId, afterPartitionId }) => {
    const { rows } = tx.partitions
    if (rows.reassigning === 0) return { partitions: [], next: null }
    const { partitions, next } = rows.those(
      'isReassigning',
      [afterTopicId, afterPartitionId],
      partitionsInPage,
    )
    return {
      partitions: partitions.map(
        ({ topicId, partitionId, replicas, isr, addingReplicas, removingReplicas }) => {
          const { name: topic } = tx.topics.get(topicId)!
          return { topic, partitionId, replicas, isr, addingReplicas, removingReplicas }
        },
      ),
      next: next === undefined ? null : { afterTopicId: next[0], afterPartitionId: next[1] },
    }
  },
)
