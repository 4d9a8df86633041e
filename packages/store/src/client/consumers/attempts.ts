import { backoffMs, type Cancel } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { bounds, type Trouble } from '../../problems/problem.ts'
import type { ConsumerEvents, ReadEvent } from './consumer-events.ts'
import { HandlerCommands } from './consumer-requests.ts'
import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { ConsumerTerm, Step } from './consumer-term.ts'
import type { Delivery } from './consumer.ts'
import { failingAt } from './failing-events.ts'

/** What a process uses in one term. */
export interface TermParts {
  readonly ports: ConsumerPorts
  readonly spec: ConsumerSpec
  readonly term: ConsumerTerm
  readonly events: ConsumerEvents
  readonly attempts: Attempts
}

/** One call of the handler. */
export interface Attempt extends Step {
  readonly events: readonly ReadEvent[]
  /** Runs before the handler, and fails the attempt if it throws. */
  readonly check?: () => void
}

/** The result of an attempt. A number is the delay in milliseconds before the events are read and tried again. */
export type Outcome = 'handled' | 'parked' | number

type Failure = { readonly cause: unknown }

/** An event that this process has begun to handle. */
interface Unhandled {
  readonly dueMs: number
  failures: number
  /** The term in which it was last delivered. */
  term?: ConsumerTerm
  /** When this process last reported the event's failure to the leader. */
  reportedMs?: number
  /** A call that had stalled has returned after all. */
  hasReturned: boolean
}

const maxBackoffMs = 60_000
/** The most events in a page. */
const maxBatch = 512
const timedOut = Symbol('timed out')

/** Calls the handler, and decides what follows a failure. It outlasts the terms of a process, so that losing the name resets no retry. */
export class Attempts {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  /** By offset; for a batch, that of its first event. */
  readonly #unhandled = new Map<number, Unhandled>()
  readonly #timers = new Set<Cancel>()
  #size: number
  /** The number of next events to deliver one by one, after a batch has stalled. */
  #singles = 0

  constructor(ports: ConsumerPorts, spec: ConsumerSpec) {
    this.#ports = ports
    this.#spec = spec
    this.#size = this.#maxSize
  }

  /** The most events for the next call. A failure halves it and a success doubles it, which isolates a bad event. */
  get size(): number {
    return this.#singles > 0 ? 1 : this.#size
  }

  get lagMs(): number {
    const nowMs = this.#ports.clock.wallTime()
    return [...this.#unhandled.values()].reduce((most, { dueMs }) => Math.max(most, nowMs - dueMs), 0)
  }

  /**
   * Reports an event that keeps failing in this process. The store records the failure too, unless its leader
   * runs release 9bc87017.
   */
  get trouble(): Trouble | undefined {
    const [offset] =
      [...this.#unhandled].find(([, { failures, term }]) => failures > 0 && term?.isActive) ?? []
    return offset === undefined ? undefined : failingAt(this.#spec.name, offset)
  }

  has(offset: number): boolean {
    return this.#unhandled.has(offset)
  }

  /** Forgets the failures of events that were erased, or that another process has handled. */
  forget(isGone: (offset: number) => boolean): void {
    for (const offset of this.#unhandled.keys()) if (isGone(offset)) this.#unhandled.delete(offset)
  }

  /** Stops waiting for handlers that never return. */
  close(): void {
    for (const cancel of this.#timers) cancel()
  }

  /** Calls the handler once. @throws STORE_CONSUMER_FAILED, and an outage that a call of the consumer has met */
  async deliver({ term, events }: TermParts, attempt: Attempt): Promise<Outcome> {
    const { offset, timeMs } = attempt.events[0]!.event
    const isAlone = attempt.events.length === 1
    const own = this.#unhandled.get(offset) ?? {
      dueMs: attempt.dueMs ?? timeMs,
      failures: 0,
      hasReturned: false,
    }
    this.#unhandled.set(offset, own)
    own.term = term
    if (own.hasReturned && isAlone) return term.finish(attempt).then(() => this.#handled(offset))
    const readAt = Math.min(...attempt.events.map((each) => each.readAt))
    const calls = new HandlerCommands(this.#ports, { ...term.advanceOf(attempt), readAt }, () =>
      events.assertUnchanged(attempt.events),
    )
    const returned = this.#call(attempt, calls, term.signal)
    const result = await this.#within(this.#spec.stallMs, returned)
    // The handler may have timed out in a command that waits for a leader. That command may still commit, so
    // wait for its outcome.
    if (result === timedOut) await calls.settled()
    const failure = result === timedOut ? this.#stalled(offset) : result
    if (calls.hasCommitted) {
      term.committed(attempt)
      if (failure !== undefined) await this.#failedAfterCommit(term, offset, failure)
      if (result === timedOut) term.end()
      return this.#handled(offset)
    }
    if (calls.outage !== undefined) throw calls.outage
    if (failure === undefined) return term.finish(attempt).then(() => this.#handled(offset))
    if (result !== timedOut) return term.isActive ? this.#failed(term, attempt, own, failure) : 0
    // Retry the events of a stalled batch one by one. Halving the batch would cost `stallMs` for each step.
    if (!isAlone) this.#singles = attempt.events.length
    void returned.then(
      (late) => (own.hasReturned ||= isAlone && late === undefined && calls.outage === undefined),
    )
    const outcome = await this.#failed(term, attempt, own, failure).finally(() => term.end())
    // Wait before the retry, so that another process can take over. Until one does, the stalled call can still commit.
    if (typeof outcome === 'number') await this.#within(1.5 * this.#spec.leaseMs, returned)
    return outcome
  }

  get #maxSize(): number {
    return Math.min(this.#spec.batch ?? 1, maxBatch)
  }

  async #call(
    { events, check }: Attempt,
    calls: HandlerCommands,
    signal: AbortSignal,
  ): Promise<Failure | undefined> {
    const { name, handler, batch } = this.#spec
    let failure: Failure | undefined
    try {
      check?.()
      const given = events.map(({ event }) => event)
      await this.#ports.tracer.handler(name, given, () =>
        handler(batch ? given : given[0]!, new CurrentDelivery(calls, signal)),
      )
    } catch (cause) {
      failure = { cause }
    }
    await calls.end()
    return failure ?? calls.lateFailure
  }

  #within<Result>(ms: number, work: Promise<Result>): Promise<Result | typeof timedOut> {
    if (ms === Infinity) return work
    return new Promise((resolve) => {
      const end = (result: Result | typeof timedOut): void => {
        cancel()
        this.#timers.delete(cancel)
        resolve(result)
      }
      const cancel = this.#ports.clock.setTimer(ms, () => end(timedOut))
      this.#timers.add(cancel)
      void work.then(end)
    })
  }

  #handled(offset: number): Outcome {
    this.#unhandled.delete(offset)
    this.#singles = Math.max(0, this.#singles - 1)
    this.#size = Math.min(2 * this.#size, this.#maxSize)
    return 'handled'
  }

  #stalled(offset: number): Failure {
    const { name, stallMs } = this.#spec
    const code = 'STORE_CONSUMER_STALLED'
    const message = `the handler of the consumer ${JSON.stringify(name)} has run for over ${stallMs} ms (stallMs), so another process may take over`
    this.#ports.logger.warn({ code, consumer: name, offset }, message)
    return { cause: Object.assign(new Error(message), { code }) }
  }

  #failedAfterCommit(term: ConsumerTerm, offset: number, { cause }: Failure): Promise<void> {
    const { logger, meter } = this.#ports
    meter?.add('store_consumer_failures', 1)
    logger.error(
      { code: 'STORE_CONSUMER_FAILED', err: cause, consumer: this.#spec.name, offset },
      'the handler of a consumer has failed after its command was committed; the event is not retried',
    )
    this.#unhandled.delete(offset)
    return term.report(offset, cause)
  }

  /** @throws STORE_CONSUMER_FAILED */
  async #failed(term: ConsumerTerm, attempt: Attempt, own: Unhandled, failure: Failure): Promise<Outcome> {
    const { clock, random, logger, meter } = this.#ports
    const { name, retries, onFailure, backoffMs: minMs } = this.#spec
    const offset = attempt.offsets[0]!
    const { length } = attempt.offsets
    const fields = { err: failure.cause, consumer: name, offset }
    this.#size = Math.ceil(length / 2)
    if (length > 1) {
      logger.warn(fields, 'the handler of a consumer has failed; splitting its batch')
      return 0
    }
    const failures = own.failures++
    if (failures < retries) {
      logger.warn(fields, 'the handler of a consumer has failed; retrying')
      // Repeat the report now and then: the leader keeps the message only in memory, so a new leader lacks it.
      if (clock.now() - (own.reportedMs ?? -Infinity) >= bounds.stallMs) {
        own.reportedMs = clock.now()
        await term.report(offset, failure.cause)
      }
      return backoffMs(failures, random, { minMs, maxMs: Math.max(maxBackoffMs, minMs) })
    }
    const action = attempt.source === 'replay' ? 'park' : onFailure
    const message = `the handler of the consumer ${JSON.stringify(name)} has failed at offset ${offset}`
    await term.report(offset, failure.cause, action === 'pause')
    if (action === 'stop')
      throw new StoreError(
        'STORE_CONSUMER_FAILED',
        `${message}: ${String(failure.cause)}`,
        { offset },
        failure,
      )
    if (action === 'park') await term.commit(attempt, true)
    this.#unhandled.delete(offset)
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

/** Most handlers call no command, so the commands are made on first use. */
class CurrentDelivery implements Delivery<any> {
  readonly signal: AbortSignal
  readonly #calls: HandlerCommands

  constructor(calls: HandlerCommands, signal: AbortSignal) {
    this.#calls = calls
    this.signal = signal
  }

  get execute(): Delivery<any>['execute'] {
    return this.#calls.commands.execute
  }

  get attempt(): Delivery<any>['attempt'] {
    return this.#calls.commands.attempt
  }
}
