import { type Clock, sleep } from '@quorate/base'
import { inTurns } from '../../delta-applier/in-turns.ts'
import type { Replica } from './replica.ts'

/** Reviews each leader within an interval after its deadline. A leader without one costs nothing. */
export class LeaderReviews {
  readonly #clock: Clock
  readonly #intervalMs: number
  readonly #signal: AbortSignal
  readonly #onError: (error: unknown) => void
  readonly #deadlines = new Map<Replica, number>()
  #isRunning = false

  constructor(clock: Clock, intervalMs: number, signal: AbortSignal, onError: (error: unknown) => void) {
    this.#clock = clock
    this.#intervalMs = intervalMs
    this.#signal = signal
    this.#onError = onError
  }

  /** An earlier deadline stays, because its review finds the next. */
  add(replica: Replica, deadlineMs: number): void {
    if (deadlineMs < (this.#deadlines.get(replica) ?? Infinity)) this.#deadlines.set(replica, deadlineMs)
    if (!this.#isRunning) void this.#run()
  }

  remove(replica: Replica): void {
    this.#deadlines.delete(replica)
  }

  async #run(): Promise<void> {
    const turns = { clock: this.#clock, signal: this.#signal }
    this.#isRunning = true
    try {
      while (this.#deadlines.size > 0) {
        await sleep(turns.clock, this.#intervalMs, turns.signal)
        const nowMs = turns.clock.now()
        const urgent: Replica[] = []
        const due: Replica[] = []
        const select = ([replica, deadlineMs]: [Replica, number]): void => {
          if (deadlineMs > nowMs || !this.#deadlines.delete(replica)) return
          if (replica.hasUncommitted) urgent.push(replica)
          else due.push(replica)
        }
        await inTurns(this.#deadlines, select, turns)
        await inTurns(urgent.concat(due), (replica) => replica.review(), turns)
      }
      this.#isRunning = false
    } catch (error) {
      if (!turns.signal.aborted) this.#onError(error)
    }
  }
}
