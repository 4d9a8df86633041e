import { backoffMs, type Clock, errorCode, type Logger, type Random, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { Page, PageRequest, PageSource } from '../../protocol/history/pages.ts'
import { invalidQuery, offsetOf, parseQuery, type Query } from '../../protocol/history/query.ts'
import { selectsByTag } from '../../protocol/history/type-registry.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { tagsVersionOf } from '../../state-machine/events/taggers.ts'
import { EventDecoder, type Selection, skipsUnknownOf } from './event-decoder.ts'
import type { EventsOptions, SubscribeOptions } from './event-streams.ts'
import { type TagComparison, tagsPending } from './tags/tag-comparison.ts'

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
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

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
      const others = ['until', 'backwards', 'limit', 'unknown', 'signal']
      const { query, after } = parseQuery(options, this.#options.catalog, 'events', others)
      const { backwards = false, signal } = options
      if (typeof backwards !== 'boolean') throw invalidQuery('events.backwards: expected a boolean')
      const [until, limit] = (['until', 'limit'] as const).map((name) =>
        (options[name] ?? Infinity) === Infinity ? Infinity : offsetOf(options[name], `events.${name}`),
      ) as [number, number]
      const selection = { query, skipsUnknown: skipsUnknownOf(options, 'events') }
      return this.#read({ query, after, until, limit, backwards, waitMs: 0 }, selection, signal)
    })
  }

  /** See `EventStreams.subscribe`. */
  subscribe(options: SubscribeOptions = {}): AsyncIterable<StoredEvent> {
    return failingLater(() => {
      const { query, after } = parseQuery(options, this.#options.catalog, 'subscribe', [
        'commandEnds',
        'unknown',
        'signal',
      ])
      const { commandEnds: marksCommandEnds = false, signal } = options
      if (typeof marksCommandEnds !== 'boolean')
        throw invalidQuery('subscribe.commandEnds: expected a boolean')
      return this.#subscribe(
        { query, skipsUnknown: skipsUnknownOf(options, 'subscribe'), marksCommandEnds },
        after,
        signal,
      )
    })
  }

  /** The pages of a subscription, which may be empty. It ends on `signal`, or when the store is closed. See {@link PageRequest}. */
  async *follow(
    query: Query,
    from: number,
    signal: AbortSignal | undefined,
    reportsProgress: () => boolean,
  ): AsyncGenerator<Page, void, undefined> {
    const { isClosed, waitMs, isRemote, clock, random, logger } = this.#options
    const isOver = (): boolean => signal?.aborted === true || isClosed()
    // An idle remote node may be cut off from the leader. A confirmation finds that out.
    for (let [after, failures, isIdle] = [from, 0, false]; !isOver();) {
      let page: Page
      try {
        const flags = { isLinearizable: isRemote && isIdle, reportsProgress: reportsProgress() }
        page = await this.page({ query, after, until: Infinity, limit: Infinity, waitMs, ...flags }, signal)
      } catch (err) {
        if (isOver()) return
        const isAwaitingTags =
          errorCode(err) === 'STORE_UPGRADE_PENDING' && this.#options.comparison.isIncomplete(query, after)
        if (
          !isAwaitingTags &&
          (!passing.has(errorCode(err)) || loginFailures.has(errorCode((err as Error).cause)))
        )
          throw err
        if (failures === 0 && isAwaitingTags)
          logger.warn({ code: errorCode(err), err }, 'a subscription waits until stored events have its tags')
        else if (failures === 0) logger.warn({ err }, 'a subscription cannot reach the store; retrying')
        await sleep(clock, backoffMs(failures++, random, retry), signal).catch(() => undefined)
        continue
      }
      ;[after, failures, isIdle] = [page.reached, 0, page.entries.length === 0]
      yield page
    }
  }

  /**
   * A page that is complete for the tags of this process.
   *
   * @throws STORE_UPGRADE_PENDING if stored events lack a tag of the query, and no rewrite advances; what the source throws
   */
  async page(first: PageRequest, signal: AbortSignal | undefined): Promise<Page> {
    const { source, comparison, waitMs, clock, random } = this.#options
    const { query, after } = first
    let [{ until }, polls, progress, dueMs] = [first, 0, -1, Infinity]
    for (;;) {
      const page = await source({ ...first, until, claim: comparison.claimFor(query, after) }, signal)
      if (page.generation === undefined) this.#assertUndeclared(first, page)
      if (page.doubt === undefined || (first.backwards !== true && page.reached > after)) return page
      // New events must not keep a read from ending.
      if (first.waitMs === 0) until = page.end
      await comparison.reach(page.end, page.generation ?? 0, signal)
      if (!comparison.isIncomplete(query, after)) continue
      if (page.doubt !== progress) [progress, dueMs] = [page.doubt, clock.now() + waitMs]
      if (clock.now() >= dueMs) throw tagsPending()
      await sleep(clock, backoffMs(polls++, random, retry), signal)
    }
  }

  /** A node of bfdfcf1 answers by its own tags, which no `tagsVersion` describes. @throws STORE_UPGRADE_PENDING */
  #assertUndeclared({ query, after, backwards }: PageRequest, { reached, end }: Page): void {
    if (reached === (backwards === true ? end : after)) return
    for (const [typeId, tagger] of this.#options.comparison.taggers) {
      if (tagsVersionOf(tagger) === 0 || !selectsByTag(query, typeId)) continue
      const message =
        'the node runs a release without stored tags, and cannot answer for a tagsVersion; retry when it is upgraded'
      throw new StoreError('STORE_UPGRADE_PENDING', message)
    }
  }

  async *#read(
    first: PageRequest,
    selection: Selection,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<StoredEvent, void, undefined> {
    const decoder = new EventDecoder(this.#options.catalog, selection)
    let { after, until, limit: left } = first
    if (left === 0) return
    do {
      const page = await this.page({ ...first, after, until, isLinearizable: this.#options.isRemote }, signal)
      if (first.backwards === true) until = page.reached
      else [after, until] = [page.reached, Math.min(until, page.end)]
      for (const event of decoder.of(page)) {
        signal?.throwIfAborted()
        yield event
        if (--left === 0) return
      }
    } while (after < until)
  }

  async *#subscribe(
    selection: Selection,
    after: number,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<StoredEvent, void, undefined> {
    const decoder = new EventDecoder(this.#options.catalog, selection)
    for await (const page of this.follow(
      selection.query,
      after,
      signal,
      () => decoder.heldOffset !== undefined,
    )) {
      for (const event of decoder.of(page)) {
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
