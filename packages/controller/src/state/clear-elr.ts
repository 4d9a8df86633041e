import { event } from '@quorate/store/core'
import { z } from 'zod'
import { topics } from './topics.ts'
import { partitions } from './partitions.ts'

/**
 * KRaft's ClearElrRecord: clears the eligible leader replicas after `min.insync.replicas` has changed. An empty name means all
 * topics.
 */
export const ClearElr = event(28, { topicName: z.string() }).changes(
  { topics, partitions },
  (tx, { topicName }) => {
    const { rows } = tx.partitions
    const wanted =
      topicName === ''
        ? rows.remembering()
        : Array.from(tx.topics.where({ name: topicName }), ({ topicId }) => topicId)
    for (const topicId of wanted) {
      for (const { partitionId, partitionEpoch, eligibleLeaderReplicas, lastKnownElr } of rows.of(topicId)) {
        if (eligibleLeaderReplicas.length + lastKnownElr.length === 0) continue
        tx.partitions.patch([topicId, partitionId], {
          eligibleLeaderReplicas: [],
          lastKnownElr: [],
          partitionEpoch: partitionEpoch + 1,
        })
      }
    }
  },
)
