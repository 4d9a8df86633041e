import { type Clock, systemClock } from '@quorate/base'

/** A clock that starts shortly after the fixtures were written. On an earlier day, a store would find its data in the future. */
export function fixtureClock(): Clock {
  const shiftMs = Date.UTC(2027, 0, 1) - systemClock.wallTime()
  return { ...systemClock, wallTime: () => systemClock.wallTime() + shiftMs }
}
