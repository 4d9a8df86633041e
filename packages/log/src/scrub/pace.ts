import { sleep } from '@quorate/base'
import type { Clock } from '@quorate/base'

/** Limits work to a fixed rate, measured from its start. Lost time is not made up in a burst. */
export class Pace {
  readonly #clock: Clock
  readonly #bytesPerSecond: number
  #freeAtMs: number

  constructor(clock: Clock, bytesPerSecond: number) {
    this.#clock = clock
    this.#bytesPerSecond = bytesPerSecond
    this.#freeAtMs = clock.now()
  }

  /** Resolves when `bytes` that were just read are paid for. @throws the signal's reason, also while it waits */
  async spend(bytes: number, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted()
    const nowMs = this.#clock.now()
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + (bytes / this.#bytesPerSecond) * 1_000
    await sleep(this.#clock, this.#freeAtMs - nowMs, signal)
  }
}
