import type { Offset } from '@quorate/base'

/** One reader's view of what changed in a log. */
export interface ChangeWatch {
  /** Lowest offset at which the log was truncated since the last call; `Infinity` if it was not. */
  takeLowestCut(): Offset
  /** The same without taking it. */
  readonly lowestCut: Offset
  /** Resolves at the next change, or when `signal` aborts; at once if there was a change since the last call. */
  changed(signal: AbortSignal | undefined): Promise<void>
  /** Stops watching. */
  unwatch(): void
}

/** The state of the log's writer: open, closed, or failed with an error. */
export type WriterState = 'open' | 'closed' | { readonly failure: Error }

class Watch implements ChangeWatch {
  lowestCut: Offset = Infinity
  readonly #stop: (watch: Watch) => void
  #changed = false
  #wake: (() => void) | undefined

  constructor(stop: (watch: Watch) => void) {
    this.#stop = stop
  }

  takeLowestCut(): Offset {
    const cut = this.lowestCut
    this.lowestCut = Infinity
    return cut
  }

  changed(signal: AbortSignal | undefined): Promise<void> {
    if (this.#changed || signal?.aborted === true) {
      this.#changed = false
      return Promise.resolve()
    }
    return new Promise((resolve) => {
      const wake = (): void => {
        signal?.removeEventListener('abort', wake)
        this.#wake = undefined
        resolve()
      }
      this.#wake = wake
      signal?.addEventListener('abort', wake)
    })
  }

  notify(truncateTo: Offset): void {
    this.lowestCut = Math.min(this.lowestCut, truncateTo)
    if (this.#wake === undefined) this.#changed = true
    else this.#wake()
  }

  unwatch(): void {
    this.#stop(this)
  }
}

/** Notifies the tails of a log that a write became durable. */
export class LogChanges {
  readonly #watches = new Set<Watch>()
  #writer: WriterState = 'open'

  get writer(): WriterState {
    return this.#writer
  }

  watch(): ChangeWatch {
    const watch = new Watch((stopped) => this.#watches.delete(stopped))
    this.#watches.add(watch)
    return watch
  }

  /**
   * A write became durable. Call it in the same tick in which the log's getters change, so that no reader sees the end offset
   * after a truncation without being notified.
   */
  written(truncateTo: Offset = Infinity): void {
    for (const watch of this.#watches) watch.notify(truncateTo)
  }

  /** A write failed: there will be no more. */
  failed(failure: Error): void {
    if (this.#writer !== 'open') return
    this.#writer = { failure }
    this.written()
  }

  /** The log was closed. */
  closed(): void {
    this.#writer = 'closed'
    this.written()
  }
}
