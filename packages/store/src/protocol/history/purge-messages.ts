import { z } from 'zod'

/** The command about purges. No definition can have a command of this name. */
export const purgeCommand = '.purge'

/** Characters of the reason why a member is blocked. */
export const maxReasonLength = 500

const count = z.int().nonnegative()

const requestSchema = z.discriminatedUnion('do', [
  /** Has the purge with this number begin, and asks for its progress. Without a number, it is the next one. */
  z.object({ do: z.literal('purge'), number: count.optional() }),
  /** A member has deleted the log up to the mark at `position`. */
  z.object({ do: z.literal('report'), position: count, directoryId: z.string().max(64) }),
  /** A member cannot do that, because it has no snapshot at that mark. */
  z.object({ do: z.literal('repeat'), position: count }),
  /** A member keeps failing to do that. */
  z.object({
    do: z.literal('blocked'),
    position: count,
    directoryId: z.string().max(64),
    reason: z.string().max(maxReasonLength),
  }),
])

const progressSchema = z.object({
  number: count,
  isDone: z.boolean(),
  /** Once all others are done, the members that the leader does not hear from. With an obstacle, those that have it. */
  away: z.array(count),
  /** Why the history cannot be rewritten, or a member cannot purge its files. */
  obstacle: z.string().optional(),
})

/** The input of {@link purgeCommand}. */
export type PurgeRequest = z.output<typeof requestSchema>

/** The result of a request to `purge`. */
export type PurgeProgress = z.output<typeof progressSchema>

export function encodePurgeMessage(message: PurgeRequest | PurgeProgress): Uint8Array {
  return Buffer.from(JSON.stringify(message))
}

/** @throws Error */
export function decodePurgeRequest(bytes: Uint8Array): PurgeRequest {
  return requestSchema.parse(JSON.parse(Buffer.from(bytes).toString()))
}

/** @throws Error */
export function decodePurgeProgress(bytes: Uint8Array): PurgeProgress {
  return progressSchema.parse(JSON.parse(Buffer.from(bytes).toString()))
}
