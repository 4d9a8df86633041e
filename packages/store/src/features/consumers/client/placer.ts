import { inspect } from 'node:util'
import type { StoredEvent } from '../../../schema/definition/events.ts'
import { shelvedMs } from '../../../state-machine/system/pending-events.ts'
import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { Failure } from './handler-call.ts'

/** Where an event belongs in the schedule. */
export interface Place {
  readonly key?: unknown
  /** Never before the event's own time, so that a deadline in the past adds nothing to the lag. */
  readonly dueMs: number
}

/** The start of the year 2001. Durations, and times in seconds, are less. */
const plausibleMs = Date.UTC(2001, 0)

/** Calls `key` or `dueAt`, and checks the result. */
export class Placer {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  #hasWarned = false

  constructor(ports: ConsumerPorts, spec: ConsumerSpec) {
    this.#ports = ports
    this.#spec = spec
  }

  /** @returns a failure if the function throws, or returns an invalid value */
  placeOf(event: StoredEvent): Place | Failure {
    const { key, dueAt } = this.#spec
    const timeMs = Math.ceil(event.timeMs)
    let value: unknown
    try {
      value = (key ?? dueAt)!(event)
    } catch (cause) {
      return { cause }
    }
    if (key && ['string', 'number', 'bigint'].includes(typeof value)) return { key: value, dueMs: timeMs }
    if (dueAt && typeof value === 'number' && Number.isSafeInteger(Math.ceil(value))) {
      // A store whose own clock is that early, as in a test, has such deadlines.
      if (value !== 0 && value < Math.min(plausibleMs, event.timeMs)) this.#warn(event.offset, value)
      return { dueMs: Math.min(shelvedMs - 1, Math.max(timeMs, Math.ceil(value))) }
    }
    const expected = key
      ? 'key must return a string or a number'
      : 'dueAt must return milliseconds since 1970'
    return { cause: new TypeError(`${expected}, not ${inspect(value, { depth: 0 })}`) }
  }

  #warn(offset: number, value: number): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    const { name: consumer } = this.#spec
    const message = `dueAt of the consumer ${JSON.stringify(consumer)} has returned ${value}, which is before the year 2001, so the event is due at once. Return milliseconds since 1970, not a duration or seconds`
    this.#ports.logger.warn({ code: 'STORE_DEADLINE_IMPLAUSIBLE', consumer, offset }, message)
  }
}
