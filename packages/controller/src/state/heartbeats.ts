import { memory, table } from '@quorate/store/core'
import { z } from 'zod'
import { brokers } from './brokers.ts'

/**
 * The time since an overdue broker's last heartbeat, recorded so that the next active controller continues the count. A broker
 * that is not overdue has no row. KRaft has no such record.
 */
export const silences = table(
  103,
  {
    brokerId: z.int(),
    /** Counted while there was a leader. At most a session and an eighth, or about the delay of the balancer. */
    silentMs: z.int(),
  },
  { key: 'brokerId' },
)

/** The last heartbeat of a broker, as the leader knows it. */
export interface Heard {
  /** Its time, in milliseconds of this leadership; negative if it is derived from the missed time in the log. */
  readonly atMs: number
  /** Whether this leader received it. */
  readonly isOwn: boolean
  /** The broker's metadata offset; -1 if its registration has changed since. */
  readonly readOffset: number
  /**
   * The offset that other brokers must reach before it may shut down; undefined unless it is shutting down, and Infinity until
   * that offset is known.
   */
  readonly shutdownOffset: number | undefined
  /** It has asked to be fenced or to shut down, while no other broker was overdue. */
  readonly isHandingOver?: boolean
  /** When the heartbeat arrived that is moving its leaderships. */
  readonly movingSinceMs?: number | undefined
  /** Identifies the prompt of `reportUnreachable` that it has not answered. @internal */
  readonly prompt?: number | undefined
}

/** Heartbeats by broker id. They are not logged: a thousand brokers would write five hundred records a second. */
export const heartbeats = memory(
  { brokers, silences },
  (tx) =>
    new Map<number, Heard>(
      Array.from(tx.brokers, ({ brokerId }) => {
        const atMs = -(tx.silences.get(brokerId)?.silentMs ?? 0)
        return [brokerId, { atMs, isOwn: false, readOffset: -1, shutdownOffset: undefined }]
      }),
    ),
)
