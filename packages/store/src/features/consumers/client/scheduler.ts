import { within } from '@quorate/base/internal'
import type { Trouble } from '../../../problems/problem.ts'
import type { PendingEvent } from '../../../state-machine/system/pending-events.ts'
import { Alarm } from '../../../client/alarm.ts'
import { maxBatch, type TermParts } from './attempts.ts'
import type { ReadEvent } from './consumer-events.ts'
import { type ConsumerSpec, isOutage } from './consumer-spec.ts'
import { EventStates, type Group } from './event-states.ts'
import type { Failure } from './handler-call.ts'
import { Intake } from './intake.ts'
import { finishMissing } from './missing-events.ts'
import type { Placer } from './placer.ts'

/** An idle consumer looks for erasures this often. */
const maxSleepMs = 500
/** Calls continue while the holder stores the results of earlier ones, unless this many events, or `concurrency`, wait for that. */
const minFinishing = 32
/** A trial has room for this many events that fail, beside those that may have been in flight. */
const maxFailingSuspects = 128
/** With more unhandled events, an outage also holds the first retries of those that come in a burst. */
const fewEvents = 32
/** More calls that begin together are a burst. */
const fewCalls = 4

/** An event that can be delivered. `dueMs` may be the end of a backoff, and `deadlineMs` is not. */
type ReadyEvent = readonly [offset: number, dueMs: number, deadlineMs: number]

/**
 * Delivers the events of a consumer with `key` or `dueAt` in one term. {@link Intake} stores each event as pending when the position passes
 * it, {@link EventStates} chooses the next, and the handler's command removes it. They keep only offsets, times and keys, so an event is read
 * again to be delivered.
 */
export class Scheduler {
  readonly #parts: TermParts
  readonly #placer: Placer
  readonly #states: EventStates
  readonly #intake: Intake
  readonly #alarm: Alarm
  readonly #attempts = new Set<Promise<void>>()
  /** The calls that take a place. */
  #calls = 0
  #hasWarned = false
  #failure: Failure | undefined

  constructor(parts: TermParts, placer: Placer) {
    this.#parts = parts
    this.#placer = placer
    this.#states = new EventStates(parts.term.handled)
    this.#alarm = new Alarm(parts.ports.clock)
    this.#intake = new Intake(parts, placer, this.#states, {
      onChange: this.#alarm.ring,
      onError: this.#fail,
    })
  }

  /**
   * Returns when the term has ended.
   *
   * @param stop - aborts when the consumer closes
   * @throws STORE_CONSUMER_FAILED, and the errors of the store
   */
  async run(stop: AbortSignal): Promise<void> {
    const { ports, spec, term, attempts } = this.#parts
    const unwatch = ports.problems?.watch(() => [this.#intake.room <= 0 && fullOf(spec)])
    term.onChange = this.#alarm.ring
    await this.#loop().catch(this.#fail)
    unwatch?.()
    const ended = Promise.all([...this.#attempts, this.#intake.settled])
    if (term.isDraining) await ended.then(() => attempts.drain(term)).catch(this.#fail)
    term.end()
    await within(ports.clock, spec.leaseMs / 4, ended)
    // A slow call must not keep the other events from the next term, which takes over the wait for it.
    if (!stop.aborted && (this.#failure === undefined || isOutage(this.#failure.cause)))
      attempts.waits.release()
    await ended
    if (this.#failure !== undefined) throw this.#failure.cause
  }

  get #maxFinishing(): number {
    return Math.max(minFinishing, this.#parts.spec.concurrency)
  }

  get #hasPlace(): boolean {
    const { spec, attempts } = this.#parts
    return (
      this.#calls + attempts.leftOver.length < spec.concurrency && this.#states.finishing < this.#maxFinishing
    )
  }

  async #loop(): Promise<void> {
    const { ports, spec, term, trial, attempts } = this.#parts
    const { clock } = ports
    const { breaker } = attempts
    await this.#intake.load()
    if (trial.isOn) {
      const inFlight = spec.concurrency * Math.min(spec.batch ?? 1, maxBatch) + this.#maxFinishing
      this.#states.suspect(term.nowMs, inFlight + maxFailingSuspects, inFlight)
    }
    for (let checkMs = 0; term.isOpen;) {
      if (clock.now() >= checkMs) {
        checkMs = clock.now() + maxSleepMs
        await this.#intake.notice(0)
      }
      await this.#intake.update()
      if (trial.isOn)
        await (this.#states.isInTrial || this.#states.hasUncleared ? trial.store() : trial.end())
      await this.#dispatch()
      const gate = breaker.gate(clock.now())
      this.#warnIfFull()
      // With keys, it reads ahead only while no event at hand can be delivered.
      if (!spec.key || !this.#states.hasDue(0)) this.#intake.read()
      const { nowMs } = term
      const dueMs = this.#hasPlace
        ? this.#states.nextMs(gate, nowMs + breaker.probeMs - clock.now())
        : Infinity
      await this.#alarm.sleep(Math.max(0, Math.ceil(Math.min(dueMs - nowMs, checkMs - clock.now()))))
    }
  }

  #warnIfFull(): void {
    if (this.#intake.room > 0 || this.#hasWarned) return
    const { code, details, message } = fullOf(this.#parts.spec)
    this.#parts.ports.logger.warn({ code, ...details }, message)
    this.#hasWarned = true
  }

  /** Starts an attempt for as many due events as `concurrency` allows. */
  async #dispatch(): Promise<void> {
    const { term, events } = this.#parts
    const groups: Group[] = []
    for (let group; this.#hasPlace && (group = this.#take());) groups.push(group)
    if (groups.length === 0) return
    const isBurst = groups.length > fewCalls || this.#states.hasDue(term.nowMs)
    const offsets = groups.flatMap((group) => group.events.map(([offset]) => offset))
    const [found] = await Promise.all([events.at(offsets), term.verify()])
    // Look for erasures after the read: a mask may have changed the key or the deadline of one of these events.
    await this.#intake.notice([...found.values()].reduce((most, { readAt }) => Math.max(most, readAt), 0))
    for (const group of groups) {
      // End the term for good. These events have left the schedule, so a term that a renewal revived would
      // never deliver them.
      if (!term.isActive) return term.end()
      if (!term.isOpen) return
      let hasPlace = group.state === 'calling'
      const free = (): void => {
        if (hasPlace) this.#calls -= 1
        hasPlace = false
        this.#alarm.ring()
      }
      const attempt: Promise<void> = this.#attempt(group, found, isBurst, free)
        .catch(this.#fail)
        .finally(() => {
          this.#attempts.delete(attempt)
          free()
        })
      this.#attempts.add(attempt)
    }
  }

  #take(): Group | undefined {
    const { ports, term, attempts } = this.#parts
    const group = this.#states.take({
      nowMs: term.nowMs,
      gate: attempts.breaker.gate(ports.clock.now()),
      size: attempts.size,
      mustWatch: (offset) => attempts.mustWatch(offset),
      callOf: (offset) => attempts.unhandled.callOf(offset),
    })
    if (group?.role === 'probe') attempts.breaker.probed(ports.clock.now())
    if (group?.state === 'calling') this.#calls += 1
    return group
  }

  /** @param free - frees the place of the call */
  async #attempt(
    group: Group,
    found: ReadonlyMap<number, ReadEvent>,
    isBurst: boolean,
    free: () => void,
  ): Promise<void> {
    const { ports, spec, term, attempts } = this.#parts
    const states = this.#states
    const source = states.isParked(group.events[0]![0]) ? 'replay' : 'pending'
    const { ready, failure } = await this.#prepare(group, source, found)
    if (ready.length === 0) return
    const offsets = ready.map(([offset]) => offset)
    // Not the end of a backoff: a leader whose clock has gone back would refuse the commit, and the call would be repeated.
    const latestMs = Math.floor(Math.max(...ready.map(([, , deadlineMs]) => deadlineMs)))
    const outcome = await attempts.deliver(this.#parts, {
      source,
      offsets,
      events: offsets.map((offset) => found.get(offset)!),
      isWatch: group.state === 'watching',
      isSuspect: states.isUncleared(offsets[0]!),
      failure,
      ...(spec.dueAt && latestMs > 0 && { dueMs: latestMs }),
      onReturn() {
        for (const offset of offsets) states.returned(offset)
        free()
      },
    })
    for (const [offset, dueMs, deadlineMs] of ready) {
      const own = attempts.unhandled.get(offset)
      if (outcome === 'handled') states.finished(offset)
      else if (outcome === 'parked') states.parked(offset)
      // The events of a batch stay together.
      else if (own === undefined || own.failures === 0 || offsets.length > 1) states.putBack(offset, dueMs)
      else {
        states.keepDeadline(offset, deadlineMs)
        // The leader's time may have gone back during the call, so a backoff can end before the deadline.
        const retryMs = Math.max(dueMs, term.nowMs + outcome)
        // A few bad events look like an outage, so a first retry is queued as a first call is, unless a probe would then be the last.
        const isFirst = own.failures === 1 && own.calls.length === 0 && spec.retries > 2
        const isCheap = !isBurst || attempts.unhandled.size <= fewEvents
        if (isFirst && isCheap && attempts.breaker.gate(ports.clock.now()).holdsRetries)
          states.putBack(offset, retryMs)
        else states.failed(offset, retryMs, own.failures === 2 ? outcome : 0)
      }
    }
  }

  /** Settles the events that cannot be delivered now. @returns the others, and the first failure of `key` or `dueAt` among them */
  async #prepare(
    group: Group,
    source: 'replay' | 'pending',
    found: ReadonlyMap<number, ReadEvent>,
  ): Promise<{ readonly ready: ReadyEvent[]; readonly failure: Failure | undefined }> {
    const { spec, term, attempts } = this.#parts
    const states = this.#states
    const ready: ReadyEvent[] = []
    const later: PendingEvent[] = []
    let failure: Failure | undefined
    for (const [offset, dueMs] of group.events) {
      const event = found.get(offset)?.event
      if (this.#intake.isErased(offset)) states.putBack(offset, dueMs)
      else if (event === undefined) {
        if (await finishMissing(this.#parts, source, [offset, dueMs])) states.parked(offset)
        else states.finished(offset)
      } else {
        const place = this.#placer.placeOf(event)
        if ('cause' in place) failure ??= place
        // The stored time may be from an earlier version of `dueAt`, or stand for one that has thrown.
        const ownMs = 'cause' in place || !spec.dueAt || states.isDated(offset) ? 0 : place.dueMs
        if (ownMs > term.nowMs) later.push([offset, ownMs])
        else ready.push([offset, Math.max(dueMs, ownMs), Math.max(states.deadlineOf(offset) ?? dueMs, ownMs)])
      }
    }
    // Their failures so far were those of `dueAt`, or of an earlier deadline.
    attempts.unhandled.delete(later.map(([offset]) => offset))
    if (later.length > 0 && source === 'pending') await term.reschedule([], later)
    for (const [offset, dueMs] of later) states.putBack(offset, dueMs, true)
    return { ready, failure }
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
