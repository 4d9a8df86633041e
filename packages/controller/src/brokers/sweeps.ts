import { memory, type Row, table } from '@quorate/store'
import { z } from 'zod'

/**
 * Brokers that have changed, and whose partitions still have to follow: they are so many that it takes several turns. KRaft
 * has no such record, as Kafka changes all at once.
 */
export const sweeps = table(
  101,
  {
    brokerId: z.int(),
    /** The broker is let in, is fenced or about to go, is gone for good, or came back without what it had. */
    cause: z.enum(['back', 'away', 'gone', 'lost']),
    /** The last partition that has followed. */
    topicId: z.string(),
    partitionId: z.int(),
    /** The broker is there, but for these log directories. */
    failed: z.array(z.string()).default([]),
  },
  { key: 'brokerId' },
)
/** How far the partitions of a broker have followed it. */
export type Sweep = Row<typeof sweeps.fields>

/** What the leader remembers of sweeps. Those that earlier leaders began count as seen, so that its first look takes them over. */
export const sweeping = memory({ sweeps }, (tx) => ({
  /** Brokers whose sweeps it goes on with by itself. */
  own: new Set<number>(),
  /** All sweeps, as they were at its last look. */
  seen: Array.from(tx.sweeps),
}))
