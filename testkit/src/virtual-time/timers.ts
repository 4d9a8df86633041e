/** Puts the timers and the clocks of the process on the virtual event loop. */
import { AsyncResource } from 'node:async_hooks'
import timers from 'node:timers'
import timerPromises from 'node:timers/promises'
import { promisify } from 'node:util'
import type { EventLoop, LoopEvent } from './event-loop.ts'

type Callback = (...parameters: unknown[]) => void

/** Stands for Node's `Timeout` and `Immediate`. */
class Timer {
  readonly #loop: EventLoop
  readonly #delayMs: number
  #event: LoopEvent
  #isCleared = false

  constructor(loop: EventLoop, callback: () => void, delayMs: number) {
    this.#loop = loop
    this.#delayMs = delayMs
    const context = new AsyncResource('Timeout')
    this.#event = loop.schedule(() => context.runInAsyncScope(callback), delayMs)
  }

  refresh(): this {
    if (this.#isCleared) return this
    this.#loop.cancel(this.#event)
    this.#event = this.#loop.schedule(this.#event.run, this.#delayMs, this.hasRef())
    return this
  }

  hasRef(): boolean {
    return this.#event.keepsProcess
  }

  ref(): this {
    this.#event.keepsProcess = true
    this.#loop.wake()
    return this
  }

  unref(): this {
    this.#event.keepsProcess = false
    return this
  }

  [Symbol.dispose](): void {
    this.#isCleared = true
    this.#loop.cancel(this.#event)
  }
}

export function replaceTimers(loop: EventLoop): void {
  // As in Node.js, a timeout takes at least a millisecond, and one that overflows takes that too. Where events take no time, it may be shorter.
  const delayOf = (ms = 0): number => Math.max(ms < 2 ** 31 ? ms : 0, loop.eventMs > 0 ? 1 : 0)
  const clear = (timer?: Partial<Disposable> | null): void => timer?.[Symbol.dispose]?.()
  const callbacks = {
    setTimeout: (callback: Callback, ms?: number, ...rest: unknown[]): Timer =>
      new Timer(loop, () => callback(...rest), delayOf(ms)),
    setImmediate: (callback: Callback, ...rest: unknown[]): Timer =>
      new Timer(loop, () => callback(...rest), 0),
    setInterval(callback: Callback, ms?: number, ...rest: unknown[]): Timer {
      const timer: Timer = callbacks.setTimeout(() => {
        timer.refresh()
        callback(...rest)
      }, ms)
      return timer
    },
    clearTimeout: clear,
    clearImmediate: clear,
    clearInterval: clear,
  }
  const promises = {
    setTimeout: (ms?: number, value?: unknown, options?: timers.TimerOptions): Promise<unknown> =>
      wait(loop, delayOf(ms), value, options),
    setImmediate: (value?: unknown, options?: timers.TimerOptions): Promise<unknown> =>
      wait(loop, 0, value, options),
    async *setInterval(ms?: number, value?: unknown, options?: timers.TimerOptions): AsyncGenerator {
      for (;;) yield await promises.setTimeout(ms, value, options)
    },
  }
  for (const name of ['setTimeout', 'setImmediate'] as const)
    Object.assign(callbacks[name], { [promisify.custom]: promises[name] })
  Object.assign(globalThis, callbacks)
  Object.assign(timers, callbacks)
  Object.assign(timerPromises, promises)
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController()
    const abort = (): void =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'))
    callbacks.setTimeout(abort, ms).unref()
    return controller.signal
  }
}

function wait(
  loop: EventLoop,
  delayMs: number,
  value: unknown,
  { signal, ref }: timers.TimerOptions = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const event = loop.schedule(finish, delayMs, ref)
    function finish(): void {
      signal?.removeEventListener('abort', abort)
      resolve(value)
    }
    function abort(): void {
      loop.cancel(event)
      const error = new Error('The operation was aborted', { cause: signal?.reason })
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }))
    }
    if (signal?.aborted) abort()
    else signal?.addEventListener('abort', abort, { once: true })
  })
}

export function replaceClocks(loop: EventLoop, startMs: number): void {
  performance.now = () => loop.nowMs
  Date.now = () => startMs + Math.floor(loop.nowMs)
  // Without another thread, this is a synchronous sleep.
  Atomics.wait = (_array, _index, _value, ms = Infinity) => {
    if (ms === Infinity) throw new Error('no other thread can end this wait')
    loop.block(ms)
    return 'timed-out'
  }
  // oxlint-disable-next-line no-extend-native -- Libraries recognize a date by comparing its constructor with `Date`.
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    construct: (original, parameters, target) =>
      Reflect.construct(original, parameters.length > 0 ? parameters : [original.now()], target),
  })
}
