import { AsyncLocalStorage } from 'node:async_hooks'
import { errorCode } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { CoordinationError } from '../errors.ts'
import { checkName } from '../names.ts'
import type { Hold } from './hold.ts'
import type { QueuePosition, Places } from './places.ts'

/** Options of `lock` and `semaphore`. */
export interface LockOptions {
  /** Holds the lock together with other shared holders, and never with an exclusive one. @default false */
  readonly shared?: boolean
  /** Whether to wait for a lock that is held. If false, the call rejects with COORDINATION_LOCK_HELD. @default true */
  readonly wait?: boolean
  /**
   * Whether the call waits until its release is committed. If false, it settles when `work` ends and costs one commit instead
   * of two. Other instances may then briefly find the lock held, and if this process exits without `close`, the lock may be
   * held until its session expires.
   *
   * @default true
   */
  readonly awaitRelease?: boolean
  /** Cancels the wait. Work that has started continues. */
  readonly signal?: AbortSignal
}

/** The function that runs while a lock is held. */
export type Work<T> = (hold: Hold) => T | Promise<T>

/** Running work, and the work that called it. */
interface Caller {
  readonly name: string
  readonly outer: Caller | undefined
  isDone: boolean
}

/** Locks, semaphores, elections and barriers. Each is a place in a queue. */
export class Locks {
  readonly #places: Places
  readonly #callers = new AsyncLocalStorage<Caller>()

  constructor(places: Places) {
    this.#places = places
  }

  lock<T>(name: string, work: Work<T>, options: LockOptions = {}): Promise<T> {
    return this.#hold(name, options.shared ? Number.MAX_SAFE_INTEGER : 1, work, options)
  }

  async semaphore<T>(
    name: string,
    limit: number,
    work: Work<T>,
    options: Omit<LockOptions, 'shared'> = {},
  ): Promise<T> {
    if (!Number.isSafeInteger(limit) || limit < 1)
      throw new TypeError(`limit must be a positive integer, not ${limit}`)
    return this.#hold(name, limit, work, options)
  }

  async *lead(
    name: string,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<Hold, void, undefined> {
    checkName(name)
    const request = { name: `leader/${name}`, limit: 1, waits: true }
    for (;;) {
      if (signal?.aborted) return
      let place: QueuePosition | undefined
      try {
        place = this.#places.enter(request)
        yield await raceSignal(place.turn, signal)
      } catch (error) {
        if (signal?.aborted || errorCode(error) === 'COORDINATION_CLOSED') return
        if (errorCode(error) !== 'COORDINATION_UNREACHABLE') throw error
      } finally {
        if (place !== undefined) await this.#places.leave(place)
      }
    }
  }

  async barrier(name: string, parties: number, signal: AbortSignal | undefined): Promise<void> {
    checkName(name)
    if (!Number.isSafeInteger(parties) || parties < 1)
      throw new TypeError(`parties must be a positive integer, not ${parties}`)
    const place = this.#places.enter({ name: `barrier/${name}`, parties })
    try {
      await raceSignal(place.turn, signal)
    } finally {
      void this.#places.leave(place)
    }
  }

  async #hold<T>(
    name: string,
    limit: number,
    work: Work<T>,
    { wait, awaitRelease = true, signal }: LockOptions,
  ): Promise<T> {
    checkName(name)
    const request = { name: `lock/${name}`, limit, waits: wait ?? true }
    const outer = this.#callers.getStore()
    for (let caller = outer; caller !== undefined; caller = caller.outer) {
      if (caller.name === request.name && !caller.isDone) throw nested(name)
    }
    for (;;) {
      const place = this.#places.enter(request)
      const caller: Caller = { name: request.name, outer, isDone: false }
      try {
        const hold = await raceSignal(place.turn, signal)
        // If the lock was lost before the work started, it is requested again.
        if (!hold.signal.aborted) return await this.#callers.run(caller, work, hold)
      } finally {
        caller.isDone = true
        const released = this.#places.leave(place)
        if (awaitRelease) await released
      }
    }
  }
}

function nested(name: string): CoordinationError {
  const message = `lock '${name}' is already held by the calling work; locks are not reentrant, so take it once`
  return new CoordinationError('COORDINATION_LOCK_NESTED', message, { name })
}
