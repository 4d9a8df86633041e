import { errorCode } from '@quorate/base'
import { z } from 'zod'
import { erasuresFilter } from '../../protocol/history/erasure.ts'
import { invalidQuery, parseQuery, type Query } from '../../protocol/history/query.ts'
import type { EventQuery, StoredEvent } from '../../schema/definition/events.ts'
import { nameFault } from '../../schema/tags.ts'
import type { Engine } from '../../state-machine/engine.ts'
import type { EventReader } from '../events/event-reader.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import type { Caller } from '../rpc/caller.ts'
import type { Delivery } from './consumer.ts'
import type { RetryPorts } from '../../problems/retry.ts'

/** What the consumers of a node or a client share. */
export interface ConsumerPorts extends RetryPorts {
  readonly engine: Engine<any>
  readonly reader: EventReader
  readonly caller: Pick<Caller, 'call'>
  readonly isFromNode: boolean
  readonly meter?: StoreMeter | undefined
}

const milliseconds = z.number().positive().max(86_400_000)
const optionsSchema = z.strictObject({
  retries: z.int().nonnegative().or(z.literal(Infinity)).default(10),
  backoffMs: milliseconds.default(100),
  onFailure: z.enum(['stop', 'park']).default('stop'),
  leaseMs: milliseconds.min(100).default(10_000),
  stallMs: milliseconds.or(z.literal(Infinity)).default(60_000),
  unknown: z.enum(['fail', 'skip']).default('fail'),
  erasures: z.boolean().default(false),
  signal: z
    .custom<AbortSignal>((given) => typeof (given as AbortSignal | null)?.aborted === 'boolean')
    .optional(),
})

/** The validated arguments of `consume`. */
export interface ConsumerSpec extends z.output<typeof optionsSchema> {
  readonly name: string
  readonly query: Query
  /** `query`, with the notices of erasures if it wants those. */
  readonly requested: Query
  readonly after: number
  readonly handler: (event: StoredEvent, delivery: Delivery<any>) => unknown
}

/** @throws STORE_QUERY_INVALID; TypeError */
export function specOf(
  { engine }: ConsumerPorts,
  name: string,
  given: EventQuery,
  handler: ConsumerSpec['handler'],
  options: unknown = {},
): ConsumerSpec {
  const fault = nameFault(name)
  if (fault !== undefined) throw invalidQuery(`consume: the name: ${fault}`)
  if (typeof handler !== 'function') throw new TypeError('consume: the handler must be a function')
  const parsed = optionsSchema.safeParse(options)
  if (!parsed.success) throw new TypeError(`consume: ${z.prettifyError(parsed.error)}`)
  const { query: filters, after } = parseQuery(given, engine.events, 'consume')
  // A query by type also finds the unknown versions of that type, which are never skipped.
  const known = parsed.data.unknown === 'skip' ? [...engine.events.taggers.keys()] : []
  const query = filters.map(({ tags, typeIds }) => ({ tags, typeIds: typeIds.length > 0 ? typeIds : known }))
  const requested = parsed.data.erasures ? [...query, erasuresFilter] : query
  return { ...parsed.data, query, requested, after, name, handler }
}

const outages: ReadonlySet<string | undefined> = new Set([
  'STORE_CONSUMER_FENCED',
  'STORE_DISK_FULL',
  'STORE_INDEX_FAILED',
  'STORE_INDEX_PENDING',
  'STORE_LOG_UNAVAILABLE',
  'STORE_MEMORY_FULL',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_OVERLOADED',
  'STORE_RESULT_PURGED',
  'STORE_UNREACHABLE',
  'STORE_UPGRADE_PENDING',
])

/** Whether a consumer outlasts `error`, by starting again from its stored position. */
export function isOutage(error: unknown): boolean {
  return outages.has(errorCode(error))
}
