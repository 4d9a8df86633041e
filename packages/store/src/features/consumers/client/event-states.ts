import { assertInvariant } from '@quorate/base/internal'
import type { PendingEvent } from '../../../state-machine/system/pending-events.ts'
import type { Gate } from './breaker.ts'
import { Schedule } from './schedule.ts'

/**
 * The states of an event that the position has passed, until it is finished or leaves to be placed again.
 *
 * | State     | The event                                          | Next states                                 |
 * | --------- | -------------------------------------------------- | ------------------------------------------- |
 * | queued    | waits for its time, or after another of its key    | calling, watching, suspect, held            |
 * | suspect   | may have ended the last holder, and goes first     | calling, watching, queued, held             |
 * | retrying  | has failed or is to be replayed, and has a time    | calling, watching, scouting, held           |
 * | scouting  | is the one that keeps its own backoff in an outage | calling, watching, retrying, held           |
 * | calling   | is in a call, which takes a place                  | finishing, queued, retrying, scouting, held |
 * | watching  | waits for a call that has stalled                  | the same                                    |
 * | finishing | is handled, and the store has yet to know          | none                                        |
 * | held      | is parked                                          | retrying                                    |
 *
 * In any state but `queued`, an event blocks the later events of its key.
 */
export type State = keyof typeof transitions

const afterAttempt = ['finishing', 'queued', 'retrying', 'scouting', 'held'] as const
const transitions = {
  queued: ['calling', 'watching', 'suspect', 'held'],
  suspect: ['calling', 'watching', 'queued', 'held'],
  retrying: ['calling', 'watching', 'scouting', 'held'],
  scouting: ['calling', 'watching', 'retrying', 'held'],
  calling: afterAttempt,
  watching: afterAttempt,
  finishing: [],
  held: ['retrying'],
} as const

/** A queued event has an entry only if one of its flags is set, because there may be millions. */
interface Entry {
  state: State
  dueMs: number
  /** Its own time, once `dueMs` has been the end of a backoff. */
  deadlineMs?: number | undefined
  /** Its least wait on becoming `scouting`. Without it, an outage would park events faster after their first retries. */
  restMs?: number
  /** `due` while it is to be replayed. */
  parking?: 'parked' | 'due' | undefined
  /** Whether its time is from this holder's `dueAt`, if its offset does not tell. */
  isDated?: boolean | undefined
}

/** The events of one attempt. */
export interface Group {
  readonly events: readonly PendingEvent[]
  readonly state: 'calling' | 'watching'
  readonly role?: 'suspect' | 'probe'
}

/** What {@link EventStates.take} needs to know. */
export interface Conditions {
  readonly nowMs: number
  readonly gate: Gate
  /** The most events for a call. */
  readonly size: number
  /** Whether an event must wait for an earlier call. */
  readonly mustWatch: (offset: number) => boolean
  /** For an event that has failed or has an earlier call: an object that only the events of that call share. */
  readonly callOf: (offset: number) => object | undefined
}

/** Decides which pending events are tried next. It is pure: the scheduler reports what has happened, and does the I/O. */
export class EventStates {
  readonly #entries = new Map<number, Entry>()
  /** The queued events, and the keys of all. */
  readonly #queue = new Schedule()
  readonly #retries = new Schedule()
  readonly #counts = {
    queued: 0,
    suspect: 0,
    retrying: 0,
    scouting: 0,
    calling: 0,
    watching: 0,
    finishing: 0,
    held: 0,
  }
  /** The events after this offset were read in this term. */
  readonly #position: number
  /** The entries that have `parking`. */
  readonly #parked = new Set<number>()
  #suspects: number[] = []
  /** The suspects that have had a call, until they are finished or parked. A retry may be what ends the process. */
  readonly #uncleared = new Set<number>()
  /** In a trial, how many more suspects must succeed before the others are cleared. */
  #trialLeft = 0
  /** In an outage, the event that is `scouting` between its attempts. */
  #scout: number | undefined

  constructor(position: number) {
    this.#position = position
  }

  /** The number of events that are not held. */
  get size(): number {
    const { suspect, retrying, scouting } = this.#counts
    return this.#queue.size + suspect + retrying + scouting + this.#busy
  }

  get finishing(): number {
    return this.#counts.finishing
  }

  get isInTrial(): boolean {
    return this.#trialLeft > 0 && this.#suspects.length + this.#counts.calling + this.#counts.finishing > 0
  }

  get hasUncleared(): boolean {
    return this.#uncleared.size > 0
  }

  isUncleared(offset: number): boolean {
    return this.#uncleared.has(offset)
  }

  /** Whether an event that has not been tried is due. */
  hasDue(nowMs: number): boolean {
    return this.#queue.nextMs <= nowMs
  }

  /** When `take` has something to do, unless an attempt ends first. @param probeMs - when the gate allows the next probe */
  nextMs({ holdsRetries }: Gate, probeMs: number): number {
    if (this.isInTrial) return this.#counts.calling + this.#counts.finishing > 0 ? Infinity : 0
    const anyMs = Math.min(this.#queue.nextMs, this.#retries.nextMs)
    const scout = this.#entries.get(this.#scout ?? -1)
    const scoutMs = scout?.state === 'scouting' ? scout.dueMs : Infinity
    if (!holdsRetries || scout === undefined) return Math.min(anyMs, scoutMs)
    return Math.min(scoutMs, Math.max(probeMs, anyMs), this.#queue.nextMs)
  }

  /** `queued` also for an event that is unknown. */
  stateOf(offset: number): State {
    return this.#entries.get(offset)?.state ?? 'queued'
  }

  isParked(offset: number): boolean {
    return this.#entries.get(offset)?.parking !== undefined
  }

  isDated(offset: number): boolean {
    return this.#entries.get(offset)?.isDated ?? offset > this.#position
  }

  /** Adds an event. One with a key is due once the earlier ones of that key are finished. */
  add(
    offset: number,
    { key, dueMs }: { readonly key?: unknown; readonly dueMs: number },
    flags: Pick<Entry, 'parking' | 'isDated'> = {},
  ): void {
    assertInvariant(!this.#entries.has(offset), 'an event is added once')
    if (flags.parking !== undefined || (flags.isDated ?? this.isDated(offset)) !== this.isDated(offset))
      this.#entries.set(offset, { state: 'queued', dueMs, ...flags })
    if (flags.parking !== undefined) this.#parked.add(offset)
    if (key === undefined) this.#queue.push(offset, dueMs)
    else this.#queue.addKeyed(offset, key)
  }

  /** Begins a trial of the first `most` events that are due. It ends when `successes` of them have succeeded. */
  suspect(nowMs: number, most: number, successes: number): void {
    this.#trialLeft = successes
    for (let next; this.#suspects.length < most && (next = this.#unheld(() => this.#queue.take(nowMs)));) {
      this.#move(next[0], 'suspect', next[1])
      this.#suspects.push(next[0])
    }
  }

  /** The events for the next attempt, if there are any. */
  take(conditions: Conditions): Group | undefined {
    if (this.isInTrial) {
      if (this.#counts.calling + this.#counts.finishing > 0) return undefined
      const offset = this.#suspects.shift()!
      this.#uncleared.add(offset)
      return { ...this.#begin([offset, this.#entries.get(offset)!.dueMs], conditions), role: 'suspect' }
    }
    this.#trialLeft = 0
    for (const offset of this.#suspects.splice(0)) this.#move(offset, 'queued')
    if (conditions.gate.holdsRetries) return this.#takeInOutage(conditions)
    if (this.#scout !== undefined && this.stateOf(this.#scout) === 'scouting')
      this.#move(this.#scout, 'retrying')
    this.#scout = undefined
    const isRetryFirst = this.#retries.nextMs <= this.#queue.nextMs
    return (
      (isRetryFirst ? undefined : this.#takeQueued(conditions)) ??
      this.#takeRetry(conditions) ??
      this.#takeQueued(conditions)
    )
  }

  /** The handler has succeeded without a command that commits the event. */
  returned(offset: number): void {
    this.#move(offset, 'finishing')
  }

  /** The event is handled, erased or shelved. */
  finished(offset: number): void {
    assertInvariant(this.#isBusy(offset), 'only an attempt finishes an event')
    this.#trialLeft = Math.max(0, this.#trialLeft - 1)
    this.#remove(offset)
  }

  /** The attempt has parked the event. */
  parked(offset: number): void {
    const entry = this.#move(offset, 'held')
    entry.parking = 'parked'
    this.#parked.add(offset)
    this.#uncleared.delete(offset)
    // The store keeps no deadline for a parked event.
    entry.isDated = false
    entry.deadlineMs = undefined
    if (this.#scout === offset) this.#scout = undefined
  }

  /** Remembers the time of an event whose attempt has failed, because the end of its backoff takes that time's place. */
  keepDeadline(offset: number, deadlineMs: number): void {
    this.#entries.get(offset)!.deadlineMs = deadlineMs
  }

  /** Undefined unless the event has had a backoff. */
  deadlineOf(offset: number): number | undefined {
    return this.#entries.get(offset)?.deadlineMs
  }

  /** The attempt has failed, and the event is tried again at `dueMs`. */
  failed(offset: number, dueMs: number, restMs: number = 0): void {
    this.#move(offset, this.#scout === offset ? 'scouting' : 'retrying', dueMs).restMs = restMs
  }

  /** The attempt has not counted, or no outage may hold its retry. @param isDated - whether `dueMs` is a new deadline */
  putBack(offset: number, dueMs: number, isDated: boolean = false): void {
    if (isDated) Object.assign(this.#entries.get(offset)!, { isDated, deadlineMs: undefined })
    if (this.#scout === offset) this.#scout = undefined
    this.#move(offset, 'queued', dueMs)
  }

  /**
   * Removes events whose places an erasure has changed, unless they are in an attempt.
   *
   * @returns those that it has removed, in order, and those that are in an attempt
   */
  withdraw(offsets: ReadonlySet<number>): {
    readonly withdrawn: { readonly offset: number; readonly parking: Entry['parking'] }[]
    readonly busy: Set<number>
  } {
    const busy = new Set([...offsets].filter((offset) => this.#isBusy(offset)))
    const idle = new Set([...offsets].filter((offset) => !busy.has(offset)))
    const parkings = new Map(
      Array.from(this.#parked, (offset) => [offset, this.#entries.get(offset)!.parking]),
    )
    return {
      withdrawn: this.#withdraw(idle).map((offset) => ({ offset, parking: parkings.get(offset) })),
      busy,
    }
  }

  /**
   * Applies the store's lists of the parked events, and of those that are to be replayed. An event in an attempt is left to the next call.
   *
   * @returns the events that were discarded, or whose replays were ended
   */
  parkingIs(parked: ReadonlySet<number>, replays: readonly number[]): number[] {
    if (this.#parked.size === 0) return []
    const due = new Set(replays)
    const discarded = new Set<number>()
    const ended = new Set<number>()
    for (const offset of this.#parked) {
      const entry = this.#entries.get(offset)!
      if (this.#isBusy(offset)) continue
      const wasDue = entry.parking === 'due'
      entry.parking = due.has(offset) ? 'due' : 'parked'
      if (!parked.has(offset)) discarded.add(offset)
      else if (wasDue && entry.parking === 'parked') ended.add(offset)
      else if (entry.state === 'held' && entry.parking === 'due') this.#move(offset, 'retrying', 0)
    }
    this.#withdraw(discarded)
    // A queued event is held when its turn comes, because it may wait after another of its key.
    const taken = new Set([...ended].filter((offset) => this.stateOf(offset) !== 'queued'))
    this.#unlist(taken)
    for (const offset of taken) this.#move(offset, 'held')
    return [...discarded, ...ended]
  }

  /** Checks the invariants. It visits every entry, so it is for tests. */
  assertConsistent(): void {
    const entries = [...this.#entries]
    const countOf = (state: string): number => entries.filter(([, entry]) => entry.state === state).length
    for (const [state, count] of Object.entries(this.#counts))
      assertInvariant(state === 'queued' || count === countOf(state), `the count of ${state} events is right`)
    assertInvariant(this.#retries.size === countOf('retrying'), 'the retrying events have times')
    assertInvariant(this.#suspects.length === countOf('suspect'), 'the suspects are listed')
    assertInvariant(this.#scout === undefined || this.#entries.has(this.#scout), 'the scout is unfinished')
    for (const [offset, { state, parking }] of entries) {
      assertInvariant(this.#parked.has(offset) === (parking !== undefined), 'the parked events are listed')
      assertInvariant(state !== 'scouting' || offset === this.#scout, 'at most one event scouts')
      assertInvariant(state !== 'held' || parking !== undefined, 'only a parked event is held')
      assertInvariant(
        parking !== 'parked' || state === 'held' || state === 'queued',
        'a parked event is tried only in a replay',
      )
    }
  }

  get #busy(): number {
    return this.#counts.calling + this.#counts.watching + this.#counts.finishing
  }

  #isBusy(offset: number): boolean {
    const state = this.stateOf(offset)
    return state === 'calling' || state === 'watching' || state === 'finishing'
  }

  /** One event uses up its retries, as in a consumer in order. Probes try the others, so that no bad event prolongs the outage. */
  #takeInOutage(conditions: Conditions): Group | undefined {
    const { nowMs, gate } = conditions
    if (this.#scout === undefined) {
      const retry = this.#retries.take(Number.MAX_VALUE)
      const restMs = this.#entries.get(retry?.[0] ?? -1)?.restMs ?? 0
      if (retry !== undefined)
        this.#move((this.#scout = retry[0]), 'scouting', Math.max(retry[1], nowMs + restMs))
    }
    const scout = this.#entries.get(this.#scout ?? -1)
    if (scout?.state === 'scouting' && scout.dueMs <= nowMs)
      return this.#begin([this.#scout!, scout.dueMs], conditions)
    const fresh = this.#takeQueued(conditions)
    if (fresh !== undefined || !gate.mayProbe) return fresh
    const probe = this.#takeRetry(conditions)
    return probe && { ...probe, role: 'probe' }
  }

  #takeRetry(conditions: Conditions): Group | undefined {
    const next = this.#retries.take(conditions.nowMs)
    return next && this.#begin(next, conditions)
  }

  /** A replay or a suspect is alone in its call. The events of an earlier call stay together, and apart from the others. */
  #takeQueued(conditions: Conditions): Group | undefined {
    const { nowMs, size, callOf } = conditions
    const take = (): PendingEvent | undefined => this.#unheld(() => this.#queue.take(nowMs))
    const first = take()
    if (first === undefined) return undefined
    const { state } = this.#begin(first, conditions)
    const events = [first]
    const call = callOf(first[0])
    const isAlone = (offset: number): boolean => this.isParked(offset) || this.isUncleared(offset)
    const most = isAlone(first[0]) ? 1 : call === undefined ? size : Infinity
    for (let next; events.length < most && (next = take());) {
      if (isAlone(next[0]) || callOf(next[0]) !== call) {
        this.#queue.push(...next)
        break
      }
      this.#move(next[0], state, next[1])
      events.push(next)
    }
    return { events, state }
  }

  #begin(event: PendingEvent, { mustWatch }: Conditions): Group {
    const state = mustWatch(event[0]) ? 'watching' : 'calling'
    this.#move(event[0], state, event[1])
    return { events: [event], state }
  }

  /** The next event that is not parked, or is to be replayed. Those before it become held. */
  #unheld(take: () => PendingEvent | undefined): PendingEvent | undefined {
    for (let next; (next = take());) {
      if (this.#entries.get(next[0])?.parking !== 'parked') return next
      this.#move(next[0], 'held')
    }
    return undefined
  }

  #move(offset: number, state: State, dueMs?: number): Entry {
    const entry = this.#entries.get(offset) ?? { state: 'queued', dueMs: 0 }
    assertInvariant(
      (transitions[entry.state] as readonly State[]).includes(state),
      'an event changes its state only as the table allows',
    )
    this.#counts[entry.state] -= 1
    this.#counts[state] += 1
    entry.state = state
    entry.dueMs = dueMs ?? entry.dueMs
    this.#entries.set(offset, entry)
    if (state === 'retrying') this.#retries.push(offset, entry.dueMs)
    if (state === 'queued') this.#queue.push(offset, entry.dueMs)
    return entry
  }

  /** Removes events that are in no attempt. @returns those that it had, in order */
  #withdraw(offsets: ReadonlySet<number>): number[] {
    if (offsets.size === 0) return []
    const taken = new Set([...offsets].filter((offset) => this.stateOf(offset) !== 'queued'))
    // The queued ones go first. Releasing a key could otherwise make one of them its head.
    const withdrawn = [...this.#queue.remove(offsets), ...taken].toSorted((a, b) => a - b)
    this.#unlist(taken)
    for (const offset of withdrawn) this.#remove(offset)
    return withdrawn
  }

  #unlist(offsets: ReadonlySet<number>): void {
    if (offsets.size === 0) return
    this.#retries.remove(offsets)
    this.#suspects = this.#suspects.filter((offset) => !offsets.has(offset))
    if (offsets.has(this.#scout ?? -1)) this.#scout = undefined
  }

  #remove(offset: number): void {
    this.#counts[this.stateOf(offset)] -= 1
    this.#entries.delete(offset)
    this.#parked.delete(offset)
    this.#uncleared.delete(offset)
    this.#queue.release(offset)
    if (this.#scout === offset) this.#scout = undefined
  }
}
