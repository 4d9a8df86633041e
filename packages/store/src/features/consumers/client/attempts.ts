import { backoffMs, errorCode, sleep } from '@quorate/base'
import { errorText } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import { bounds } from '../../../problems/problem.ts'
import { maxDeaths } from '../../../state-machine/system/consumer-trial.ts'
import { diedMessage } from '../../../state-machine/system/consumers-command.ts'
import { Breaker } from './breaker.ts'
import type { ReadEvent } from './consumer-events.ts'
import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { ConsumerTerm, Step } from './consumer-term.ts'
import { type CallParts, type Failure, HandlerCall } from './handler-call.ts'
import type { Trial } from './trial.ts'
import type { Turn, CallIsolation } from './call-isolation.ts'
import { type Unhandled, UnhandledEvents } from './unhandled-events.ts'
import { Waits } from './waits.ts'

/** What a process uses in one term. */
export interface TermParts extends CallParts {
  readonly trial: Trial
  readonly attempts: Attempts
}

/** One call of the handler, or one wait for an earlier call with the same events. */
export interface Attempt extends Step {
  readonly events: readonly ReadEvent[]
  /** Starts no call. See {@link Attempts.mustWatch}. */
  readonly isWatch: boolean
  /** Its one event may have ended an earlier holder. */
  readonly isSuspect: boolean
  /** `key` or `dueAt` has failed, so the attempt fails without a call. */
  readonly failure?: Failure | undefined
  /** The handler has succeeded, and the holder has yet to store that. */
  readonly onReturn?: () => void
}

/** The result of an attempt. A number is the delay in milliseconds before the events are read and tried again. */
export type Outcome = 'handled' | 'parked' | number

/** The most events in a page. */
export const maxBatch = 512
const maxBackoffMs = 60_000
/** The longest wait between two probes in an outage. */
const maxProbeMs = 15_000
/** Beside the last retry, each one with a multiple of this number repeats a call that is still running. It may never return. */
const overlapEvery = 10
/** A death counts for a suspect during this much of its backoff. A call that fails may leave an uncaught error behind. */
const maxAftermathMs = 1_000
/** The longest wait for a turn. With a high `stallMs`, a call that hangs would otherwise hold up every consumer of its process. */
const maxTurnMs = 120_000

/** Calls the handler, and decides what follows a failure. It outlasts the terms of a process. */
export class Attempts {
  readonly unhandled = new UnhandledEvents()
  readonly breaker: Breaker
  readonly waits: Waits
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #isolation: CallIsolation
  /** With `key` or `dueAt`, the calls that are running, and when each stalls. */
  readonly #running = new Map<HandlerCall, number>()
  #size: number
  /** The number of next events to deliver one by one, after a batch has stalled. */
  #singles = 0

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, isolation: CallIsolation) {
    this.#ports = ports
    this.#spec = spec
    this.#isolation = isolation
    this.#size = this.#maxSize
    this.breaker = new Breaker((probes) => this.#backoffMs(probes, maxProbeMs))
    this.waits = new Waits(ports.clock)
  }

  /** The most events for the next call. A failure halves it and a success doubles it, which isolates a bad event. */
  get size(): number {
    return this.#singles > 0 ? 1 : this.#size
  }

  /** The calls of ended terms that are running and have not stalled. */
  get leftOver(): HandlerCall[] {
    const nowMs = this.#ports.clock.now()
    const calls: HandlerCall[] = []
    for (const [call, stallMs] of this.#running)
      if (stallMs <= nowMs && call.term.signal.aborted) this.#running.delete(call)
      else if (call.term.signal.aborted) calls.push(call)
      // Calls are in the order of their terms.
      else break
    return calls
  }

  /** Whether the next attempt for an event only waits for its earlier calls, or uses their result. */
  mustWatch(offset: number): boolean {
    const own = this.unhandled.get(offset)
    if (own === undefined || own.calls.length === 0) return false
    return (
      !own.mayOverlap || this.#ports.clock.now() < own.retryMs || own.calls.some((call) => call.hasSucceeded)
    )
  }

  /** The milliseconds until an attempt for an event has something to do. */
  delayOf(offset: number): number {
    const own = this.unhandled.get(offset)
    if (own === undefined || own.calls.some((call) => call.hasEnded || call.hasSucceeded)) return 0
    return Math.max(
      0,
      (own.calls.length > 0 && !own.mayOverlap ? own.stallMs : own.retryMs) - this.#ports.clock.now(),
    )
  }

  /** Aborts the signals of the running calls. */
  abort(reason: unknown): void {
    for (const call of this.#running.keys()) call.abort(reason)
  }

  /** Waits for the stalled calls until the term ends, and stores their results. */
  async drain(term: ConsumerTerm): Promise<void> {
    const finish = async ({ source, offsets, calls }: Unhandled): Promise<void> => {
      await this.waits.for(calls.at(-1)!.ended, Infinity, 'watch')
      if (calls.some((call) => call.hasSucceeded) && !calls.some((call) => call.commands.hasCommitted))
        await term.finish({ source, offsets })
    }
    if (term.isDraining) await Promise.all(this.unhandled.outlasting.map(finish))
  }

  /** Makes one attempt. @throws STORE_CONSUMER_FAILED, and an outage that a call of the consumer has met */
  async deliver(parts: TermParts, attempt: Attempt): Promise<Outcome> {
    const { term, trial } = parts
    const isOfEarlierTerm = this.unhandled.get(attempt.offsets[0]!)?.term !== term && !attempt.isSuspect
    const own = this.unhandled.begin(term, attempt, attempt.dueMs ?? attempt.events[0]!.event.timeMs)
    if (attempt.isWatch) return this.#watch(parts, attempt, own)
    // A new term takes every event for untried. One that has failed must wait for its backoff, and for the breaker.
    if (this.#spec.isScheduled && own.failures > 0 && (isOfEarlierTerm || this.delayOf(own.offset) >= 1))
      return this.delayOf(own.offset)
    if (attempt.failure !== undefined) return this.#failed(term, attempt, own, attempt.failure)
    const mayGiveUp = attempt.source === 'replay' || this.#spec.onFailure !== 'stop'
    if (trial.takeDeaths(own.offset) >= maxDeaths) {
      const cause = Object.assign(new Error(`${diedMessage}, ${maxDeaths} times in a row`), {
        code: 'STORE_CONSUMER_DIED',
      })
      if (mayGiveUp) return this.#giveUp(term, attempt, { cause })
      this.#ports.meter?.add('store_consumer_failures', 1)
      this.#ports.logger.error(
        { code: cause.code, consumer: this.#spec.name, offset: own.offset },
        `${cause.message}; with onFailure: 'stop', it is delivered again`,
      )
    }
    if (!term.isOpen) return 0
    const turn = this.#isolation.begin(attempt.isSuspect && mayGiveUp && trial.isBlamed(own.offset))
    try {
      if (turn.earlier.length > 0 && !(await this.#awaitTurn(parts, attempt, turn))) return 0
      return await (attempt.isSuspect ? this.#try(parts, attempt, own) : this.#call(parts, attempt, own))
    } finally {
      this.#isolation.end(turn)
    }
  }

  get #maxSize(): number {
    return Math.min(this.#spec.batch ?? 1, maxBatch)
  }

  /** @returns whether the call may still begin @throws STORE_CONSUMER_FENCED if an event was erased meanwhile */
  async #awaitTurn({ term, events }: TermParts, attempt: Attempt, turn: Turn): Promise<boolean> {
    if ((await this.waits.for(this.#isolation.ready(turn), maxTurnMs, 'watch')) === 'released') return false
    for (const each of turn.earlier) this.#isolation.end(each)
    await events.assertUnchanged(attempt.events)
    return term.isOpen
  }

  /** Calls the handler with a suspect. The store knows of the call for as long as it runs, so a death between calls does not count. */
  async #try(parts: TermParts, attempt: Attempt, own: Unhandled): Promise<Outcome> {
    const { term, trial, events } = parts
    await trial.try(own.offset)
    await events.assertUnchanged(attempt.events)
    const earlier = own.calls.at(-1)
    const outcome = term.isOpen ? await this.#call(parts, attempt, own) : 0
    if (typeof outcome !== 'number') return trial.settled(own.offset).then(() => outcome)
    const stalled = own.calls.at(-1)
    if (stalled !== earlier) {
      void stalled?.ended.then(() => trial.called(own.offset))
      return outcome
    }
    const aftermathMs = Math.min(outcome, maxAftermathMs)
    await sleep(this.#ports.clock, aftermathMs, term.closed).catch(() => undefined)
    trial.called(own.offset)
    await trial.store()
    return outcome - aftermathMs
  }

  async #call(parts: TermParts, attempt: Attempt, own: Unhandled): Promise<Outcome> {
    const { term } = parts
    const { isScheduled, stallMs } = this.#spec
    const { clock } = this.#ports
    const { graceMs } = own
    const endMs = (own.stallMs = clock.now() + stallMs + graceMs)
    own.successes = this.breaker.successes
    const call = new HandlerCall(parts, attempt, attempt.events)
    if (isScheduled) this.#running.set(call, own.stallMs)
    const waited = await this.waits.for(call.ended, stallMs + graceMs, 'call')
    let stall: Failure | undefined
    if (waited === 'ended') this.#running.delete(call)
    else {
      this.unhandled.outlasts(own, call, attempt.offsets)
      void call.ended.then(() => {
        this.#running.delete(call)
        if (call.hasSucceeded) this.breaker.succeeded()
        // A late return may be slow work, which would stall in every retry. A call that ends at its signal gains nothing.
        else if (call.failure === undefined) own.graceMs = graceMs + 2 * Math.max(0, clock.now() - endMs)
      })
      if (waited === 'released') return 0
      stall = this.#stall(own)
      // The handler may have timed out in a command that waits for a leader. That command may still commit, so
      // wait for its outcome.
      await call.commands.settled()
    }
    const succeeded = call.hasSucceeded ? call : own.calls.find((each) => each.hasSucceeded)
    if (succeeded !== undefined) return this.#succeeded(term, attempt, succeeded, stall)
    call.commands.throwOutage()
    if (stall !== undefined) return this.#stalled(parts, attempt, own, stall)
    if (call.failure === undefined || !term.isActive) return 0
    if (attempt.offsets.length === 1) this.#count(own)
    return this.#failed(term, attempt, own, call.failure)
  }

  /** Waits for the earlier calls until one ends, or they use up another retry. */
  async #watch(parts: TermParts, attempt: Attempt, own: Unhandled): Promise<Outcome> {
    const { term } = parts
    if (own.calls.length === 0 || !term.isOpen) return 0
    const delayMs = this.delayOf(attempt.offsets[0]!)
    if (delayMs > 0) await this.waits.for(Promise.race(own.calls.map(({ ended }) => ended)), delayMs, 'watch')
    const { calls } = own
    // A commit from before this term would have kept the event from coming again, unless the store has lost it.
    const succeeded = calls.find(
      (call) => call.hasSucceeded && call.commands.committedMs >= term.first.askedMs,
    )
    if (succeeded !== undefined) return this.#succeeded(term, attempt, succeeded)
    own.calls = calls.filter((call) => !call.hasEnded && !call.hasSucceeded)
    if (own.calls.length === 0) this.#split(own)
    for (const call of calls) call.commands.throwOutage()
    const nowMs = this.#ports.clock.now()
    if (own.calls.length === 0) return this.#spec.isScheduled ? Math.max(0, own.retryMs - nowMs) : 0
    if (own.mayOverlap || nowMs + 1 <= own.stallMs || !term.isActive) return 0
    return this.#stalled(parts, attempt, own, this.#stall(own))
  }

  /** @param stall - if the call has stalled in this attempt */
  async #succeeded(
    term: ConsumerTerm,
    attempt: Attempt,
    call: HandlerCall,
    stall?: Failure,
  ): Promise<Outcome> {
    const { isScheduled } = this.#spec
    this.breaker.succeeded()
    if (call.commands.hasCommitted) {
      // The commit of an earlier term may cover other events than this attempt, so the next term reads the position.
      const isKnown = isScheduled || call.term === term
      if (isKnown) term.committed(attempt)
      const failure = stall ?? call.failure
      if (failure !== undefined) await this.#failedAfterCommit(term, attempt, failure)
      if (!isKnown) term.end()
    } else {
      attempt.onReturn?.()
      await term.finish(attempt)
    }
    if (stall !== undefined && !isScheduled) term.end()
    this.unhandled.delete(attempt.offsets)
    this.#singles = Math.max(0, this.#singles - 1)
    this.#size = Math.min(2 * this.#size, this.#maxSize)
    return 'handled'
  }

  /** Reports a stall, and aborts the signals of its calls. */
  #stall({ offset, calls }: Unhandled): Failure {
    const { name, stallMs, isScheduled } = this.#spec
    const code = 'STORE_CONSUMER_STALLED'
    const result = isScheduled ? 'so its signal is aborted' : 'so another process may take over'
    const message = `the handler of the consumer ${JSON.stringify(name)} has run for over ${stallMs} ms (stallMs), ${result}`
    this.#ports.logger.warn({ code, consumer: name, offset }, message)
    const cause = Object.assign(new Error(message), { code })
    for (const call of calls) {
      call.abort(cause)
      this.#running.delete(call)
    }
    return { cause, yields: !isScheduled }
  }

  async #stalled(
    { term, trial }: TermParts,
    attempt: Attempt,
    own: Unhandled,
    stall: Failure,
  ): Promise<Outcome> {
    const { isScheduled, leaseMs } = this.#spec
    this.#count(own)
    // The leader must not take the silence that follows for a death.
    if (trial.isOn && !isScheduled) own.reportedMs = -Infinity
    if (!this.breaker.gate(this.#ports.clock.now()).holdsRetries) this.#countUnwatched(own)
    const isBatch = own.offsets.length > 1
    const failing = isBatch
      ? this.#batchStalled(term, attempt, own, stall)
      : this.#failed(term, attempt, own, stall)
    const outcome = await failing.finally(() => isScheduled || term.end())
    if (typeof outcome !== 'number') return outcome
    if (isScheduled) return 0
    own.retryMs = 0
    // Wait before the retry, so that another process can take over. Until one does, the stalled call can still commit.
    const newest = own.calls.at(-1)
    await this.waits.for(newest?.ended ?? new Promise(() => undefined), 1.5 * leaseMs, 'call')
    const isLate = newest?.hasSucceeded === true && !newest.commands.hasCommitted && attempt.source === 'log'
    // The consumer may be closing, and then has no next term that could use this result.
    return isLate ? this.#succeeded(term, attempt, newest) : 0
  }

  /** Uses up a retry for each `stallMs` in which the process has left the name to others, or an outage has held the event. It skips no retry that repeats the call. */
  #countUnwatched(own: Unhandled): void {
    let unwatched = Math.floor((this.#ports.clock.now() - own.stallMs) / this.#spec.stallMs)
    while (unwatched-- > 0 && !this.#overlapsAt(own.failures + 1)) own.failures += 1
  }

  /** No event is to blame yet. The batch waits for its call as an event does, and its events then have their own retries. */
  async #batchStalled(
    term: ConsumerTerm,
    attempt: Attempt,
    own: Unhandled,
    { cause }: Failure,
  ): Promise<Outcome> {
    own.failures += 1
    own.stallMs = this.#ports.clock.now() + this.#spec.stallMs
    if (this.#overlapsAt(own.failures)) this.#split(own)
    // Another holder may have handled the first events of the batch. Naming one of those would end the problem.
    await term.report(attempt.offsets[0]!, cause, { isBatch: true })
    return 0
  }

  /** Retries the events of a stalled batch one by one. Halving the batch would cost `stallMs` for each step. */
  #split(own: Unhandled): void {
    if (own.offsets.length === 1) return
    if (own.failures > 0) this.#singles = own.offsets.length
    this.unhandled.forget((_, each) => each === own)
  }

  #overlapsAt(retry: number): boolean {
    return retry >= this.#spec.retries || retry % overlapEvery === 0
  }

  /** Tells the breaker of a failed call. */
  #count({ offset, successes }: Unhandled): void {
    const { clock, logger } = this.#ports
    const { name, isScheduled } = this.#spec
    if (isScheduled && this.breaker.failed(offset, successes, clock.now()))
      logger.warn(
        { consumer: name },
        'every call of a handler fails; its consumer holds back its retries until one succeeds',
      )
  }

  #backoffMs(count: number, maxMs: number): number {
    const { backoffMs: minMs } = this.#spec
    return backoffMs(count, this.#ports.random, { minMs, maxMs: Math.max(maxMs, minMs) })
  }

  #failedAfterCommit(term: ConsumerTerm, { offsets }: Attempt, { cause }: Failure): Promise<void> {
    const { logger, meter } = this.#ports
    meter?.add('store_consumer_failures', 1)
    logger.error(
      { code: 'STORE_CONSUMER_FAILED', err: cause, consumer: this.#spec.name, offset: offsets[0] },
      'the handler of a consumer has failed after its command was committed; the event is not retried',
    )
    this.unhandled.delete(offsets)
    return term.report(offsets[0]!, cause)
  }

  /** @throws STORE_CONSUMER_FAILED */
  async #failed(term: ConsumerTerm, attempt: Attempt, own: Unhandled, failure: Failure): Promise<Outcome> {
    const { clock, logger } = this.#ports
    const { name, retries, stallMs } = this.#spec
    const { length } = attempt.offsets
    const fields = { err: failure.cause, consumer: name, offset: own.offset }
    this.#size = Math.ceil(length / 2)
    if (length > 1) {
      logger.warn(fields, 'the handler of a consumer has failed; splitting its batch')
      return 0
    }
    if (own.failures >= retries) return this.#giveUp(term, attempt, failure)
    const delayMs = Math.min(
      this.#backoffMs(own.failures++, maxBackoffMs),
      own.calls.length > 0 ? stallMs : Infinity,
    )
    own.retryMs = clock.now() + delayMs
    own.stallMs = clock.now() + stallMs
    own.mayOverlap = this.#overlapsAt(own.failures)
    logger.warn(fields, 'the handler of a consumer has failed; retrying')
    // Repeat the report now and then: the leader keeps the message only in memory, so a new leader lacks it.
    if (clock.now() - own.reportedMs >= bounds.stallMs) {
      own.reportedMs = clock.now()
      await term.report(own.offset, failure.cause, { yields: failure.yields === true })
    }
    return delayMs
  }

  /** Applies `onFailure`. @throws STORE_CONSUMER_FAILED */
  async #giveUp(term: ConsumerTerm, attempt: Attempt, failure: Failure): Promise<Outcome> {
    const { logger, meter } = this.#ports
    const { name, onFailure } = this.#spec
    const offset = attempt.offsets[0]!
    const { cause } = failure
    const fields = { err: cause, consumer: name, offset }
    const action = attempt.source === 'replay' ? 'park' : onFailure
    const message = `the handler of the consumer ${JSON.stringify(name)} has failed at offset ${offset}`
    await term.report(offset, cause, { pauses: action === 'pause' })
    if (action === 'stop')
      throw new StoreError('STORE_CONSUMER_FAILED', `${message}: ${errorText(cause)}`, { offset }, failure)
    if (action === 'park')
      await term.commit(attempt, true).catch(async (error: unknown) => {
        if (errorCode(error) === 'STORE_CONSUMER_FAILED') await term.report(offset, cause, { isFull: true })
        throw error
      })
    this.unhandled.delete([offset])
    meter?.add('store_consumer_failures', 1)
    if (action === 'park') {
      logger.warn({ ...fields, code: 'STORE_EVENT_PARKED' }, `${message}; the event is parked`)
      return 'parked'
    }
    logger.error({ ...fields, code: 'STORE_CONSUMER_FAILED' }, `${message}; the consumer is paused`)
    term.end()
    return 0
  }
}
