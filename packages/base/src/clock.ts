import { realImmediate, realNow, realTimeout, realWallTime } from './real-timers.ts'

/** Cancels a timer or subscription. Calling it twice, or too late, does nothing. */
export type Cancel = () => void

/** The time port, which tests and the simulator replace. */
export interface Clock {
  /** Milliseconds on a monotonic clock. Only differences are meaningful. */
  now(): number
  /** Whole wall-clock milliseconds since 1970. It may jump, so use it for timestamps and never for a timeout. */
  wallTime(): number
  /** Calls `callback` once, `delayMs` from now, unless cancelled. Never calls it synchronously. */
  setTimer(delayMs: number, callback: () => void): Cancel
}

/** Randomness as a port: uniform in [0, 1). */
export type Random = () => number

/** The longest delay of `setTimeout`; a longer one fires immediately. */
const longestTimeoutMs = 2 ** 31 - 1

/** The system clock. It ignores the fake timers of test frameworks. */
export const systemClock: Clock = machineClock({ keepsProcess: true })

/** The system clock for background work: its timers do not keep the process alive. */
export const backgroundClock: Clock = machineClock({ keepsProcess: false })

function machineClock({ keepsProcess }: { readonly keepsProcess: boolean }): Clock {
  const clock: Clock = {
    now: realNow,
    wallTime: realWallTime,
    setTimer(delayMs, callback) {
      if (delayMs > longestTimeoutMs) {
        let cancel = clock.setTimer(longestTimeoutMs, () => {
          cancel = clock.setTimer(delayMs - longestTimeoutMs, callback)
        })
        return () => cancel()
      }
      // An unreferenced immediate does not wake the event loop, so it would wait for the next unrelated event.
      if (delayMs <= 0 && keepsProcess) {
        // setTimeout waits at least a millisecond, which is too long for work that only yields between steps.
        return realImmediate(callback)
      }
      return realTimeout(callback, delayMs, keepsProcess)
    },
  }
  return clock
}

/** The system's random number generator. It is not cryptographically secure. */
export const systemRandom: Random = () => Math.random()

/** Resolves after `delayMs` on `clock`. Rejects with the signal's reason as soon as `signal` aborts. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason as Error)
    const cancel = clock.setTimer(delayMs, () => {
      signal?.removeEventListener('abort', abort)
      resolve()
    })
    function abort(): void {
      cancel()
      reject(signal?.reason as Error)
    }
    signal?.addEventListener('abort', abort, { once: true })
  })
}
