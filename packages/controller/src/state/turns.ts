import { table } from '@quorate/store/core'
import { z } from 'zod'

/**
 * The partial results of a request that spans several transactions, from which a new active controller resumes. KRaft has no
 * such record, because Kafka executes a request as one batch.
 */
export const turns = table(
  102,
  {
    /** Identifies the request. */
    callId: z.string(),
    /** The number of the step, from 0. */
    turn: z.int(),
    /** The time of the step, in milliseconds since 1970. */
    takenAt: z.number(),
    /** The step's result, which later steps read. */
    outcome: z.unknown(),
  },
  { key: ['callId', 'turn'] },
)
