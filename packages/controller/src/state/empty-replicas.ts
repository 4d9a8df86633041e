import { type Row, table } from '@quorate/store/core'
import { z } from 'zod'

/**
 * The replicas that have not been in the ISR since their disk was replaced, or, on a broker with `isCaughtUp`, since they were added or
 * lost their data. KRaft has no such record.
 */
export const emptyReplicas = table(
  104,
  {
    topicId: z.string(),
    partitionId: z.int(),
    /** The row holds only at this epoch. Release 0.10 may have changed the partition without it. */
    partitionEpoch: z.int(),
    /** `directory` is the missing log directory, or Kafka storage, that has the replica's data, if there is one. */
    replicas: z.array(z.object({ brokerId: z.int(), directory: z.string().optional() })),
  },
  { key: ['topicId', 'partitionId'] },
)

export type EmptyReplica = Row<typeof emptyReplicas.fields>['replicas'][number]
