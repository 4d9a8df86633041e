/** A lag is compared with the one this long before, so that a burst of writes or a throttle's turn does not decide. */
const sampleMs = 300_000

/** Follows the lag of one copy. */
export class LagTrend {
  /** When the lag was last found smaller than before. */
  shrunkMs: number = -Infinity
  #sample: { readonly lag: number; readonly atMs: number } | undefined

  update(lag: number | undefined, nowMs: number): void {
    const last = this.#sample
    if (lag === undefined || (last !== undefined && nowMs - last.atMs < sampleMs)) return
    if (last !== undefined && lag < last.lag) this.shrunkMs = nowMs
    this.#sample = { lag, atMs: nowMs }
  }
}
