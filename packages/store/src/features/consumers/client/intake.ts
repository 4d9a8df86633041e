import { StoreError } from '../../../errors.ts'
import type { StoredEvent } from '../../../schema/definition/events.ts'
import { type PendingEvent, shelvedMs } from '../../../state-machine/system/pending-events.ts'
import type { Pages } from '../../../client/events/event-iterator.ts'
import type { TermParts } from './attempts.ts'
import type { ReadEvent, ReadPage } from './consumer-events.ts'
import type { EventStates } from './event-states.ts'
import { isOfOtherQuery } from './missing-events.ts'
import type { Place, Placer } from './placer.ts'

/** The most events that are read or changed at once. */
const pageSize = 512

/** How the background work of an {@link Intake} reaches its scheduler. */
interface Listener {
  readonly onChange: () => void
  readonly onError: (cause: unknown) => void
}

/** An event's place, and whether that is from `key` or `dueAt`. */
interface Placed extends Place {
  readonly isKnown: boolean
}

/** Keeps the states of one term in step with the store: its pending and parked events, new events, and erasures. It moves the position. */
export class Intake {
  readonly #parts: TermParts
  readonly #placer: Placer
  readonly #states: EventStates
  readonly #listener: Listener
  /** The erased and masked events whose places may be out of date. */
  #erased = new Set<number>()
  /** The erasures up to this offset are known. `#lastErasure` is the offset of the last of them. */
  #noticed: number
  #lastErasure = 0
  #pages: Pages | undefined
  #next: ReadPage | 'busy' | undefined
  #storing: Promise<void> = Promise.resolve()

  constructor(parts: TermParts, placer: Placer, states: EventStates, listener: Listener) {
    this.#parts = parts
    this.#placer = placer
    this.#states = states
    this.#listener = listener
    this.#noticed = parts.term.handled
  }

  /** How many more events may become pending. */
  get room(): number {
    return this.#parts.spec.maxPending - this.#states.size
  }

  /** Resolves when no write is in flight. */
  get settled(): Promise<void> {
    return this.#storing
  }

  /** Builds the states from the store. Keys come from the events. */
  async load(): Promise<void> {
    const { spec, term, attempts } = this.#parts
    const { parked, due } = term
    const unread = [...parked]
    const shelved = new Set<number>()
    const begun = new Set(due)
    for await (const page of term.pending())
      for (const [offset, dueMs] of page) {
        if (attempts.unhandled.get(offset) !== undefined) begun.add(offset)
        if (dueMs === shelvedMs) shelved.add(offset)
        if (spec.key || dueMs === shelvedMs) unread.push(offset)
        else this.#states.add(offset, { dueMs })
      }
    attempts.unhandled.forget(
      (offset, { source }) => !begun.has(offset) || parked.has(offset) !== (source === 'replay'),
    )
    unread.sort((a, b) => a - b)
    // Keep loading even if the lease has run out. A renewal may revive the term, which would then lack the
    // remaining events.
    while (unread.length > 0 && !term.closed.aborted) {
      const offsets = unread.splice(0, pageSize)
      const found = await this.#readable(offsets)
      const restored: PendingEvent[] = []
      for (const offset of offsets) {
        const event = found.get(offset)?.event
        if (shelved.has(offset) && event === undefined && isOfOtherQuery(this.#parts, offset)) continue
        const placed = this.#placed(event)
        this.#add(offset, placed, parked.has(offset) ? (due.includes(offset) ? 'due' : 'parked') : undefined)
        if (shelved.has(offset)) restored.push([offset, placed.dueMs])
      }
      if (restored.length > 0) await term.reschedule([], restored)
    }
  }

  /** Asks for the next page if there is room. */
  read(): void {
    const { ports, spec, term, events } = this.#parts
    if (this.#next !== undefined || this.room <= 0) return
    const follow = async (): Promise<ReadPage | undefined> => {
      this.#pages ??= ports.reader.follow(spec.requested, term.handled, term.signal, () => false)
      const page = await this.#pages.next()
      const read = page && events.decode(page)
      if (read?.reached !== page?.reached) this.#pages = undefined
      return read
    }
    this.#next = 'busy'
    void (term.catchUp ? events.missed() : follow()).then((page) => {
      this.#next = page
      // The store was closed.
      if (page === undefined) term.end()
      this.#listener.onChange()
    }, this.#listener.onError)
  }

  /** Applies what has happened since the last call. */
  async update(): Promise<void> {
    const { term, attempts } = this.#parts
    const page = this.#next
    const hasPage = page !== undefined && page !== 'busy'
    // Apply the erasures before the position moves. The next holder looks for erasures only after the
    // position, and would miss these.
    if (hasPage && (page.events.length > 0 || term.catchUp !== undefined)) await this.notice(page.readAt)
    if (this.#erased.size > 0) await this.#applyErasures()
    if (hasPage) this.#enqueue(page)
    attempts.unhandled.delete(this.#states.parkingIs(term.parked, term.due))
  }

  /** Learns of the erasures up to the present, which is at least the offset `atLeast`. */
  async notice(atLeast: number): Promise<void> {
    const { erasures, end } = await this.#parts.events.erasures(this.#noticed, atLeast)
    this.#noticed = Math.max(this.#noticed, end)
    for (const { offset, removed, masked } of erasures) {
      this.#lastErasure = offset
      for (const each of [...removed, ...masked]) this.#erased.add(each)
    }
  }

  /** Whether an erasure may have changed the place of an event. */
  isErased(offset: number): boolean {
    return this.#erased.has(offset)
  }

  /** Stores the events of the page as pending, and moves the position past them. Calls continue during that write. */
  #enqueue(page: ReadPage): void {
    const { term } = this.#parts
    this.#next = undefined
    if (page.events.length === 0 && term.catchUp === undefined) return
    const events = this.#lastErasure > page.readAt ? [] : page.events.slice(0, Math.max(0, this.room))
    const isWhole = events.length === page.events.length
    if (!isWhole) this.#pages = undefined
    const offset = isWhole && term.catchUp ? page.reached : events.at(-1)?.entry.offset
    if (offset === undefined || offset === term.catchUp?.after) return
    const places = events.map(({ event }) => this.#placed(event))
    const pending = events.map(({ event }, index) => [event.offset, places[index]!.dueMs] as const)
    const store = async (): Promise<void> => {
      await term.commit({ source: term.catchUp ? 'catch-up' : 'log', offsets: [offset] }, false, pending)
      for (const [index, [each]] of pending.entries()) this.#add(each, places[index]!)
      this.#next = undefined
      this.#listener.onChange()
    }
    this.#next = 'busy'
    this.#storing = store().catch(this.#listener.onError)
  }

  /** Cancels the erased events, and places the masked ones again. One that is in an attempt waits until that has ended. */
  async #applyErasures(): Promise<void> {
    const { term, attempts } = this.#parts
    // The events of that write have no state yet.
    await this.#storing
    const { withdrawn, busy } = this.#states.withdraw(this.#erased)
    this.#erased = busy
    // The wait for a stalled call would keep its erased event, and block its key, until the next stall.
    if ([...busy].some((offset) => this.#states.stateOf(offset) === 'watching'))
      attempts.waits.release('watch')
    attempts.unhandled.delete(withdrawn.map(({ offset }) => offset))
    while (withdrawn.length > 0) {
      const page = withdrawn.splice(0, pageSize)
      const found = await this.#readable(page.map(({ offset }) => offset))
      const removed: number[] = []
      const moved: PendingEvent[] = []
      for (const { offset, parking } of page) {
        const event = found.get(offset)?.event
        if (event === undefined && parking === undefined) removed.push(offset)
        else {
          const placed = this.#placed(event)
          this.#add(offset, placed, parking)
          moved.push([offset, placed.dueMs])
        }
      }
      await term.reschedule(removed, moved)
    }
  }

  /**
   * Reads the events at `offsets`, without parked ones that cannot be decoded. Those would otherwise stop the
   * consumer at every start.
   */
  #readable(offsets: readonly number[]): Promise<Map<number, ReadEvent>> {
    const { term, events } = this.#parts
    return events.at(offsets).catch((error: unknown) => {
      const offset =
        error instanceof StoreError && error.code === 'STORE_EVENT_UNREADABLE' && error.details['offset']
      if (!term.parked.has(offset as number)) throw error
      return this.#readable(offsets.filter((each) => each !== offset))
    })
  }

  /** If the event is missing, or its `key` or `dueAt` fails, it is due at once, and its attempt deals with that. */
  #placed(event: StoredEvent | undefined): Placed {
    const place = event && this.#placer.placeOf(event)
    if (place !== undefined && !('cause' in place)) return { ...place, isKnown: true }
    return { dueMs: Math.ceil(event?.timeMs ?? 0), isKnown: false }
  }

  #add(offset: number, { key, dueMs, isKnown }: Placed, parking?: 'parked' | 'due'): void {
    const isDated = isKnown && parking === undefined
    const flags = { parking, isDated: this.#parts.spec.dueAt && isDated }
    this.#states.add(offset, { key, dueMs: isDated ? dueMs : 0 }, flags)
  }
}
