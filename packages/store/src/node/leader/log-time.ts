import type { Clock, Logger } from '@quorate/base'
import { bounds, maxSkewMs, type Trouble } from '../../problems/problem.ts'

/** Times that differ by more than this are not clock skew. */
const farMs = 3_600_000
/** Jumps that are remembered. */
const maxJumps = 16

/**
 * Chooses the time of the next batch: the leader's clock, but not before the previous batch.
 *
 * The exception undoes a clock that was far ahead. If the log's time has jumped from before the leader's clock to far beyond it,
 * the jump was wrong, and the time returns to the clock. A clock that is behind the whole log never takes the time back.
 */
export class LogTime {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #jumps: { readonly fromMs: number; readonly toMs: number }[] = []
  #lastMs = 0
  /** The lead of the wall clock over the monotonic one, at the last batch of this node. */
  #offsetMs: number
  #hasWarned = false

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = clock
    this.#logger = logger
    this.#offsetMs = clock.wallTime() - clock.now()
  }

  /** For the leader: the time stands still until its clock has caught up with the log. */
  get trouble(): Trouble | undefined {
    const wallMs = this.#clock.wallTime()
    const aheadMs = this.#lastMs - wallMs
    if (aheadMs <= maxSkewMs || (aheadMs > farMs && this.#undoesJump(wallMs))) return undefined
    const message =
      `the log is ${Math.round(aheadMs / 1_000)} s ahead of the leader's clock, so all writes get the time ${new Date(this.#lastMs).toISOString()}. Deadlines before it are due at once, and those that count from a write are late. ` +
      `Correct that clock. If it is right, an earlier one was ahead: ${aheadMs > farMs ? 'call advanceStore' : 'wait until that time'}`
    return { code: 'STORE_LOG_TIME_AHEAD', message, afterMs: bounds.outageMs }
  }

  /** A batch with this time was committed. @param isGap - the batches before it were not seen */
  passed(timeMs: number, isGap = false): void {
    if (!isGap && this.#lastMs > 0 && timeMs - this.#lastMs > farMs)
      if (this.#jumps.push({ fromMs: this.#lastMs, toMs: timeMs }) > maxJumps) this.#jumps.shift()
    this.#lastMs = timeMs
  }

  /** The time of the batch after one with `lastMs`. */
  next(lastMs: number): number {
    const wallMs = this.#clock.wallTime()
    const offsetMs = wallMs - this.#clock.now()
    if (offsetMs - this.#offsetMs > farMs && wallMs - lastMs > farMs)
      this.#warn(lastMs, wallMs, 'this clock has jumped ahead, and idempotency keys expire by it')
    this.#offsetMs = offsetMs
    if (lastMs - wallMs <= farMs) {
      this.#hasWarned = false
      return Math.max(lastMs, wallMs)
    }
    if (this.#undoesJump(wallMs)) {
      this.#warn(lastMs, wallMs, 'an earlier write had a clock that was ahead, so the time goes back')
      return wallMs
    }
    this.#warn(
      lastMs,
      wallMs,
      'the time stands still. Correct this clock, or if it is right, call advanceStore',
    )
    return lastMs
  }

  #undoesJump(wallMs: number): boolean {
    return this.#jumps.some(({ fromMs, toMs }) => fromMs - farMs <= wallMs && wallMs < toMs - farMs)
  }

  #warn(logMs: number, wallMs: number, consequence: string): void {
    const isBehind = wallMs < logMs
    if (isBehind && this.#hasWarned) return
    this.#hasWarned = isBehind
    const seconds = Math.round(Math.abs(wallMs - logMs) / 1_000)
    const message = `the leader's clock is ${seconds} s ${isBehind ? 'behind' : 'ahead of'} the time of the log: ${consequence}`
    this.#logger.warn({ code: 'STORE_CLOCK_SKEW', logMs, wallMs }, message)
  }
}

/** The time of a batch that an operator's call writes after one with `lastMs`. It trusts a clock that is far behind. */
export function correctedTime(lastMs: number, wallMs: number): number {
  return lastMs - wallMs > farMs ? wallMs : Math.max(lastMs, wallMs)
}
