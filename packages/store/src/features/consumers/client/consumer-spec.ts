import { errorCode } from '@quorate/base'
import { isPlainObject } from '@quorate/base/internal'
import { z } from 'zod'
import type { Survey } from '../consumer-reads.ts'
import { erasuresFilter } from '../../../protocol/history/erasure.ts'
import { invalidQuery, parseQuery, type Query } from '../../../protocol/history/query.ts'
import type { EventQuery, StoredEvent } from '../../../schema/definition/events.ts'
import { nameFault } from '../../../schema/tags.ts'
import type { Engine } from '../../../state-machine/engine.ts'
import type { EventReader } from '../../../client/events/event-reader.ts'
import type { Caller } from '../../../client/calls/caller.ts'
import type { ConsumerQuery, Delivery } from './consumer.ts'
import type { RetryPorts } from '../../../problems/retry.ts'
import type { Tracer } from '../../../client/calls/tracer.ts'

/** What the consumers of a node or a client share. */
export interface ConsumerPorts extends RetryPorts {
  readonly engine: Engine<any>
  readonly reader: EventReader
  readonly caller: Pick<Caller, 'call'>
  readonly survey: Survey
  readonly isFromNode: boolean
  /** Absent in a client. */
  readonly nodeId?: number
  readonly meter?:
    | {
        add(name: 'store_consumer_failures', by: number): void
        set(name: 'store_consumer_lag_ms', value: number): void
      }
    | undefined
  readonly tracer: Tracer
}

const milliseconds = z.number().positive().max(86_400_000)
const ofEvent = z.custom<(event: StoredEvent) => unknown>(
  (given) => typeof given === 'function',
  'expected a function',
)
const optionsSchema = z.strictObject({
  retries: z.int().nonnegative().or(z.literal(Infinity)).default(10),
  backoffMs: milliseconds.default(100),
  onFailure: z.enum(['stop', 'park', 'pause']).default('stop'),
  leaseMs: milliseconds.min(100).default(10_000),
  stallMs: milliseconds.or(z.literal(Infinity)).default(60_000),
  drainMs: milliseconds.or(z.literal(0)).default(0),
  unknown: z.enum(['fail', 'skip']).default('fail'),
  erasures: z.boolean().default(false),
  batch: z.int().positive().optional(),
  key: ofEvent.optional(),
  dueAt: ofEvent.optional(),
  concurrency: z.int().positive().max(1_024).optional(),
  maxPending: z.int().positive().max(10_000_000).optional(),
  signal: z
    .custom<AbortSignal>((given) => typeof (given as AbortSignal | null)?.aborted === 'boolean')
    .optional(),
})

/** Pairs of options that exclude each other. */
const exclusive = [
  ['key', 'batch'],
  ['key', 'dueAt'],
  ['key', 'erasures'],
  ['dueAt', 'erasures'],
  ['batch', 'concurrency'],
] as const

/** The validated arguments of `consume`. */
export interface ConsumerSpec extends z.output<typeof optionsSchema> {
  readonly name: string
  readonly query: Query
  /** `query`, with the notices of erasures if it wants those. */
  readonly requested: Query
  readonly after: number | 'now'
  /** It has `key` or `dueAt`, so its events are handled out of order. */
  readonly isScheduled: boolean
  readonly concurrency: number
  readonly maxPending: number
  readonly handler: (events: StoredEvent | StoredEvent[], delivery: Delivery<any>) => unknown
}

/** @throws STORE_QUERY_INVALID; TypeError */
export function specOf(
  { engine }: ConsumerPorts,
  name: string,
  given: ConsumerQuery,
  handler: ConsumerSpec['handler'],
  options: unknown = {},
): ConsumerSpec {
  assertName(name, 'consume')
  if (typeof handler !== 'function') throw new TypeError('consume: the handler must be a function')
  const parsed = optionsSchema.safeParse(options)
  if (!parsed.success) throw new TypeError(`consume: ${z.prettifyError(parsed.error)}`)
  const { data } = parsed
  const clash = exclusive.find(([one, other]) => data[one] && data[other])
  if (clash !== undefined) throw new TypeError(`consume: ${clash.join(' and ')} cannot be combined`)
  const isScheduled = (data.key ?? data.dueAt) !== undefined
  if (!isScheduled && (data.concurrency ?? data.maxPending) !== undefined)
    throw new TypeError('consume: concurrency and maxPending need key or dueAt')
  const isNow = isPlainObject(given) && given.after === 'now'
  const { query: filters, after } = parseQuery(
    (isNow ? { ...given, after: 0 } : given) as EventQuery,
    engine.events,
    'consume',
  )
  // To skip unknown types, a filter without types gets all the known ones. It still finds unknown versions of
  // those, which are never skipped.
  const known = data.unknown === 'skip' ? [...engine.events.taggers.keys()] : []
  const query = filters.map(({ tags, typeIds }) => ({ tags, typeIds: typeIds.length > 0 ? typeIds : known }))
  const requested = data.erasures ? [...query, erasuresFilter] : query
  const { concurrency = data.key ? 16 : 1, maxPending = data.key ? 100_000 : 2_000_000 } = data
  return {
    ...data,
    query,
    requested,
    after: isNow ? 'now' : after,
    name,
    handler,
    isScheduled,
    concurrency,
    maxPending,
  }
}

/** @throws STORE_QUERY_INVALID */
export function assertName(name: string, call: string): void {
  const fault = nameFault(name)
  if (fault !== undefined) throw invalidQuery(`${call}: the name: ${fault}`)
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
  'STORE_TABLE_UNWRITABLE',
  'STORE_UNREACHABLE',
  'STORE_UPGRADE_PENDING',
])

/**
 * Whether `error`, from one of a consumer's own calls, is temporary. The consumer then starts again from its
 * stored position.
 */
export function isOutage(error: unknown): boolean {
  return outages.has(errorCode(error))
}
