import { backoffMs, type Clock, type Logger, type Random, sleep } from '@quorate/base'
import { erasuresFilter } from '../../protocol/history/erasure.ts'
import type { Page, PageRequest, PageSource } from '../../protocol/history/pages.ts'
import { invalidQuery, offsetOf, parseQuery, type Query } from '../../protocol/history/query.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { ConsistentCopy } from './consistent-copy.ts'
import type { ReadPage } from './erasures.ts'
import { EventDecoder, skipsUnknownOf } from './event-decoder.ts'
import { EventIterator, type Pages } from './event-iterator.ts'
import type { EventsOptions, SubscribeOptions } from './event-streams.ts'
import type { ScratchPlace } from './spool.ts'
import { continuous } from './subscriptions/continuity.ts'
import { retry, SubscriptionPages } from './subscriptions/subscription-pages.ts'
import { type TagComparison, tagsPending } from './tags/tag-comparison.ts'
import type { RetryPorts } from '../../problems/retry.ts'

/** Dependencies of an {@link EventReader}. */
export interface EventReaderOptions {
  readonly catalog: EventCatalog
  readonly source: PageSource
  readonly comparison: TagComparison
  /** Whether the store or the client was closed, which ends a subscription without an error. */
  readonly isClosed: () => boolean
  /** Milliseconds for which one request of a subscription waits for an event, and a read for a rewrite that does not advance. */
  readonly waitMs: number
  /** Pages may come from different nodes, so each one is confirmed with the leader. */
  readonly isRemote: boolean
  /** A number that changes when this process learns of an erasure. @default it learns of none */
  readonly lastErasure?: () => number
  /** A number that changes when a client moves to another store. */
  readonly moves?: () => number
  /** Absent in a client. */
  readonly scratchPlace?: ScratchPlace | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Absent in a client. */
  readonly problems?: RetryPorts['problems']
}

/** Turns pages into streams of events. A reader holds one page at a time, and has no other state than its offset. */
export class EventReader {
  readonly lastErasure: () => number
  readonly isRemote: boolean
  readonly #options: EventReaderOptions

  constructor(options: EventReaderOptions) {
    this.#options = options
    this.isRemote = options.isRemote
    this.lastErasure = options.lastErasure ?? (() => 0)
  }

  /** See `EventStreams.events`. */
  events(options: EventsOptions = {}): AsyncIterable<StoredEvent> {
    return failingLater(() => {
      const { first, decoder } = this.#parse(options)
      const { signal } = options
      return new EventIterator(this.#pagesOf(first, signal), decoder, first.limit, signal, this.lastErasure)
    })
  }

  /** Like {@link events}, but as the store had them at one offset, which replaces `until`. See `ConsistentCopy.take`. */
  async *eventsAtOnce(
    options: EventsOptions,
    current: (least: number) => { readonly offset: number },
  ): AsyncGenerator<StoredEvent, void, undefined> {
    const { first, decoder } = this.#parse(options)
    const { signal } = options
    await using copy = this.copy(first.query, first.after, signal)
    await copy.take(current)
    const pages = copy.pages(first.backwards)
    const next = async (): Promise<Page | undefined> => (await pages.next()).value ?? undefined
    // No later erasure concerns it, so it never rewinds.
    const events: AsyncIterable<StoredEvent> = new EventIterator(
      { next, rewind: () => undefined },
      decoder,
      first.limit,
      signal,
      () => 0,
    )
    yield* events
  }

  /** See `EventStreams.subscribe`. */
  subscribe(options: SubscribeOptions = {}): AsyncIterable<StoredEvent> {
    return failingLater(() => {
      const { query, after } = parseQuery(options, this.#options.catalog, 'subscribe', [
        'commandEnds',
        'onCaughtUp',
        'unknown',
        'erasures',
        'signal',
      ])
      const { commandEnds: marksCommandEnds = false, onCaughtUp, signal } = options
      if (onCaughtUp !== undefined && typeof onCaughtUp !== 'function')
        throw invalidQuery('subscribe.onCaughtUp: expected a function')
      if (typeof marksCommandEnds !== 'boolean')
        throw invalidQuery('subscribe.commandEnds: expected a boolean')
      const selection = { query, skipsUnknown: skipsUnknownOf(options, 'subscribe'), marksCommandEnds }
      const decoder = new EventDecoder(this.#options.catalog, selection)
      const { moves, clock } = this.#options
      const pages = this.follow(
        withErasures(query, options, 'subscribe'),
        after,
        signal,
        () => decoder.heldOffset !== undefined,
        onCaughtUp,
        moves && continuous(this.page.bind(this), moves, clock),
      )
      return new EventIterator(pages, decoder, Infinity, signal, this.lastErasure)
    })
  }

  /** The events of `query` up to the present, page by page. @throws what `events` throws */
  async *scan(query: Query, after: number): AsyncGenerator<{ events: StoredEvent[]; reached: number }> {
    const { catalog, isRemote: isLinearizable } = this.#options
    const decoder = new EventDecoder(catalog, { query, skipsUnknown: false })
    const request = { query, after, until: Infinity, limit: Infinity, waitMs: 0, isLinearizable }
    const pages = this.#pagesOf(request, undefined)
    for (let page = await pages.next(); page !== undefined; page = await pages.next()) {
      const events: StoredEvent[] = []
      decoder.begin(page)
      for (let event = decoder.next(); event !== undefined; event = decoder.next()) events.push(event)
      yield { events, reached: page.reached }
    }
  }

  /** {@link page} for a reader of several pages, none of which may be older than the one before. */
  reading(signal: AbortSignal | undefined): ReadPage {
    return (request) => this.page({ ...request, isLinearizable: this.isRemote }, signal)
  }

  /** A copy of the events of `query`, which has yet to be taken. */
  copy(
    query: Query,
    after: number,
    signal: AbortSignal | undefined,
    onPage?: (page: Page) => void,
  ): ConsistentCopy {
    const read: ReadPage = async (request) => {
      const page = await this.reading(signal)(request)
      onPage?.(page)
      return page
    }
    const { scratchPlace, logger } = this.#options
    return new ConsistentCopy({ read, query, after, scratchPlace, logger })
  }

  /** The pages of a subscription, which may be empty. It ends on `signal`, or when the store is closed. See {@link PageRequest}. */
  follow(
    query: Query,
    after: number,
    signal: AbortSignal | undefined,
    reportsProgress: () => boolean,
    onCaughtUp?: () => void,
    page: PageSource = this.page.bind(this),
  ): Pages {
    return new SubscriptionPages(this.#options, { query, after, signal, reportsProgress, onCaughtUp, page })
  }

  /**
   * A page that is complete for the tags of this process.
   *
   * @throws STORE_UPGRADE_PENDING if stored events lack a tag of the query, and no rewrite advances; what the source throws
   */
  async page(first: PageRequest, signal: AbortSignal | undefined): Promise<Page> {
    const { source, comparison, waitMs, clock, random } = this.#options
    const { query, after } = first
    let { until } = first
    let polls = 0
    let progress = -1
    let dueMs = Infinity
    for (;;) {
      const request = { ...first, until, claim: comparison.claimFor(query, after) }
      // A node that lags may never see the rewrite. Only a confirmation makes a client try another.
      if (polls > 0 && this.isRemote && first.isOfSubscription === true) request.isLinearizable = true
      const page = await source(request, signal)
      if (page.doubt === undefined || (first.backwards !== true && page.reached > after)) return page
      // New events must not keep a read from ending.
      if (first.waitMs === 0) until = page.end
      await comparison.reach(page.end, page.generation ?? 0, signal)
      if (!comparison.isIncomplete(query, after)) continue
      if (page.doubt !== progress) {
        progress = page.doubt
        dueMs = clock.now() + waitMs
      }
      if (clock.now() >= dueMs) throw tagsPending()
      await sleep(clock, backoffMs(polls++, random, retry), signal)
    }
  }

  /** @throws STORE_QUERY_INVALID */
  #parse(options: EventsOptions): { readonly first: PageRequest; readonly decoder: EventDecoder } {
    const others = ['until', 'backwards', 'limit', 'unknown', 'erasures', 'signal']
    const { query, after } = parseQuery(options, this.#options.catalog, 'events', others)
    const { backwards = false } = options
    if (typeof backwards !== 'boolean') throw invalidQuery('events.backwards: expected a boolean')
    const [until, limit] = (['until', 'limit'] as const).map((name) =>
      (options[name] ?? Infinity) === Infinity ? Infinity : offsetOf(options[name], `events.${name}`),
    ) as [number, number]
    const selection = { query, skipsUnknown: skipsUnknownOf(options, 'events') }
    const first = {
      query: withErasures(query, options, 'events'),
      after,
      until,
      limit,
      backwards,
      waitMs: 0,
      isLinearizable: this.#options.isRemote,
      omitsTags: true,
    }
    return { first, decoder: new EventDecoder(this.#options.catalog, selection) }
  }

  /** The pages of a read, which ends at the offset of its first page. */
  #pagesOf(first: PageRequest, signal: AbortSignal | undefined): Pages {
    let request: PageRequest | undefined = first
    let last = first.until
    const advance = (page: Page): Page => {
      const { reached, end } = page
      last = Math.min(last, end)
      const [after, until] = first.backwards === true ? [first.after, reached] : [reached, last]
      request = after < until ? { ...first, after, until } : undefined
      return page
    }
    const rewind = (offset: number): void => {
      request =
        first.backwards === true ? { ...first, until: offset } : { ...first, after: offset - 1, until: last }
    }
    return { next: () => request && this.page(request, signal).then(advance), rewind }
  }
}

/** Applies the option `erasures`. @throws STORE_QUERY_INVALID */
function withErasures(query: Query, { erasures = false }: SubscribeOptions, name: string): Query {
  if (typeof erasures !== 'boolean') throw invalidQuery(`${name}.erasures: expected a boolean`)
  return erasures ? [...query, erasuresFilter] : query
}

/** The options are copied at the call. An invalid one fails the iteration, as every other error does. */
function failingLater<Item>(make: () => AsyncIterable<Item>): AsyncIterable<Item> {
  try {
    return make()
  } catch (error) {
    return { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }) }
  }
}
