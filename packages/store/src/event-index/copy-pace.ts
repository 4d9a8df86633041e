import { type Clock, sleep } from '@quorate/base'

/** Dependencies of a {@link CopyPace}. */
export interface CopyPaceOptions {
  /** The share of their rate that writes may lose to the copy. */
  readonly maxLoss: number
  /** The number of records that commands have written. Imports do not count. */
  readonly written: () => number
  readonly clock: Clock
}

/** The `maxLoss` of a purge. Writes lose about a tenth more, because flushes and garbage collection reach into the pauses. */
export const purgeLoss = 0.25

/** Long enough to hold many commits, so that their number is a rate. */
const burstMs = 100
/** The shortest pause, as a share of the burst. Reads get it, and it shows the rate of writes without the copy. */
const minPauseShare = 0.5
/** A burst that has waited for a stalled disk or an election is not paid for in full. */
const maxPauseMs = 2_000
/** The weight of the earlier pauses in that rate. */
const memory = 0.75

/**
 * Copies in bursts, and pauses for as long as they have cost the writes. The duration of a burst says little about that: most of it
 * is spent waiting for commits, which writes share. So the cost is the time that the missing writes would have taken in a pause.
 */
export class CopyPace {
  readonly #options: CopyPaceOptions
  #burst: { readonly beganMs: number; readonly written: number }
  #pauses = { ms: 0, writes: 0 }

  constructor(options: CopyPaceOptions) {
    this.#options = options
    this.#burst = { beganMs: options.clock.now(), written: options.written() }
  }

  /** Call it between two steps of the copy. @throws the signal's reason */
  async next(signal: AbortSignal): Promise<void> {
    const { maxLoss, written, clock } = this.#options
    const endedMs = clock.now()
    const before = written()
    const busyMs = endedMs - this.#burst.beganMs
    if (busyMs < burstMs) return
    const { ms, writes } = this.#pauses
    const lostMs = writes === 0 ? 0 : busyMs - ((before - this.#burst.written) * ms) / writes
    const pauseMs = Math.max(minPauseShare * busyMs, lostMs / maxLoss - busyMs)
    await sleep(clock, Math.min(pauseMs, maxPauseMs), signal)
    this.#burst = { beganMs: clock.now(), written: written() }
    this.#pauses = {
      ms: memory * ms + this.#burst.beganMs - endedMs,
      writes: memory * writes + this.#burst.written - before,
    }
  }
}
