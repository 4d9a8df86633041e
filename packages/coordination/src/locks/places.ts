import { Turn } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import type { CoordinationStore } from '../coordination-store.ts'
import { CoordinationError } from '../errors.ts'
import { holdersOf, type Ticket } from '../records/tickets.ts'
import type { Session } from '../session/session.ts'
import type { Observed, Observer } from '../observing/observer.ts'
import { isPassing } from '../passing.ts'
import { checkedSignal, type Hold } from './hold.ts'

/** A request for a lock with at most `limit` holders. */
interface LimitedRequest {
  readonly name: string
  readonly limit: number
  readonly waits: boolean
}

/** A request for a lock or a barrier. */
export type LockRequest = LimitedRequest | { readonly name: string; readonly parties: number }

/** A place in a queue, as its own process tracks it. */
export interface QueuePosition {
  readonly number: number
  readonly request: LockRequest
  /** Settles when the place is granted, or can no longer be. */
  readonly turn: Promise<Hold>
}

interface OwnPosition extends QueuePosition {
  readonly resolve: (hold: Hold) => void
  readonly reject: (reason: unknown) => void
  readonly observed: Observed
  /** The session in which it was requested. */
  askedIn: number | undefined
  /** Set once it is granted. */
  held: AbortController | undefined
}

/** How many places an instance can have. */
const maxPlaces = 10_000

/** The number of places that one command requests, to stay within the transaction limits. */
const maxWanted = 1_000

/**
 * This process's places in all queues.
 *
 * The log holds each place once, under its local number, however often it is requested. A place is kept until its work ends,
 * even after its signal aborted, so that running work stays exclusive.
 */
export class Places {
  readonly #store: CoordinationStore
  readonly #session: Session
  readonly #observer: Observer
  readonly #places = new Map<number, OwnPosition>()
  /** The number of waiting places by queue. Most changes concern other processes' queues. */
  readonly #waiting = new Map<string, number>()
  /** The changes of one event-loop tick form one command, because a release is often followed by the next request. */
  readonly #turn = new Turn(() => this.#endTurn())
  /** The places released in this tick. */
  #left: number[] = []
  /** Resolves when `#left` has been sent and answered. */
  #released: PromiseWithResolvers<void> | undefined
  #asked: { readonly place: OwnPosition; readonly request: LimitedRequest }[] = []
  #lastNumber = 0
  #closed: CoordinationError | undefined

  constructor(store: CoordinationStore, session: Session, observer: Observer) {
    this.#observer = observer
    this.#store = store
    this.#session = session
  }

  /** Whether any local caller is waiting for a grant. */
  get isWaiting(): boolean {
    return this.#waiting.size > 0
  }

  /** @throws COORDINATION_LIMIT_EXCEEDED, COORDINATION_CLOSED */
  enter(request: LockRequest): QueuePosition {
    if (this.#closed !== undefined) throw this.#closed
    if (this.#places.size >= maxPlaces) {
      const message = `this process already holds or waits for ${maxPlaces} locks, which is the limit`
      throw new CoordinationError('COORDINATION_LIMIT_EXCEEDED', message, { most: maxPlaces })
    }
    const { promise: turn, resolve, reject } = Promise.withResolvers<Hold>()
    // The caller may have cancelled.
    turn.catch(() => undefined)
    this.#lastNumber += 1
    const place = {
      number: this.#lastNumber,
      request,
      turn,
      resolve,
      reject,
      observed: this.#observer.entered(request.name),
      askedIn: undefined,
      held: undefined,
    }
    this.#places.set(place.number, place)
    this.#waiting.set(request.name, (this.#waiting.get(request.name) ?? 0) + 1)
    this.#ask(place)
    return place
  }

  /**
   * Releases a place, or withdraws the request for it.
   *
   * @returns when the release of a place that was validly held is committed, or has failed; otherwise at once. It never rejects
   */
  async leave({ number }: QueuePosition): Promise<void> {
    const place = this.#places.get(number)
    this.#places.delete(number)
    if (place !== undefined) this.#observer.left(place.observed)
    if (place !== undefined && place.held === undefined) this.#waitsNoMore(place)
    if (place?.askedIn === undefined) return
    this.#giveBack([number])
    if (place.held === undefined) return
    // The next holder may be in this process, and need not wait for the commit.
    this.#look(place.request.name)
    if (!place.held.signal.aborted) await (this.#released ??= Promise.withResolvers()).promise
  }

  /** The session was renewed: resumes waiting requests, and releases unwanted places. */
  renewed(): void {
    const { id } = this.#session
    if (id === undefined) return
    const { tickets } = this.#store.image
    // These come from a late request or a lost response.
    const unwanted = [...tickets.prefix([id])].filter(({ number }) => !this.#places.has(number))
    if (unwanted.length > 0) this.#giveBack(unwanted.map(({ number }) => number))
    for (const place of this.#places.values()) {
      if (place.held !== undefined) continue
      if (place.askedIn === id) this.#look(place.request.name)
      else this.#ask(place)
    }
  }

  /** The session has expired locally. */
  expired(reason: CoordinationError): void {
    for (const { held } of this.#places.values()) held?.abort(reason)
  }

  /** Rejects all waiting callers. */
  giveUp(reason: unknown): void {
    for (const { reject } of this.#places.values()) reject(reason)
  }

  /** Stops everything permanently. */
  close(reason: CoordinationError): void {
    this.#closed = reason
    this.expired(reason)
    this.giveUp(reason)
  }

  /** The queues of `names` have changed. */
  changed(names: Iterable<string>): void {
    for (const name of names) this.#look(name)
  }

  #ask(place: OwnPosition): void {
    const { id: session, isValid } = this.#session
    if (session === undefined || !isValid) return
    place.askedIn = session
    const { number, request } = place
    if ('parties' in request) {
      void this.#take(session, [place], this.#store.attempt.arrive({ session, number, ...request }))
      return
    }
    this.#asked.push({ place, request })
    this.#turn.touch()
  }

  #giveBack(numbers: readonly number[]): void {
    this.#left.push(...numbers)
    this.#turn.touch()
  }

  #endTurn(): void {
    const { id: session } = this.#session
    const left = this.#left.splice(0)
    let released = this.#released
    this.#released = undefined
    const asked = this.#asked
      .splice(0)
      .filter(({ place }) => place.askedIn === session && this.#places.has(place.number))
    // A session's places end with it. Those still wanted are requested again in the next one.
    if (session === undefined) return released?.resolve()
    while (left.length > 0 || asked.length > 0) {
      const some = asked.splice(0, maxWanted)
      const wanted = some.map(({ place: { number }, request }) => ({ number, ...request }))
      const answer = this.#store.attempt.changePlaces({ session, left: left.splice(0), wanted })
      const places = some.map(({ place }) => place)
      void this.#take(session, places, answer).then(released?.resolve)
      released = undefined
    }
  }

  /** Handles the result of requesting `places`: the numbers of those that would have had to wait. */
  async #take(
    session: number,
    places: readonly OwnPosition[],
    answered: Promise<readonly number[] | Refusal | undefined>,
  ): Promise<void> {
    try {
      const answer = await answered
      if (answer instanceof Refusal) return this.#session.over(session)
      for (const { number, request, reject } of places) {
        if (answer?.includes(number)) reject(heldByOthers(request.name))
        else this.#look(request.name)
      }
    } catch (error) {
      // The next renewal finds the places that were not released.
      for (const place of places) {
        if (!isPassing(error)) place.reject(error)
        // It is requested again, under the same number, when a leader responds.
        else if (place.askedIn === session) place.askedIn = undefined
      }
    }
  }

  /** Starts the work of granted places in the queue of `name`, if the session is valid. */
  #look(name: string): void {
    if (!this.#waiting.has(name)) return
    const { id } = this.#session
    if (!this.#session.isValid) return
    const { tickets } = this.#store.image
    // No work runs under a ticket that this process no longer wants.
    const isOver = ({ session, number }: Ticket): boolean => session === id && !this.#places.has(number)
    for (const ticket of holdersOf(tickets, name, isOver)) if (ticket.session === id) this.#begin(ticket)
  }

  #begin({ number, token, isReleased }: Ticket): void {
    const place = this.#places.get(number)
    if (place === undefined || place.held !== undefined || isReleased === false) return
    place.held = new AbortController()
    this.#observer.acquired(place.observed, token)
    this.#waitsNoMore(place)
    place.resolve({ token, signal: checkedSignal(place.held, () => this.#session.check()) })
  }

  #waitsNoMore({ request: { name } }: QueuePosition): void {
    const others = (this.#waiting.get(name) ?? 0) - 1
    if (others > 0) this.#waiting.set(name, others)
    else this.#waiting.delete(name)
  }
}

function heldByOthers(name: string): CoordinationError {
  return new CoordinationError(
    'COORDINATION_LOCK_HELD',
    `'${name}' is held by another caller; retry later, or wait for it`,
    { name },
  )
}
