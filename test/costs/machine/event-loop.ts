/**
 * An event loop in virtual time, for a whole process.
 *
 * A manual clock is not enough for a voter: its log uses the real disk and the system clock, so the speed of the machine would
 * decide the order of events. Here I/O takes no time, and its results arrive in the order in which it began.
 */
import { setImmediate as afterPromiseJobs } from 'node:timers/promises'

interface Timer {
  readonly atMs: number
  readonly callback: () => void
  unref(): Timer
}

const maxMs = 3_600_000
const maxEvents = 2_000_000

let nowMs = 0
let isRunning = false
/** The next one is last. */
const timers: Timer[] = []
const transfers: Promise<unknown>[] = []

function schedule(callback: () => void, delayMs = 0): Timer {
  const timer: Timer = { atMs: nowMs + Math.max(0, delayMs), callback, unref: () => timer }
  timers.splice(timers.findLastIndex(({ atMs }) => atMs > timer.atMs) + 1, 0, timer)
  return timer
}

function cancel(timer: Timer): void {
  const index = timers.indexOf(timer)
  if (index >= 0) timers.splice(index, 1)
}

/** Call it before Quorate is loaded, which captures these functions. */
export function replaceTimers(): void {
  Object.assign(globalThis, {
    setTimeout: schedule,
    setImmediate: schedule,
    clearTimeout: cancel,
    clearImmediate: cancel,
  })
  performance.now = () => nowMs
  Date.now = () => Date.UTC(2026, 0) + Math.floor(nowMs)
}

/** Holds the loop until `io` has settled, and passes its result on as an event. */
export function inOrder<Value>(io: Promise<Value>): Promise<Value> {
  if (!isRunning) return io
  transfers.push(Promise.allSettled([io]))
  return new Promise((resolve) => schedule(() => resolve(io)))
}

/** Runs `work` from time 0, and discards the timers that it leaves. @throws Error if it does not finish */
export async function inVirtualTime(work: () => Promise<void>): Promise<void> {
  nowMs = 0
  timers.length = 0
  isRunning = true
  const progress = { isSettled: false }
  const result = work()
  void Promise.allSettled([result]).then(() => (progress.isSettled = true))
  try {
    for (let events = 0; ; events += 1) {
      await afterPromiseJobs()
      while (transfers.length > 0) await transfers.pop()
      if (progress.isSettled) return await result
      const timer = timers.pop()
      if (timer === undefined || timer.atMs > maxMs || events > maxEvents)
        throw new Error(`the program has not finished after ${nowMs} ms and ${events} events`)
      nowMs = timer.atMs
      timer.callback()
    }
  } finally {
    isRunning = false
  }
}
