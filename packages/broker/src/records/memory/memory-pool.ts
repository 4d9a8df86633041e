import type { CancelSignal } from '@quorate/base'

/**
 * Bytes of a {@link MemoryPool} that one user holds.
 *
 * @internal
 */
export interface MemoryLease {
  readonly bytes: number
  /** Changes the amount at once, even beyond the pool's limit. Resize to 0 to release it. */
  resize(bytes: number): void
}

/**
 * A share of a broker's memory budget, granted in the order of the requests for it. A request for more than half of the pool is
 * granted once half is free, so that it can exceed the limit but never starves.
 *
 * @internal
 */
export interface MemoryPool {
  readonly maxBytes: number
  readonly usedBytes: number
  /** Requests for memory that are not granted yet. */
  readonly waiting: number
  /** Returns a lease if nothing waits and the bytes are free. A lease of 0 bytes is always granted. */
  tryAcquire(bytes: number): MemoryLease | undefined
  /** Waits for a lease. Resolves with `undefined` if the signal aborts first. */
  acquire(bytes: number, signal?: CancelSignal): Promise<MemoryLease | undefined>
}

interface Waiter {
  readonly bytes: number
  readonly grant: (lease: MemoryLease) => void
}

export class OrderedPool implements MemoryPool {
  readonly maxBytes: number
  /** Oldest first. */
  readonly #waiters = new Set<Waiter>()
  #usedBytes = 0

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  get waiting(): number {
    return this.#waiters.size
  }

  tryAcquire(bytes: number): MemoryLease | undefined {
    return bytes === 0 || (this.#waiters.size === 0 && this.#fits(bytes)) ? this.#lease(bytes) : undefined
  }

  acquire(bytes: number, signal?: CancelSignal): Promise<MemoryLease | undefined> {
    const lease = this.tryAcquire(bytes)
    if (lease !== undefined || signal?.aborted === true) return Promise.resolve(lease)
    return new Promise((resolve) => {
      const giveUp = (): void => {
        this.#waiters.delete(waiter)
        resolve(undefined)
        this.#grant()
      }
      const grant = (granted: MemoryLease): void => {
        signal?.removeEventListener('abort', giveUp)
        resolve(granted)
      }
      const waiter = { bytes, grant }
      signal?.addEventListener('abort', giveUp, { once: true })
      this.#waiters.add(waiter)
    })
  }

  #fits(bytes: number): boolean {
    return this.#usedBytes + Math.min(bytes, this.maxBytes / 2) <= this.maxBytes
  }

  #lease(bytes: number): MemoryLease {
    this.#usedBytes += bytes
    const lease = {
      bytes,
      resize: (resized: number): void => {
        this.#usedBytes += resized - lease.bytes
        lease.bytes = resized
        this.#grant()
      },
    }
    return lease
  }

  #grant(): void {
    for (const waiter of this.#waiters) {
      if (!this.#fits(waiter.bytes)) return
      this.#waiters.delete(waiter)
      waiter.grant(this.#lease(waiter.bytes))
    }
  }
}
