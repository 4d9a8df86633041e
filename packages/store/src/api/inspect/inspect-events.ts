import { errorCode, sleep, systemClock } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { decodeMetadata } from '../../protocol/history/call-options.ts'
import type { PageRequest } from '../../protocol/history/pages.ts'
import { everything, parseQuery } from '../../protocol/history/query.ts'
import type { EventQuery } from '../../schema/definition/events.ts'
import { unknownTag } from '../../state-machine/events/taggers.ts'
import type { ClientOptions } from '../client/client-options.ts'
import type { VersionedEvent } from '../transfer/event-json.ts'
import type { EventSource } from './event-source.ts'
import { RecordedCatalog } from './recorded-catalog.ts'
import { runningSource } from './running-source.ts'
import { stoppedSource } from './stopped-source.ts'

/** What {@link inspectEvents} lists. */
export interface InspectOptions extends Pick<EventQuery, 'tags' | 'types' | 'after'> {
  /** Milliseconds since 1970: from, and before. */
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
  /** The highest offset. */
  readonly untilOffset?: number | undefined
  /** Reads what the node has, without asking the leader. */
  readonly allowStale?: boolean | undefined
  readonly backwards?: boolean | undefined
  readonly limit?: number | undefined
  /** Waits for new events of a running store, through elections and restarts. */
  readonly follow?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  /** The history begins after this offset, and not at 0. */
  readonly onStart: (offset: number) => void
}

/** It knows no tagger, and so gets the events by their stored tags. */
const claim = { taggers: new Map(), generation: 0, compared: 0 }
const passing: ReadonlySet<string | undefined> = new Set(['STORE_NO_LEADER', 'STORE_UNREACHABLE'])
const waitMs = 1_000

/**
 * The stored events of a running store or a stopped node, decoded by the recorded schema. No upcast runs.
 *
 * @throws the errors of `events`, and of `openStopped`
 */
export async function* inspectEvents(
  from: ClientOptions | { readonly path: string } | EventSource,
  options: InspectOptions,
): AsyncGenerator<VersionedEvent, void, undefined> {
  const { tags, types, sinceMs = 0, untilMs = Infinity, backwards = false, signal } = options
  const source: EventSource =
    'page' in from ? from : 'path' in from ? await stoppedSource(from.path, signal) : runningSource(from)
  try {
    const base = {
      after: 0,
      until: options.untilOffset ?? Infinity,
      // Events outside the times do not count.
      limit: sinceMs === 0 && untilMs === Infinity ? options.limit || Infinity : Infinity,
      waitMs: 0,
      claim,
      backwards,
      isLinearizable: options.allowStale !== true,
    }
    const recorded = async (request: PageRequest): Promise<RecordedCatalog> =>
      new RecordedCatalog(await source.schema(request))
    let catalog = await recorded({ ...base, query: [{ ...everything[0]!, tags: tags ?? [] }] })
    const first = { ...base, ...parseQuery({ tags, types, after: options.after }, catalog, 'events') }
    let left = options.limit ?? Infinity
    for await (const entries of pagesOf(source, first, options)) {
      for (const entry of entries) {
        if (entry.timeMs < sinceMs || entry.timeMs >= untilMs) continue
        if (left <= 0) return
        // A newer version may have written since the schema was read.
        const decoded = catalog.decode(entry.record) ?? (catalog = await recorded(first)).decode(entry.record)
        const { offset, timeMs, tags: stored = [] } = entry
        if (decoded === undefined)
          throw new StoreError(
            'STORE_EVENT_UNREADABLE',
            `the recorded schema does not describe the event at offset ${offset}`,
            { offset },
          )
        yield {
          offset,
          timeMs,
          ...decoded,
          tags: stored.filter((tag) => tag !== unknownTag),
          metadata: decodeMetadata(entry.metadata),
        }
        if (--left === 0) return
      }
    }
  } finally {
    await source[Symbol.asyncDispose]()
  }
}

async function* pagesOf(
  source: EventSource,
  first: PageRequest,
  { after: given, follow = false, signal, onStart }: InspectOptions,
): AsyncGenerator<readonly EventEntry[], void, undefined> {
  for (let { after, until } = first; after < until;) {
    try {
      const { entries, reached, end } = await source.page(
        { ...first, after, until, waitMs: follow ? waitMs : 0 },
        signal,
      )
      ;[after, until] =
        first.backwards === true ? [after, reached] : [reached, follow ? until : Math.min(until, end)]
      yield entries as readonly EventEntry[]
    } catch (error) {
      if (follow && passing.has(errorCode(error))) await sleep(systemClock, waitMs, signal)
      else if (errorCode(error) !== 'STORE_HISTORY_GONE' || given !== undefined) throw error
      else onStart((after = (error as StoreError).details['offset'] as number))
    }
    signal?.throwIfAborted()
  }
}
