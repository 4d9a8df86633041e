import { event, table } from '@quorate/store/core'
import { z } from 'zod'
import { partitionFields } from './partition.ts'
import { PartitionRows } from './packed/partition-rows.ts'

/** A partition: `PartitionRecord`, as in KRaft. */
export const partitions = table(3, partitionFields, {
  key: ['topicId', 'partitionId'],
  rows: new PartitionRows(),
})

/**
 * A change of a partition's ISR, leader or replicas: `IsrChange`, which is KRaft's PartitionChangeRecord. Absent fields keep
 * their values.
 */
export const PartitionChange = event(5, {
  topicId: z.string(),
  partitionId: z.int(),
  isr: z.array(z.int()).optional(),
  /** If present, starts a new leader epoch, even for the same leader. */
  leader: z.int().optional(),
  replicas: z.array(z.int()).optional(),
  removingReplicas: z.array(z.int()).optional(),
  addingReplicas: z.array(z.int()).optional(),
  leaderRecoveryState: z.int().optional(),
  eligibleLeaderReplicas: z.array(z.int()).optional(),
  lastKnownElr: z.array(z.int()).optional(),
  directories: z.array(z.string()).optional(),
}).changes({ partitions }, (tx, change) =>
  tx.partitions.update((rows, owner, derived) => rows.change(change, owner, derived)),
)
