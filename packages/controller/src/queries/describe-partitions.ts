import { command, Refusal } from '@quorate/store/core'
import { z } from 'zod'
import { type Waiting, waitingOf } from '../operations/partitions/waiting.ts'
import { cluster } from '../state/cluster.ts'
import type { Partition } from '../state/partition.ts'
import { inNameOrder, wantedNames } from './in-name-order.ts'

/** A partition, with the name of its topic. */
export interface DescribedPartition extends Partition {
  readonly topic: string
  /** Present if it has no leader: the brokers that it waits for, and the remedy. */
  readonly waiting?: Waiting
}

/**
 * Returns a page of partitions, ordered by topic name. `next` is the input for the next page, or null after the last.
 *
 * Refuses with UNKNOWN_TOPIC_OR_PARTITION.
 */
export const describePartitions = command(
  cluster,
  {
    /** Restricts the result to these topics. */
    topics: wantedNames,
    /** The last partition of the previous page. */
    after: z.object({ topic: z.string(), partitionId: z.int() }).nullable().default(null),
    most: z.int().min(1).max(10_000).default(2_000),
  },
  (tx, { topics: names, after: before, most }) => {
    const topics = inNameOrder(tx, names, before?.topic)
    if (topics instanceof Refusal) return topics
    const partitions: DescribedPartition[] = []
    for (const { topicId, name: topic } of topics) {
      const count = tx.partitions.rows.count(topicId)
      for (let id = topic === before?.topic ? before.partitionId + 1 : 0; id < count; id += 1) {
        if (partitions.length === most) {
          const last = partitions.at(-1)!
          const after = { topic: last.topic, partitionId: last.partitionId }
          return { partitions, next: { topics: names && [...names], after, most } }
        }
        const partition = tx.partitions.get([topicId, id])!
        partitions.push({
          topic,
          ...partition,
          ...(partition.leader === -1 && { waiting: waitingOf(tx, partition) }),
        })
      }
    }
    return { partitions, next: null }
  },
)
