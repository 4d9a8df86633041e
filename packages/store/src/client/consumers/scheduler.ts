import { inspect } from 'node:util'
import { assertInvariant } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { Trouble } from '../../problems/problem.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { PendingEvent } from '../../state-machine/system/pending-events.ts'
import type { Pages } from '../events/event-iterator.ts'
import { Alarm } from '../alarm.ts'
import type { TermParts } from './attempts.ts'
import type { ReadEvent, ReadPage } from './consumer-events.ts'
import { type ConsumerSpec, isOutage } from './consumer-spec.ts'
import { finishMissing } from './in-order.ts'
import { Schedule } from './schedule.ts'

/** An idle consumer looks for erasures this often. */
const maxSleepMs = 500
/** The most events that are read or changed at once. */
const pageSize = 512

/**
 * Delivers the events of a consumer with `key` or `dueAt` in one term. It stores each event as pending when the position passes it, and
 * the handler's command removes it. It keeps only offsets, times and keys, and reads an event again to deliver it.
 *
 * One loop reads events and erasures, and moves the position. Only the calls of the handler run beside it.
 *
 * An event that the position has passed is in one of these states, until it is finished:
 *
 * | State     | Where it is                                | Next state                                                              |
 * | --------- | ------------------------------------------ | ----------------------------------------------------------------------- |
 * | waiting   | in `#schedule`, after another of its key   | scheduled, when that one is finished                                    |
 * | scheduled | in `#schedule`, with a time                | running, when it is due; held, if it is parked and not to be replayed   |
 * | running   | in `#running`; its call is in `#calls`     | finished; scheduled again, after a failure; held, when it is parked     |
 * | held      | `'held'` in `#parked`, and blocks its key  | scheduled, after `replay` or `discard`                                  |
 *
 * `#parked` also lists a parked event that is in one of the other states, so that its call counts as a replay. An erasure adds an event in
 * any state to `#touched`. As soon as it is not running, it is read again, and is then finished or placed by its masked data.
 */
export class Scheduler {
  readonly #parts: TermParts
  readonly #schedule = new Schedule()
  readonly #alarm: Alarm
  readonly #calls = new Set<Promise<void>>()
  /** The events that were taken from the schedule for a call. */
  readonly #running = new Set<number>()
  /** The parked events. One that is held was taken from the schedule, and blocks its key. */
  readonly #parked = new Map<number, 'scheduled' | 'held'>()
  /** The erased and masked events whose places in the schedule may be out of date. */
  readonly #touched = new Set<number>()
  /** The pending events whose `dueAt` has not returned a deadline yet. */
  readonly #undated = new Set<number>()
  /** The erasures up to this offset are known. `#lastErasure` is the offset of the last of them. */
  #noticed: number
  #lastErasure = 0
  #hasWarned = false
  #pages: Pages | undefined
  #next: ReadPage | 'reading' | undefined
  #failure: { readonly cause: unknown } | undefined

  constructor(parts: TermParts) {
    this.#parts = parts
    this.#alarm = new Alarm(parts.ports.clock)
    this.#noticed = parts.term.handled
  }

  /** Returns when the term has ended, and every call has. @throws STORE_CONSUMER_FAILED, and the errors of the store */
  async run(): Promise<void> {
    const { ports, spec, term } = this.#parts
    const unwatch = ports.problems?.watch(() => [this.#room <= 0 && fullOf(spec)])
    term.onChange = this.#alarm.ring
    await this.#loop().catch(this.#fail)
    unwatch?.()
    term.end()
    await Promise.all(this.#calls)
    if (this.#failure !== undefined) throw this.#failure.cause
  }

  get #room(): number {
    return this.#parts.spec.maxPending - this.#schedule.size - this.#running.size
  }

  async #loop(): Promise<void> {
    const { ports, spec, term } = this.#parts
    await this.#load()
    for (let checkMs = 0; term.isActive;) {
      if (ports.clock.now() >= checkMs) {
        checkMs = ports.clock.now() + maxSleepMs
        await this.#notice(0)
      }
      await this.#enqueue()
      await this.#applyErasures()
      this.#unpark()
      await this.#dispatch()
      this.#read()
      const dueInMs = this.#calls.size < spec.concurrency ? this.#schedule.nextMs - term.nowMs : Infinity
      await this.#alarm.sleep(Math.max(0, Math.ceil(Math.min(dueInMs, checkMs - ports.clock.now()))))
    }
  }

  /** Rebuilds the schedule from the store. Keys come from the events. */
  async #load(): Promise<void> {
    const { spec, term, attempts } = this.#parts
    const unread = [...term.parked]
    const begun = new Set(term.due)
    for (const offset of unread) this.#parked.set(offset, 'scheduled')
    for await (const page of term.pending())
      for (const [offset, dueMs] of page) {
        if (attempts.has(offset)) begun.add(offset)
        if (spec.key) unread.push(offset)
        else this.#schedule.push(offset, dueMs)
      }
    attempts.forget((offset) => !begun.has(offset))
    unread.sort((a, b) => a - b)
    // Keep loading even if the lease has run out. A renewal may revive the term, which would then lack the
    // remaining events.
    while (unread.length > 0 && !term.signal.aborted) {
      const offsets = unread.splice(0, pageSize)
      const found = await this.#readable(offsets)
      for (const offset of offsets) this.#add(offset, found.get(offset)?.event)
    }
  }

  /**
   * Reads the events at `offsets`, without parked ones that cannot be decoded. Those would otherwise stop the
   * consumer at every start.
   */
  #readable(offsets: readonly number[]): Promise<Map<number, ReadEvent>> {
    return this.#parts.events.at(offsets).catch((error: unknown) => {
      const offset =
        error instanceof StoreError && error.code === 'STORE_EVENT_UNREADABLE' && error.details['offset']
      if (!this.#parked.has(offset as number)) throw error
      return this.#readable(offsets.filter((each) => each !== offset))
    })
  }

  /**
   * Schedules an event. If it is missing, or its `key` or `dueAt` throws, it is due at once, and its attempt
   * deals with that.
   *
   * @returns the due time to store. One before the event's own time tells the next holder that the deadline is unknown.
   */
  #add(offset: number, event: StoredEvent | undefined): number {
    const place = this.#placeOf(event)
    if (place?.key !== undefined) this.#schedule.addKeyed(offset, place.key)
    else this.#schedule.push(offset, this.#parked.has(offset) ? 0 : (place?.dueMs ?? 0))
    return place?.dueMs ?? Math.max(0, Math.ceil(event?.timeMs ?? 0) - 1)
  }

  #placeOf(event: StoredEvent | undefined): Place | undefined {
    try {
      return event && placeOf(this.#parts.spec, event)
    } catch {
      // The attempt's `check` throws this error again, where it counts as a failure of the event.
      return undefined
    }
  }

  /** Asks for the next page if there is room. With keys, it reads ahead only while no event at hand can be delivered. */
  #read(): void {
    const { ports, spec, term, events } = this.#parts
    if (this.#room <= 0 && !this.#hasWarned) {
      const { code, details, message } = fullOf(spec)
      ports.logger.warn({ code, ...details }, message)
      this.#hasWarned = true
    }
    if (this.#next !== undefined || this.#room <= 0 || (spec.key && this.#schedule.nextMs === 0)) return
    const follow = async (): Promise<ReadPage | undefined> => {
      this.#pages ??= ports.reader.follow(spec.requested, term.handled, term.signal, () => false)
      const page = await this.#pages.next()
      const read = page && events.decode(page)
      if (read?.reached !== page?.reached) this.#pages = undefined
      return read
    }
    this.#next = 'reading'
    void (term.catchUp ? events.missed() : follow()).then((page) => {
      this.#next = page
      // The store was closed.
      if (page === undefined) term.end()
      this.#alarm.ring()
    }, this.#fail)
  }

  /** Stores the events of the page as pending, and moves the position past them. */
  async #enqueue(): Promise<void> {
    const { term } = this.#parts
    const page = this.#next
    if (page === undefined || page === 'reading') return
    this.#next = undefined
    if (page.events.length === 0 && term.catchUp === undefined) return
    // Apply the erasures before the position moves. The next holder looks for erasures only after the
    // position, and would miss these.
    await this.#notice(page.readAt)
    await this.#applyErasures()
    const events = this.#lastErasure > page.readAt ? [] : page.events.slice(0, Math.max(0, this.#room))
    const isWhole = events.length === page.events.length
    if (!isWhole) this.#pages = undefined
    const offset = isWhole && term.catchUp ? page.reached : events.at(-1)?.entry.offset
    if (offset === undefined || offset === term.catchUp?.after) return
    const pending = events.map(({ event }) => [event.offset, this.#add(event.offset, event)] as const)
    await term.commit({ source: term.catchUp ? 'catch-up' : 'log', offsets: [offset] }, false, pending)
  }

  /** Learns of the erasures up to the present, which is at least the offset `atLeast`. */
  async #notice(atLeast: number): Promise<void> {
    const { erasures, end } = await this.#parts.events.erasures(this.#noticed, atLeast)
    this.#noticed = Math.max(this.#noticed, end)
    for (const { offset, removed, masked } of erasures) {
      this.#lastErasure = offset
      for (const each of [...removed, ...masked]) this.#touched.add(each)
    }
  }

  /** Cancels the erased events, and places the masked ones again. One that is in a call waits until that has ended. */
  async #applyErasures(): Promise<void> {
    const { term, attempts } = this.#parts
    if (this.#touched.size === 0) return
    const touched = new Set([...this.#touched].filter((offset) => !this.#running.has(offset)))
    for (const offset of touched) {
      this.#touched.delete(offset)
      this.#undated.delete(offset)
    }
    const held = [...touched].filter((offset) => this.#parked.get(offset) === 'held')
    const affected = [...this.#schedule.remove(touched), ...held].toSorted((a, b) => a - b)
    for (const offset of held) this.#schedule.release(offset)
    attempts.forget((offset) => touched.has(offset))
    while (affected.length > 0) {
      const offsets = affected.splice(0, pageSize)
      const found = await this.#readable(offsets)
      const removed: number[] = []
      const moved: PendingEvent[] = []
      for (const offset of offsets) {
        const event = found.get(offset)?.event
        const isParked = this.#parked.has(offset)
        if (isParked) this.#parked.set(offset, 'scheduled')
        if (event === undefined && !isParked) removed.push(offset)
        else moved.push([offset, this.#add(offset, event)])
      }
      await term.reschedule(removed, moved)
    }
  }

  /** Schedules the parked events that are to be replayed or were discarded. */
  #unpark(): void {
    const { term } = this.#parts
    const due = new Set(term.due)
    for (const [offset, state] of this.#parked) {
      if (state !== 'held' || (term.parked.has(offset) && !due.has(offset))) continue
      this.#parked.set(offset, 'scheduled')
      this.#schedule.push(offset, 0)
    }
  }

  /** Starts a call for as many due events as `concurrency` allows. */
  async #dispatch(): Promise<void> {
    const { spec, term, events } = this.#parts
    const groups: PendingEvent[][] = []
    for (let group; this.#calls.size + groups.length < spec.concurrency && (group = this.#take()).length > 0;)
      groups.push(group)
    if (groups.length === 0) return
    const [found] = await Promise.all([events.at(groups.flat().map(([offset]) => offset)), term.verify()])
    // Look for erasures after the read: a mask may have changed the key or the deadline of one of these events.
    await this.#notice([...found.values()].reduce((most, { readAt }) => Math.max(most, readAt), 0))
    for (const group of groups) {
      // End the term for good. These events have left the schedule, so a term that a renewal revived would
      // never deliver them.
      if (!term.isActive) return term.end()
      const call: Promise<void> = this.#call(group, found)
        .catch(this.#fail)
        .finally(() => {
          this.#calls.delete(call)
          for (const [offset] of group) this.#running.delete(offset)
          this.#alarm.ring()
        })
      this.#calls.add(call)
    }
  }

  /** The due events for one call. A parked event is replayed alone. */
  #take(): PendingEvent[] {
    const { term, attempts } = this.#parts
    const group: PendingEvent[] = []
    for (let next; group.length < attempts.size && (next = this.#schedule.take(term.nowMs));) {
      const [offset] = next
      const isParked = this.#parked.has(offset)
      if (isParked && group.length > 0) {
        this.#schedule.push(...next)
        break
      }
      if (isParked && !term.parked.has(offset)) this.#finished(offset)
      else if (isParked && !term.due.includes(offset)) this.#parked.set(offset, 'held')
      else {
        assertInvariant(!this.#running.has(offset), 'an event is in at most one call')
        this.#running.add(offset)
        group.push(next)
        if (isParked) break
      }
    }
    return group
  }

  async #call(group: readonly PendingEvent[], found: ReadonlyMap<number, ReadEvent>): Promise<void> {
    const { spec, term, attempts } = this.#parts
    const source = this.#parked.has(group[0]![0]) ? 'replay' : 'pending'
    const ready: PendingEvent[] = []
    const dated: PendingEvent[] = []
    let failure: { readonly cause: unknown } | undefined
    for (const [offset, dueMs] of group) {
      const event = found.get(offset)?.event
      // The store has no deadline for a parked event, or for one whose `dueAt` has thrown.
      if (spec.dueAt && event && dueMs < event.timeMs) this.#undated.add(offset)
      let ownMs = 0
      try {
        if (event && this.#undated.has(offset)) ownMs = placeOf(spec, event).dueMs
      } catch (cause) {
        failure ??= { cause }
      }
      if (this.#touched.has(offset)) this.#schedule.push(offset, dueMs)
      else if (ownMs > term.nowMs) dated.push([offset, ownMs])
      else if (event) ready.push([offset, Math.max(dueMs, ownMs)])
      else if (await finishMissing(this.#parts, source, offset)) this.#parked.set(offset, 'held')
      else this.#finished(offset)
    }
    if (dated.length > 0) await this.#postpone(dated)
    if (ready.length === 0) return
    const offsets = ready.map(([offset]) => offset)
    const events = ready.map(([offset]) => found.get(offset)!)
    const check = (): void => {
      if (failure !== undefined) throw failure.cause
      for (const { event } of events) placeOf(spec, event)
    }
    const due = ready.at(-1)![1] > 0 && { dueMs: ready.at(-1)![1] }
    const outcome = await attempts.deliver(this.#parts, { source, offsets, events, check, ...due })
    for (const [offset, dueMs] of ready) {
      if (outcome === 'handled') this.#finished(offset)
      else if (outcome === 'parked') this.#parked.set(offset, 'held')
      // The leader's time may have gone back during the call, so a backoff can end before the deadline.
      else this.#schedule.push(offset, outcome === 0 ? dueMs : Math.max(dueMs, term.nowMs + outcome))
    }
  }

  /** Gives events the deadlines that were unknown. Their failures so far were those of `dueAt`. */
  async #postpone(dated: readonly PendingEvent[]): Promise<void> {
    const { term, attempts } = this.#parts
    const offsets = new Set(dated.map(([offset]) => offset))
    attempts.forget((offset) => offsets.has(offset))
    const pending = dated.filter(([offset]) => !this.#parked.has(offset))
    if (pending.length > 0) await term.reschedule([], pending)
    for (const [offset, dueMs] of dated) {
      this.#undated.delete(offset)
      this.#schedule.push(offset, dueMs)
    }
  }

  #finished(offset: number): void {
    this.#undated.delete(offset)
    this.#parked.delete(offset)
    this.#schedule.release(offset)
  }

  /**
   * Ends the term with an error. The other calls then fail with outages, which must not hide the error that
   * stops the consumer.
   */
  readonly #fail = (cause: unknown): void => {
    const { term } = this.#parts
    if (this.#failure === undefined || (isOutage(this.#failure.cause) && !isOutage(cause)))
      this.#failure = { cause }
    term.end()
  }
}

function fullOf({ name, maxPending }: ConsumerSpec): Trouble {
  const message = `the consumer ${JSON.stringify(name)} has ${maxPending} pending events (maxPending), and reads no more until some are handled`
  return { code: 'STORE_CONSUMER_FULL', message, details: { consumer: name }, isLogged: true }
}

interface Place {
  readonly key?: unknown
  /** Never before the event's own time, so that a deadline in the past adds nothing to the lag. */
  readonly dueMs: number
}

/** @throws TypeError, and what `key` or `dueAt` throws */
function placeOf({ key, dueAt }: ConsumerSpec, event: StoredEvent): Place {
  const timeMs = Math.ceil(event.timeMs)
  const value = (key ?? dueAt)!(event)
  if (key && ['string', 'number', 'bigint'].includes(typeof value)) return { key: value, dueMs: timeMs }
  if (dueAt && typeof value === 'number' && Number.isSafeInteger(Math.ceil(value)))
    return { dueMs: Math.max(timeMs, Math.ceil(value)) }
  const expected = key ? 'key must return a string or a number' : 'dueAt must return milliseconds since 1970'
  throw new TypeError(`${expected}, not ${inspect(value, { depth: 0 })}`)
}
