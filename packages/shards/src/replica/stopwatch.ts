import type { Cancel, Clock } from '@quorate/base'

const tickMs = 10
/** The longest gap between two ticks of an event loop that is not busy. */
const punctualMs = 2 * tickMs
/** A call that takes longer is slow whatever the event loop does, and one that hangs must not keep a timer running. */
const maxWatchMs = 1_000

export interface Timing {
  readonly elapsedMs: number
  /** The end of `elapsedMs` in which the event loop was too busy to notice that the call had finished. */
  readonly pausedMs: number
  /** If the call may have waited for those of other replicas, the best time for each change that any has shown. Otherwise Infinity. */
  readonly unqueuedMsPerChange: number
}

/**
 * Times the calls of `apply` on one server, and tells how far each time can be trusted. A burst's arrival delays the end of the first call,
 * which then looks like a slow sync. A call that waits for a shared disk looks like slow changes.
 */
export class Stopwatch {
  readonly #clock: Clock
  #running = 0
  #finished = 0
  #bestMsPerChange = Infinity
  #lastStartMs = 0
  #lastPunctualMs = 0
  #cancel: Cancel | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  async time<Result>(
    changes: number,
    call: () => Result,
  ): Promise<Timing & { readonly result: Awaited<Result> }> {
    const clock = this.#clock
    const startMs = clock.now()
    const finishedBefore = this.#finished
    const pending = call()
    const returnedMs = (this.#lastStartMs = clock.now())
    this.#running += 1
    if (this.#cancel === undefined) this.#tick(returnedMs)
    try {
      const result = await pending
      const endMs = clock.now()
      const busyMs = this.#cancel === undefined ? 0 : endMs - Math.max(returnedMs, this.#lastPunctualMs)
      const elapsedMs = endMs - startMs
      const pausedMs = busyMs > punctualMs ? busyMs : 0
      const unpausedMs = Math.max(elapsedMs - pausedMs, punctualMs)
      if (changes > 0)
        this.#bestMsPerChange = Math.min(this.#bestMsPerChange, elapsedMs / changes, unpausedMs)
      return {
        result,
        elapsedMs,
        pausedMs,
        unqueuedMsPerChange: this.#finished > finishedBefore ? this.#bestMsPerChange : Infinity,
      }
    } finally {
      this.#finished += 1
      this.#running -= 1
      if (this.#running === 0) this.#stop()
    }
  }

  #tick(sinceMs: number): void {
    this.#cancel = this.#clock.setTimer(tickMs, () => {
      const nowMs = this.#clock.now()
      const isPunctual = nowMs - sinceMs <= punctualMs
      if (isPunctual) this.#lastPunctualMs = nowMs
      if (isPunctual && nowMs - this.#lastStartMs > maxWatchMs) this.#stop()
      else this.#tick(nowMs)
    })
  }

  #stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }
}
