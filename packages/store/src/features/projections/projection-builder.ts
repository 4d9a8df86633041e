import { type Clock, errorCode, sleep } from '@quorate/base'
import type { StoreError } from '../../errors.ts'
import { erasesAny, erasuresFilter } from '../../protocol/history/erasure.ts'
import type { Page } from '../../protocol/history/pages.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { State } from '../../state-machine/image/state.ts'
import { EventDecoder, type Selection } from '../../client/events/event-decoder.ts'
import type { EventReader } from '../../client/events/event-reader.ts'
import { erasuresIn, pageAt, type ReadPage, type StoredErasure } from '../../client/events/erasures.ts'
import type { Checkpoint } from './checkpoints.ts'
import type { ProjectionMachine } from './projection-machine.ts'
import { noticeType } from './projection.ts'

/** Dependencies of a {@link ProjectionBuilder}. */
export interface ProjectionBuilderOptions {
  readonly catalog: EventCatalog
  readonly reader: EventReader
  readonly clock: Clock
  readonly storeOffset: () => number
  readonly machine: ProjectionMachine
  readonly selection: Selection
  /** The offset of the state without events. */
  readonly after: number
  readonly handlesNotices: boolean
  /** Replaces the tables for a rebuild, and calls `use` with their empty state in the same tick. */
  readonly reset: (use: (state: State) => void) => Promise<void>
  /** @throws if a read of the tables has failed, so that the result of the handlers is void */
  readonly assertIntact: () => void
  /** Called when the handler of the notice at this offset has been applied to the draft, and may have deleted rows. */
  readonly onNotice: (offset: number) => void
  /** Called when the draft has advanced by this many events. The builder waits for the returned promise. */
  readonly onAdvance: (events: number) => Promise<void>
}

/** The handler of the event at `offset` has thrown `cause`, or the event cannot be decoded. */
export class Stopped extends Error {
  readonly offset: number
  readonly isUnreadable: boolean

  constructor(offset: number, cause: unknown, isUnreadable: boolean = false) {
    super('the projection has stopped', { cause })
    this.offset = offset
    this.isUnreadable = isUnreadable
  }
}

/** The handler of notices gets at most this many offsets in one call, so that it does not hold the event loop. */
const offsetsPerNotice = 512

/**
 * Folds the history into the tables of a projection. A read already reflects the erasures ahead of it, so the *draft* is a state that
 * the store has had only once it has passed them. Until then, the last such state is *served*.
 */
export class ProjectionBuilder {
  draft: Checkpoint
  served: Checkpoint
  /** Neither `draft` nor `served` reflects an event that an erasure up to this offset has erased. */
  cleanUntil: number
  /** How far the current rebuild has copied the events. */
  copied = 0
  readonly #options: ProjectionBuilderOptions
  /** The erasures up to this offset have been applied to the draft, or have made it due for a rebuild. */
  #checked: number
  /** The draft is served from this offset on. */
  #exactFrom = 0
  /** An event that the draft had folded has been erased since the draft was last served. */
  #isStale = false
  #isRebuildDue = false

  constructor(options: ProjectionBuilderOptions, start: Checkpoint) {
    this.#options = options
    this.draft = this.served = start
    this.cleanUntil = this.#checked = start.offset
  }

  /** Resolves when `signal` aborts or the store closes. After an error of a read, it may be called again. @throws Stopped */
  async follow(signal: AbortSignal): Promise<void> {
    const { reader, selection } = this.#options
    for (;;) {
      if (this.#isRebuildDue) await this.#rebuild(signal)
      const fold = this.#folder()
      const pages = reader.follow([...selection.query, erasuresFilter], this.draft.offset, signal, () => true)
      for (let page = await pages.next(); ; page = await pages.next()) {
        if (page === undefined) return
        if (await this.#takeErasures(page.reached, signal)) break
        await fold(page)
      }
    }
  }

  /**
   * Takes the erasures that the reads so far may reflect.
   *
   * @returns whether to read again from the draft, because an event after it, up to offset `reached`, may have been read too early
   */
  async #takeErasures(reached: number, signal: AbortSignal): Promise<boolean> {
    const { reader, selection, after, handlesNotices } = this.#options
    const read = reader.reading(signal)
    const isFolded = (offset: number): boolean => offset > after && offset <= this.draft.offset
    let isOutdated = false
    // A node without an index cannot rely on `lastErasure`: it reads from the leader, which may know more erasures.
    for (
      let before = -1;
      this.#checked > before && (reader.isRemote || reader.lastErasure() > this.#checked);
    ) {
      before = this.#checked
      for await (const erasure of erasuresIn(read, before)) {
        if (selection.query.some(({ typeIds }) => typeIds.some((id) => erasure.typeIds.includes(id)))) {
          this.#exactFrom = erasure.offset
          isOutdated ||= erasesAny(erasure, (offset) => offset > this.draft.offset && offset <= reached)
          if (erasesAny(erasure, isFolded)) {
            this.#isStale = true
            if (!handlesNotices) return (this.#isRebuildDue = true)
            await this.#notify(erasure, isFolded, read, signal)
          }
        }
        this.#checked = erasure.offset
        if (!this.#isStale) this.cleanUntil = erasure.offset
      }
    }
    return isOutdated
  }

  /** Gives the handler the part of an erasure that the draft has folded. */
  async #notify(
    { offset, timeMs, ...erasure }: StoredErasure,
    isFolded: (offset: number) => boolean,
    read: ReadPage,
    signal: AbortSignal,
  ): Promise<void> {
    const { catalog, selection, machine, clock, assertIntact, onNotice } = this.#options
    const decoder = new EventDecoder(catalog, { ...selection, marksCommandEnds: false })
    // Read every mask before the first call of the handler. A failed read repeats this method, and the
    // handler must not get a notice twice.
    const changes: (number | StoredEvent)[] = erasure.removed.filter(isFolded)
    for (const masked of erasure.masked.filter(isFolded)) {
      const { events, unreadable } = decoded(decoder, await pageAt(read, selection.query, masked))
      if (unreadable !== undefined) throw unreadable
      changes.push(events[0] ?? masked)
    }
    for (let first = 0; first < changes.length; first += offsetsPerNotice) {
      if (first > 0) await sleep(clock, 0, signal)
      const part = changes.slice(first, first + offsetsPerNotice)
      const removed = part.filter((each) => typeof each === 'number')
      const data = { removed, masked: part.filter((each) => typeof each !== 'number') }
      const notice = { offset, timeMs, type: noticeType, data, tags: [], metadata: {} }
      const { state, failure } = machine.apply(this.draft.state, [notice])
      assertIntact()
      if (failure !== undefined) throw new Stopped(offset, failure.cause)
      onNotice(offset)
      await this.#advance({ state, offset: this.draft.offset }, part.length)
    }
  }

  /** Builds a new draft from the history as of one offset. Later erasures are left to the next rebuild. */
  async #rebuild(signal: AbortSignal): Promise<void> {
    const { reader, selection, after, clock, storeOffset, reset } = this.#options
    await using copy = reader.copy(selection.query, after, signal, ({ reached }) => (this.copied = reached))
    const { offset } = await copy.take((least) => ({
      offset: Math.max(least, this.#exactFrom, storeOffset()),
    }))
    await reset((state) => (this.draft = { state, offset: after }))
    this.#exactFrom = this.#checked = offset
    const fold = this.#folder()
    for await (const page of copy.pages()) {
      await sleep(clock, 0, signal)
      await fold(page)
    }
    this.#isRebuildDue = false
  }

  /** A function that folds the pages after the draft, a whole command at a time. */
  #folder(): (page: Page) => Promise<void> {
    const { catalog, selection, machine, assertIntact } = this.#options
    const decoder = new EventDecoder(catalog, selection)
    /** The events of a command that continues in the next page. */
    const open: StoredEvent[] = []
    return async (page) => {
      const { events: read, unreadable } = decoded(decoder, page)
      open.push(...read)
      const before = this.draft.state
      const events = open.splice(0, wholeCommandsIn(open))
      const { state, failure } = machine.apply(before, forHandlers(events))
      assertIntact()
      if (failure !== undefined) {
        const count = wholeCommandsIn(events.filter(({ offset }) => offset < failure.event.offset))
        const earlier = machine.apply(before, forHandlers(events.slice(0, count)))
        await this.#advance({ state: earlier.state, offset: events[count]!.offset - 1 }, count)
        throw new Stopped(failure.event.offset, failure.cause)
      }
      const next = open[0]?.offset ?? decoder.heldOffset ?? unreadable?.offset ?? page.reached + 1
      await this.#advance({ state, offset: next - 1 }, events.length)
      if (unreadable !== undefined) throw unreadable
    }
  }

  #advance(draft: Checkpoint, events: number): Promise<void> {
    this.draft = draft
    if (draft.offset >= this.#exactFrom) {
      this.served = draft
      this.cleanUntil = this.#checked
      this.#isStale = false
    }
    return this.#options.onAdvance(events)
  }
}

/** The events of `page`, up to the first that cannot be decoded. */
function decoded(decoder: EventDecoder, page: Page): { events: StoredEvent[]; unreadable?: Stopped } {
  const events: StoredEvent[] = []
  decoder.begin(page)
  try {
    for (let event = decoder.next(); event !== undefined; event = decoder.next()) events.push(event)
    return { events }
  } catch (error) {
    if (errorCode(error) !== 'STORE_EVENT_UNREADABLE') throw error
    return { events, unreadable: new Stopped((error as StoreError).details['offset'] as number, error, true) }
  }
}

/** How many of the first events make up whole commands. */
function wholeCommandsIn(events: readonly StoredEvent[]): number {
  return events.findLastIndex(({ endsCommand }) => endsCommand) + 1
}

/**
 * The events as handlers get them: without notices, which `#takeErasures` has applied, and without
 * `endsCommand`, because a handler may store its event.
 */
function forHandlers(events: readonly StoredEvent[]): StoredEvent[] {
  return events
    .filter(({ type }) => type !== noticeType)
    .map(({ offset, timeMs, type, data, tags, metadata }) => ({ offset, timeMs, type, data, tags, metadata }))
}
