import type { Clock } from '@quorate/base'
import type { End } from './wires.ts'

/** The wall clocks of servers and clients. They can jump, while every timer keeps its time. */
export class WallClocks {
  readonly #errors = new Map<End, number>()
  #commonMs = 1_800_000_000_000

  of(end: End, clock: Clock): Clock {
    return {
      now: () => clock.now(),
      setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
      wallTime: () => clock.now() + this.#commonMs + (this.#errors.get(end) ?? 0),
    }
  }

  set(end: End, errorMs: number): void {
    this.#errors.set(end, errorMs)
  }

  advanceAll(ms: number): void {
    this.#commonMs += ms
  }
}
