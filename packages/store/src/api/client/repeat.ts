import type { Cancel, Clock } from '@quorate/base'

/** Calls `action` after `delayMs` and then every `intervalMs`, until it is cancelled. */
export function repeat(clock: Clock, delayMs: number, intervalMs: number, action: () => void): Cancel {
  const tick = (): void => {
    cancel = clock.setTimer(intervalMs, tick)
    action()
  }
  let cancel = clock.setTimer(delayMs, tick)
  return () => cancel()
}
