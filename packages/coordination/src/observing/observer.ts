import { channel } from 'node:diagnostics_channel'
import type { Clock } from '@quorate/base'
import { defer } from '@quorate/base/internal'
import type { CoordinationMetrics } from './metrics.ts'

/** A lock of an instance; `name` is as in `queues()`. */
interface LockEvent {
  readonly instance: string
  readonly name: string
  readonly token: number
}

/** The messages published on `node:diagnostics_channel`, by channel name. */
export interface CoordinationEvents {
  readonly 'quorate:coordination:acquired': LockEvent & { readonly waitedMs: number }
  readonly 'quorate:coordination:released': LockEvent & { readonly heldMs: number }
  readonly 'quorate:coordination:session-lost': { readonly instance: string; readonly error: Error }
}

/** The observed state of one place in a queue. */
export interface Observed {
  readonly name: string
  /** Since when it waits, or is held. */
  sinceMs: number
  /** Undefined while it waits. */
  token: number | undefined
}

const acquired = publisherOf('quorate:coordination:acquired')
const released = publisherOf('quorate:coordination:released')
const sessionLost = publisherOf('quorate:coordination:session-lost')

/** Reports an instance's held and awaited locks to metrics and subscribers. */
export class Observer {
  readonly #instance: string
  readonly #clock: Clock
  readonly #metrics: CoordinationMetrics | undefined
  #waiting = 0
  #held = 0

  constructor(instance: string, clock: Clock, metrics: CoordinationMetrics | undefined) {
    this.#instance = instance
    this.#clock = clock
    this.#metrics = metrics
  }

  entered(name: string): Observed {
    this.#count(1, 0)
    return { name, sinceMs: this.#clock.now(), token: undefined }
  }

  acquired(place: Observed, token: number): void {
    const waitedMs = this.#clock.now() - place.sinceMs
    place.sinceMs += waitedMs
    place.token = token
    this.#count(-1, 1)
    this.#metrics?.record('coordination_wait_ms', waitedMs)
    acquired({ instance: this.#instance, name: place.name, token, waitedMs })
  }

  left({ name, sinceMs, token }: Observed): void {
    if (token === undefined) return this.#count(-1, 0)
    const heldMs = this.#clock.now() - sinceMs
    this.#count(0, -1)
    this.#metrics?.record('coordination_hold_ms', heldMs)
    released({ instance: this.#instance, name, token, heldMs })
  }

  sessionLost(error: Error): void {
    this.#metrics?.add('coordination_sessions_lost', 1)
    sessionLost({ instance: this.#instance, error })
  }

  sessions(count: number): void {
    this.#metrics?.set('coordination_sessions', count)
  }

  #count(waiting: number, held: number): void {
    this.#waiting += waiting
    this.#held += held
    this.#metrics?.set('coordination_waiting', this.#waiting)
    this.#metrics?.set('coordination_held', this.#held)
  }
}

function publisherOf<Name extends keyof CoordinationEvents>(
  name: Name,
): (event: CoordinationEvents[Name]) => void {
  const events = channel(name)
  return (event) => {
    // A subscriber may take a lock, which must not happen in the middle of a step.
    if (events.hasSubscribers) defer.microtask(() => events.publish(event))
  }
}
