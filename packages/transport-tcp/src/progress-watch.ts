import type { Cancel, Clock } from '@quorate/base'

/** The connection state that a {@link ProgressWatch} monitors. */
export interface Watched {
  /** How long a stall may last. */
  readonly timeoutMs: number
  /** Whether progress is expected. */
  readonly pending: () => boolean
  /** Any number that changes with progress. */
  readonly progress: () => number
  readonly onStall: () => void
}

/** Detects a stall after one to two times its timeout. It uses one timer, however much progress there is. */
export class ProgressWatch {
  readonly #clock: Clock
  readonly #watched: Watched
  #cancel: Cancel | undefined

  constructor(clock: Clock, watched: Watched) {
    this.#clock = clock
    this.#watched = watched
  }

  /** Starts watching. It is free while the timer is running. */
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
