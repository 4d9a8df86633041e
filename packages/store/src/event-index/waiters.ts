import type { Clock } from '@quorate/base'

/** Tasks that wait for a change, and then look at the state themselves. */
export class Waiters {
  readonly #clock: Clock
  readonly #waiting = new Set<() => void>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Resolves at the next {@link wake}, after `timeoutMs`, or when `signal` aborts. */
  wait(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.#waiting.delete(end)
        cancel?.()
        signal?.removeEventListener('abort', end)
        resolve()
      }
      const cancel = timeoutMs === Infinity ? undefined : this.#clock.setTimer(Math.max(0, timeoutMs), end)
      this.#waiting.add(end)
      signal?.addEventListener('abort', end)
      if (signal?.aborted) end()
    })
  }

  wake(): void {
    if (this.#waiting.size > 0) for (const end of this.#waiting) end()
  }
}
