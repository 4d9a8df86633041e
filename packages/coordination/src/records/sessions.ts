import { memory, table, value } from '@quorate/store'
import { z } from 'zod'

/** The live instances. An instance's places belong to its session, and end with it. */
export const sessions = table(
  1,
  {
    /** Its offset in the log, which is unique. */
    id: z.int(),
    instance: z.string(),
    /** The number of sessions that the instance has had, including this one. */
    opening: z.int(),
    timeoutMs: z.int(),
    /** The instance's own description. */
    info: z.unknown(),
    /** The last recorded time without a renewal; 0 if it was renewed since. */
    silentMs: z.number().default(0),
  },
  { key: 'id', index: ['instance'] },
)

/**
 * The number of leaders so far. An instance that sees it increase renews immediately, so a new leader soon knows which sessions
 * are alive.
 */
export const leaders = value(8, z.int(), 0)

/**
 * When the leader last heard from each session, in milliseconds of its leadership. Renewals are not logged: ten thousand
 * sessions would write thirty gigabytes a day. A new leader takes the earlier missed time from the rows.
 */
export const heard = memory({ leaders }, (tx) => ({
  earlierLeaders: tx.leaders.get(),
  atMs: new Map<number, number>(),
}))
