import { memory, type Row, table } from '@quorate/store/core'
import { z } from 'zod'

/**
 * The progress of updating a broker's partitions after its state changed, which takes several transactions. KRaft has no such
 * record, because Kafka updates them in one batch.
 */
export const sweeps = table(
  101,
  {
    brokerId: z.int(),
    /**
     * The broker was unfenced (`back`), fenced or is shutting down (`away`), unregistered (`gone`), or restarted without its
     * data (`lost`).
     */
    cause: z.enum(['back', 'away', 'gone', 'lost']),
    /** With `partitionId`, the last partition that was updated. */
    topicId: z.string(),
    partitionId: z.int(),
    /** If not empty, only these log directories of the broker have failed. */
    failed: z.array(z.string()).default([]),
  },
  { key: 'brokerId' },
)
/** The progress of updating a broker's partitions. */
export type Sweep = Row<typeof sweeps.fields>

/** The leader's view of sweeps. Those of earlier leaders count as seen, so that its first check resumes them. */
export const sweeping = memory({ sweeps }, (tx) => ({
  /** Brokers whose sweeps the leader continues itself. */
  own: new Set<number>(),
  /** All sweeps at the last check. */
  seen: Array.from(tx.sweeps),
}))
