import { type Clock, systemClock } from '@quorate/base'

interface Timer {
  readonly atMs: number
  readonly callback: () => void
}

/** A clock that advances with the work, so that the same timers fire in each run, however slow it is. */
export class WorkClock implements Clock {
  readonly #timers = new Set<Timer>()
  #nowMs = 0
  #earliestMs = Infinity

  readonly now = (): number => this.#nowMs

  readonly wallTime = (): number => Date.UTC(2026, 0) + Math.floor(this.#nowMs)

  readonly setTimer: Clock['setTimer'] = (delayMs, callback) => {
    if (delayMs <= 0) return systemClock.setTimer(0, callback)
    const timer = { atMs: this.#nowMs + delayMs, callback }
    this.#timers.add(timer)
    this.#earliestMs = Math.min(this.#earliestMs, timer.atMs)
    return () => this.#timers.delete(timer)
  }

  advance(ms: number): void {
    this.#nowMs += ms
    if (this.#nowMs < this.#earliestMs) return
    this.#earliestMs = Infinity
    for (const timer of this.#timers)
      if (timer.atMs > this.#nowMs) this.#earliestMs = Math.min(this.#earliestMs, timer.atMs)
      else systemClock.setTimer(0, () => this.#timers.delete(timer) && timer.callback())
  }

  /** Lets time pass during `task`, which waits for timers. */
  async during<Result>(task: Promise<Result>): Promise<Result> {
    const ticks = setInterval(() => this.advance(2), 1)
    return task.finally(() => clearInterval(ticks))
  }
}
