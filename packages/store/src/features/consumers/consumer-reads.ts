import { z } from 'zod'
import { decodeResult, encodeResult } from '../../state-machine/commands/result.ts'

/** A read, which any node serves. No definition can have a command of this name. */
export const consumerReadCommand = '.consumer-read'

/** A consumer, as plain data. */
export interface ConsumerInfo {
  readonly name: string
  /** `held` also while a dead holder has not been replaced. */
  readonly state: 'held' | 'free' | 'paused'
  /** The node that holds it, as in that node's `status()`. Absent if the holder is a client. */
  readonly nodeId?: number
  /** Every matching event up to this offset is handled or parked, apart from a catch-up after a change of the query. */
  readonly position: number
  /** The age in milliseconds of the oldest unhandled event that is due; 0 if there is none. Absent if the query is unknown, or cannot be read. */
  readonly lagMs?: number
  /** The number of events that wait for their key, their deadline or a wider query. */
  readonly pending: number
  /** The offsets of the parked events, in order. */
  readonly parked: readonly number[]
  /** The filters of the latest holder, of which an event matches any. An empty list does not restrict. Absent if that holder ran release 0.5. */
  readonly query?: readonly { readonly types: readonly string[]; readonly tags: readonly string[] }[]
  /** The last failure, also if its event was handled later. */
  readonly failure?: {
    readonly offset: number
    /** In milliseconds since 1970. */
    readonly timeMs: number
    /** The `code` of the error, or else its `name`. STORE_CONSUMER_FAILED if what was thrown is no error. */
    readonly code: string
    /** Only the leader's memory has it, and only a caller that may manage the consumer gets it. */
    readonly message?: string
  }
}

/** How far a consumer has come. */
export interface ConsumerProgress {
  /** No event up to this offset is left to handle. */
  readonly reached: number
  /** The first matching event that is not handled, parked or pending. */
  readonly unread?: number
}

/** The erasures in a range of offsets. */
export interface ErasuresPage {
  readonly erasures: readonly {
    readonly offset: number
    readonly typeIds: readonly string[]
    readonly removed: readonly number[]
    readonly masked: readonly number[]
    /** The consumer's recorded query has missed no removed event after this offset. Absent if that is unknown. */
    readonly lastMissed?: number | undefined
  }[]
  readonly reached: number
  readonly end: number
}

/** What a node tells about consumers without asking the leader to execute anything. */
export interface Survey {
  /** Some consumers whose names follow `after`; none at the end. */
  list(after: string): Promise<readonly ConsumerInfo[]>
  /** @throws STORE_CONSUMER_UNKNOWN */
  progress(name: string): Promise<ConsumerProgress>
  /** Of 1 to {@link maxHolders} names, as this node knows them, which may be out of date. */
  holders(names: readonly string[]): Promise<readonly number[]>
  /** The node on which `holder` holds the name. Absent in a client. */
  nodeOf?(name: string, holder: number): number | undefined
  /** From the offset `after` to the node's offset, which is at least `atLeast`. They hold only offsets, so the right to the name suffices. */
  erasures(name: string, after: number, atLeast: number): Promise<ErasuresPage>
}

/** The most names in one request, which keeps it within a small frame. */
export const maxHolders = 32

const name = z.string()
const offset = z.int().nonnegative()
const schema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('list'), name: z.undefined().optional(), after: z.string() }),
  z.object({ kind: z.literal('progress'), name }),
  z.object({
    kind: z.literal('holder'),
    name,
    others: z
      .array(name)
      .max(maxHolders - 1)
      .optional(),
  }),
  z.object({ kind: z.literal('erasures'), name, after: offset, atLeast: offset }),
])

/** A request of a {@link Survey}. */
export type ConsumerRead = z.output<typeof schema>

/** @throws Error for a malformed one */
export function decodeConsumerRead(input: Uint8Array): ConsumerRead {
  return schema.parse(decodeResult(input))
}

/** The survey of the node to which `read` sends. */
export function remoteSurvey(
  read: (command: string, input: Uint8Array, take: (answer: Uint8Array) => any) => Promise<any>,
): Survey {
  const ask = (request: ConsumerRead): Promise<any> =>
    read(consumerReadCommand, encodeResult(request), decodeResult)
  return {
    list: (after) => ask({ kind: 'list', after }),
    progress: (of) => ask({ kind: 'progress', name: of }),
    async holders([first, ...others]) {
      const found = await ask({ kind: 'holder', name: first!, ...(others.length > 0 && { others }) })
      return typeof found === 'number' ? [found] : found
    },
    erasures: (of, after, atLeast) => ask({ kind: 'erasures', name: of, after, atLeast }),
  }
}
