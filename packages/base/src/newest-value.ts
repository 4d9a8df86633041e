/** An observable value for any number of readers. A slow reader skips intermediate values, so nothing is queued. */
export class NewestValue<Value> {
  #current: Value
  #version = 0
  #closed = false
  #changed = Promise.withResolvers<void>()

  constructor(initial: Value) {
    this.#current = initial
  }

  get current(): Value {
    return this.#current
  }

  set(value: Value): void {
    if (this.#closed) return
    this.#current = value
    this.#version += 1
    this.#wake()
  }

  /** Ends every iteration after its reader has received the last value. */
  close(): void {
    this.#closed = true
    this.#wake()
  }

  /** Yields the current value, then the latest after each change. Ends when the value is closed or the signal aborts. */
  async *read(signal?: AbortSignal): AsyncGenerator<Value, void, undefined> {
    let seen = -1
    // Wakes the other readers too, who find nothing new.
    const abort = (): void => this.#wake()
    signal?.addEventListener('abort', abort, { once: true })
    try {
      for (;;) {
        if (signal?.aborted) return
        if (seen !== this.#version) {
          seen = this.#version
          yield this.#current
        } else if (this.#closed) return
        else await this.#changed.promise
      }
    } finally {
      signal?.removeEventListener('abort', abort)
    }
  }

  #wake(): void {
    this.#changed.resolve()
    this.#changed = Promise.withResolvers<void>()
  }
}
