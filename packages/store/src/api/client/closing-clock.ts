import type { Clock } from '@quorate/base'

/**
 * A clock whose pending timers fire when the client closes. It is for the pauses of polls and retries: each loop then finds the client
 * closed at once, and no timer keeps the process alive.
 */
export function closingClock(clock: Clock, closed: AbortSignal): Clock {
  const pending = new Set<() => void>()
  // A copy, because a callback may set another timer.
  closed.addEventListener('abort', () => Array.from(pending).forEach((fire) => fire()), { once: true })
  return {
    now: () => clock.now(),
    wallTime: () => clock.wallTime(),
    setTimer(delayMs, callback) {
      const fire = (): void => {
        if (!pending.delete(fire)) return
        cancel()
        callback()
      }
      const cancel = clock.setTimer(delayMs, fire)
      pending.add(fire)
      return () => {
        pending.delete(fire)
        cancel()
      }
    },
  }
}
