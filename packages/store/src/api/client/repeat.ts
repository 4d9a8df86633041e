import type { Cancel, Clock } from '@quorate/base'

/** Calls `action` after `delayMs` and then every `intervalMs`, until it is cancelled. */
export function repeat(clock: Clock, delayMs: number, intervalMs: number, action: () => void): Cancel {
  let cancel = clock.setTimer(delayMs, () => {
    action()
    cancel = repeat(clock, intervalMs, intervalMs, action)
  })
  return () => cancel()
}
