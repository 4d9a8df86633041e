import { backoffMs, type Clock, errorCode, type Logger, type Random, sleep } from '@quorate/base'
import { type ArchivedEvent, encodeEntries } from '../../protocol/history/archive.ts'
import { decodeMetadata } from '../../protocol/history/call-options.ts'
import type { Page, PageRequest, PageSource } from '../../protocol/history/pages.ts'
import { invalidQuery, offsetOf, parseQuery, type Query } from '../../protocol/history/query.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { EventsOptions, SubscribeOptions } from './event-streams.ts'

/** Dependencies of an {@link EventReader}. */
export interface EventReaderOptions {
  readonly catalog: EventCatalog
  readonly source: PageSource
  /** Whether the store or the client was closed, which ends a subscription without an error. */
  readonly isClosed: () => boolean
  /** Milliseconds for which one request of a subscription waits for an event. */
  readonly waitMs: number
  /** Pages may come from different nodes, so each one is confirmed with the leader. */
  readonly isRemote: boolean
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

const everything: Query = [{ tags: [], typeIds: [] }]
/** A subscription outlasts these. */
const passing: ReadonlySet<string | undefined> = new Set(['STORE_NO_LEADER', 'STORE_UNREACHABLE'])
const loginFailures: ReadonlySet<string | undefined> = new Set(['RPC_LOGIN_FAILED', 'RPC_NOT_AUTHENTICATED'])
const retry = { minMs: 20, maxMs: 1_000 }

/** Turns pages into streams of events. A reader holds one page at a time, and has no other state than its offset. */
export class EventReader {
  readonly #options: EventReaderOptions

  constructor(options: EventReaderOptions) {
    this.#options = options
  }

  /** See `EventStreams.events`. */
  events(options: EventsOptions = {}): AsyncIterable<StoredEvent> {
    return failingLater(() => {
      const others = ['until', 'backwards', 'limit', 'signal']
      const { query, after } = parseQuery(options, this.#options.catalog, 'events', others)
      const { backwards = false, signal } = options
      if (typeof backwards !== 'boolean') throw invalidQuery('events.backwards: expected a boolean')
      const [until, limit] = (['until', 'limit'] as const).map((name) =>
        (options[name] ?? Infinity) === Infinity ? Infinity : offsetOf(options[name], `events.${name}`),
      ) as [number, number]
      return this.#read({ query, after, until, limit, backwards, waitMs: 0 }, signal)
    })
  }

  /** See `EventStreams.subscribe`. */
  subscribe(options: SubscribeOptions = {}): AsyncIterable<StoredEvent> {
    return failingLater(() => {
      const { query, after } = parseQuery(options, this.#options.catalog, 'subscribe', ['signal'])
      return this.#subscribe(query, after, options.signal)
    })
  }

  /** The pages of a subscription, which may be empty. It ends on `signal`, or when the store is closed. See {@link PageRequest}. */
  async *follow(
    query: Query,
    from: number,
    signal: AbortSignal | undefined,
    reportsProgress: boolean = false,
  ): AsyncGenerator<Page, void, undefined> {
    const { source, isClosed, waitMs, isRemote, clock, random, logger } = this.#options
    const isOver = (): boolean => signal?.aborted === true || isClosed()
    // An idle remote node may be cut off from the leader. A confirmation finds that out.
    for (let [after, failures, isIdle] = [from, 0, false]; !isOver();) {
      let page: Page
      try {
        const isLinearizable = isRemote && isIdle
        page = await source(
          { query, after, until: Infinity, limit: Infinity, waitMs, isLinearizable, reportsProgress },
          signal,
        )
      } catch (err) {
        if (isOver()) return
        if (!passing.has(errorCode(err)) || loginFailures.has(errorCode((err as Error).cause))) throw err
        if (failures === 0) logger.warn({ err }, 'a subscription cannot reach the store; retrying')
        await sleep(clock, backoffMs(failures++, random, retry), signal).catch(() => undefined)
        continue
      }
      ;[after, failures, isIdle] = [page.reached, 0, page.entries.length === 0]
      yield page
    }
  }

  /** The events of a page, without those whose type only a newer definition has. */
  *decode({ entries }: Page): Generator<StoredEvent, void, undefined> {
    for (const { offset, timeMs, record, metadata } of entries as readonly ArchivedEvent[]) {
      const event = this.#options.catalog.decode(record)
      if (event === undefined) continue
      yield {
        offset,
        timeMs,
        type: event.type,
        data: event.data,
        tags: event.tags,
        metadata: decodeMetadata(metadata),
      }
    }
  }

  /** Every event in a range of offsets, encoded for a backup or a move. */
  async *archive(
    after: number,
    until: number,
    signal?: AbortSignal,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const request = { query: everything, after, until, limit: Infinity, waitMs: 0 }
    for await (const { entries } of this.#pages(request, signal))
      if (entries.length > 0) yield encodeEntries(entries)
  }

  /** The receipts up to offset `until` that have not expired, encoded in the same way. */
  async *receipts(until: number, signal?: AbortSignal): AsyncGenerator<Uint8Array, void, undefined> {
    const request = {
      query: everything,
      after: 0,
      until: Infinity,
      limit: Infinity,
      waitMs: 0,
      isOfReceipts: true,
    }
    for await (const page of this.#pages(request, signal)) {
      // A later receipt would report a write that the copy does not have.
      const entries = page.entries.filter(({ offset }) => offset <= until)
      if (entries.length > 0) yield encodeEntries(entries)
    }
  }

  async *#read(
    request: PageRequest,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<StoredEvent, void, undefined> {
    let left = request.limit
    if (left === 0) return
    for await (const page of this.#pages(request, signal)) {
      for (const event of this.decode(page)) {
        signal?.throwIfAborted()
        yield event
        if (--left === 0) return
      }
    }
  }

  async *#pages(first: PageRequest, signal: AbortSignal | undefined): AsyncGenerator<Page, void, undefined> {
    const { source, isRemote } = this.#options
    let { after, until } = first
    do {
      const page = await source({ ...first, after, until, isLinearizable: isRemote }, signal)
      if (first.backwards === true) until = page.reached
      else [after, until] = [page.reached, Math.min(until, page.end)]
      yield page
    } while (after < until)
  }

  async *#subscribe(
    query: Query,
    after: number,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<StoredEvent, void, undefined> {
    for await (const page of this.follow(query, after, signal)) {
      for (const event of this.decode(page)) {
        if (signal?.aborted) return
        yield event
      }
    }
  }
}

/** The options are copied at the call. An invalid one fails the iteration, as every other error does. */
function failingLater<Item>(make: () => AsyncIterable<Item>): AsyncIterable<Item> {
  try {
    return make()
  } catch (error) {
    return { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }) }
  }
}
