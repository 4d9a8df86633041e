import { event, table } from '@quorate/store'
import { z } from 'zod'
import { partitionFields } from './partition.ts'
import { PartitionRows } from './partition-rows.ts'

/** KRaft's PartitionRecord. */
export const partitions = table(3, partitionFields, {
  key: ['topicId', 'partitionId'],
  rows: new PartitionRows(),
})

/** What a partition's leader and epochs follow from: KRaft's PartitionChangeRecord. What is absent stays as it is. */
export const PartitionChange = event(5, {
  topicId: z.string(),
  partitionId: z.int(),
  isr: z.array(z.int()).optional(),
  /** A leader that is written, even the same again, begins a new epoch. */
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
