import type { Trouble } from '../../../problems/problem.ts'
import type { ConsumerTerm, Step } from './consumer-term.ts'
import { failingAt } from './failing-events.ts'
import type { HandlerCall } from './handler-call.ts'

/** What a process knows of an event that it has begun to handle. The events of a batch whose call has outlasted its attempt share one. */
export interface Unhandled {
  /** For a batch, that of its first event. */
  readonly offset: number
  readonly source: Step['source']
  readonly dueMs: number
  /** The term in which it was last delivered. */
  term: ConsumerTerm
  /** The retries that it has used up. */
  failures: number
  /** When its backoff ends. This and the other times below are on the monotonic clock. */
  retryMs: number
  /** When this process last reported its failure to the leader. */
  reportedMs: number
  /** The calls that have stalled or outlasted their term. They are still running, or their results are yet to be used. */
  calls: HandlerCall[]
  /** The offsets of the events that `calls` have got. */
  offsets: readonly number[]
  /** When `calls` next use up a retry. */
  stallMs: number
  /** The milliseconds that its next call gets beyond the option `stallMs`. */
  graceMs: number
  /** `Breaker.successes` when its last call began. */
  successes: number
  /** The next retry is a call even if `calls` are still running. */
  mayOverlap: boolean
}

/** The events that a process has begun to handle. They outlast its terms, so that losing the name resets no retry and no backoff. */
export class UnhandledEvents {
  readonly #all = new Map<number, Unhandled>()

  get size(): number {
    return this.#all.size
  }

  get(offset: number): Unhandled | undefined {
    return this.#all.get(offset)
  }

  /** The record of an event that has failed or has an earlier call. Only events with the same one may share an attempt. */
  callOf(offset: number): object | undefined {
    const own = this.#all.get(offset)
    return own !== undefined && own.failures + own.calls.length > 0 ? own : undefined
  }

  /** The records whose calls have outlasted their attempts. */
  get outlasting(): Unhandled[] {
    return [...new Set(this.#all.values())].filter(({ calls }) => calls.length > 0)
  }

  /** The record for an attempt at `step`. */
  begin(term: ConsumerTerm, { source, offsets }: Step, dueMs: number): Unhandled {
    const offset = offsets[0]!
    const known = this.#all.get(offset)
    // A replay or a seek is an operator's request to start again.
    const isSame = known?.source === source && known.term.startedAt === term.startedAt
    const own: Unhandled = isSame
      ? known
      : {
          offset,
          source,
          dueMs,
          term,
          failures: 0,
          retryMs: 0,
          reportedMs: -Infinity,
          calls: [],
          offsets,
          stallMs: 0,
          graceMs: 0,
          successes: 0,
          mayOverlap: false,
        }
    own.term = term
    this.#all.set(offset, own)
    return own
  }

  /** The attempt ends, and its call continues. */
  outlasts(own: Unhandled, call: HandlerCall, offsets: readonly number[]): void {
    own.calls.push(call)
    own.mayOverlap = false
    own.offsets = offsets
    for (const offset of offsets) this.#all.set(offset, own)
  }

  delete(offsets: readonly number[]): void {
    for (const offset of offsets) this.#all.delete(offset)
  }

  /** Forgets events that were erased, parked or discarded, or that another process has handled. */
  forget(isGone: (offset: number, own: Unhandled) => boolean): void {
    for (const [offset, own] of this.#all) if (isGone(offset, own)) this.#all.delete(offset)
  }

  lagMs(wallTime: number): number {
    let most = 0
    for (const { dueMs } of this.#all.values()) most = Math.max(most, wallTime - dueMs)
    return most
  }

  /** Reports an event that keeps failing in this process. The store records the failure too. */
  trouble(consumer: string): Trouble | undefined {
    for (const { offset, offsets, failures, term, calls } of this.#all.values())
      if (failures > 0 && term.isActive)
        return failingAt(consumer, offset, calls.length > 0 && offsets.length > 1)
    return undefined
  }
}
