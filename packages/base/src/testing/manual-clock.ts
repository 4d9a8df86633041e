import type { Cancel, Clock } from '../clock.ts'
import { realImmediate } from '../real-timers.ts'

/** Options of {@link manualClock}. */
export interface ManualClockOptions {
  /** Wall-clock milliseconds since 1970 at the start. @default 1_767_225_600_000, the first moment of 2026 */
  readonly wallTime?: number
}

/** A clock that advances only when the test advances it. */
export interface ManualClock extends Clock {
  /**
   * Advances the clock by `ms` milliseconds. Due timers fire in deadline order, and in creation order for equal deadlines,
   * including timers that callbacks set. Pending promise jobs run before each timer and after the last.
   */
  advance(ms: number): Promise<void>
  /** Advances the clock until `work` settles, and returns its result. @throws Error if that takes longer than `maxMs` */
  settle<Value>(work: Promise<Value>, maxMs?: number): Promise<Value>
  /** The number of pending timers. */
  readonly pendingTimers: number
}

/** Milliseconds by which `settle` advances between checks. */
const stepMs = 10

interface Timer {
  readonly at: number
  readonly callback: () => void
}

/** Creates a clock for tests. It starts at 0. */
export function manualClock({ wallTime = Date.UTC(2026, 0) }: ManualClockOptions = {}): ManualClock {
  let now = 0
  const timers = new Set<Timer>()

  function nextDue(until: number): Timer | undefined {
    let next: Timer | undefined
    for (const timer of timers) {
      if (timer.at <= until && (next === undefined || timer.at < next.at)) next = timer
    }
    return next
  }

  const clock: ManualClock = {
    now: () => now,
    // Wall time is in whole milliseconds, even if the clock advances by fractions.
    wallTime: () => Math.floor(wallTime + now),
    setTimer(delayMs, callback): Cancel {
      const timer = { at: now + Math.max(0, delayMs), callback }
      timers.add(timer)
      return () => timers.delete(timer)
    },
    async advance(ms) {
      const until = now + ms
      await promiseJobs()
      for (let timer = nextDue(until); timer !== undefined; timer = nextDue(until)) {
        timers.delete(timer)
        now = timer.at
        timer.callback()
        await promiseJobs()
      }
      now = until
    },
    async settle(work, maxMs = 60_000) {
      const progress = { isSettled: false }
      const settled = work.finally(() => (progress.isSettled = true))
      settled.catch(() => undefined)
      for (const endMs = now + maxMs; !progress.isSettled; await clock.advance(stepMs)) {
        if (now > endMs) throw new Error(`the promise did not settle within ${maxMs} ms of virtual time`)
      }
      return settled
    },
    get pendingTimers() {
      return timers.size
    },
  }
  return clock
}

/** Resolves after every promise job that is ready, and every one those make ready. */
function promiseJobs(): Promise<void> {
  return new Promise((resolve) => {
    realImmediate(resolve)
  })
}
