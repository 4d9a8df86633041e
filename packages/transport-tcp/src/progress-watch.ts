import type { Cancel, Clock } from '@quorate/base'

/** The connection state that a {@link ProgressWatch} monitors. */
export interface Watched {
  /** How long it may stand still. */
  readonly timeoutMs: number
  /** Whether there is anything that should go on. */
  readonly pending: () => boolean
  /** Any number that differs once it went on. */
  readonly progress: () => number
  readonly onStall: () => void
}

/** Notices what stands still for its time, and less than twice that. One timer at a time, however much goes on meanwhile. */
export class ProgressWatch {
  readonly #clock: Clock
  readonly #watched: Watched
  #cancel: Cancel | undefined

  constructor(clock: Clock, watched: Watched) {
    this.#clock = clock
    this.#watched = watched
  }

  /** Something may be pending from now on. Costs nothing while the timer runs. */
  look(): void {
    const { timeoutMs, pending, progress, onStall } = this.#watched
    if (this.#cancel !== undefined || !pending()) return
    const before = progress()
    this.#cancel = this.#clock.setTimer(timeoutMs, () => {
      this.#cancel = undefined
      if (pending() && progress() === before) onStall()
      else this.look()
    })
  }

  cancel(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }
}
