import { type Clock, sleep } from '@quorate/base'
import { inTurns } from '../delta-applier/in-turns.ts'
import type { Replica } from './replica.ts'

/** Reviews, at intervals, the leaders that have a follower which lags, or is active outside the ISR. Settled leaders cost nothing. */
export class LeaderReviews {
  readonly #clock: Clock
  readonly #intervalMs: number
  readonly #signal: AbortSignal
  readonly #onError: (error: unknown) => void
  #unsettled = new Set<Replica>()
  #isRunning = false

  constructor(clock: Clock, intervalMs: number, signal: AbortSignal, onError: (error: unknown) => void) {
    this.#clock = clock
    this.#intervalMs = intervalMs
    this.#signal = signal
    this.#onError = onError
  }

  add(replica: Replica): void {
    this.#unsettled.add(replica)
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    const turns = { clock: this.#clock, signal: this.#signal }
    this.#isRunning = true
    try {
      while (this.#unsettled.size > 0) {
        await sleep(turns.clock, this.#intervalMs, turns.signal)
        const due = this.#unsettled
        this.#unsettled = new Set()
        await inTurns(due, (replica) => replica.review(), turns)
      }
      this.#isRunning = false
    } catch (error) {
      if (!turns.signal.aborted) this.#onError(error)
    }
  }
}
