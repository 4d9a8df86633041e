import type { Batch, Offset } from '@quorate/base'

interface Entry {
  readonly from: Offset
  readonly bytes: number
  readonly startedAt: number
  readonly batches: Promise<readonly Batch[] | undefined>
}

/** An entry that this many later reads have passed is abandoned, and gives up its room. */
const abandonedAfterReads = 1_000

/** Holds the next read of each log that is being read, so that the disk works while the client processes its response. */
export class ReadAhead {
  readonly #maxBytes: number
  /** Oldest first. */
  readonly #entries = new Map<object, Entry>()
  #bytes = 0
  #reads = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Starts `read` if there is room for its `bytes`. Evicting for it would waste every read once there are many readers. */
  start(log: object, from: Offset, bytes: number, read: () => Promise<readonly Batch[]>): void {
    this.drop(log)
    const startedAt = this.#reads++
    for (const [other, entry] of this.#entries) {
      if (startedAt - entry.startedAt < abandonedAfterReads) break
      this.drop(other)
    }
    if (this.#bytes + bytes > this.#maxBytes) return
    this.#bytes += bytes
    // The reader repeats a read that failed, and gets the error then.
    this.#entries.set(log, { from, bytes, startedAt, batches: read().catch(() => undefined) })
  }

  /** The batches from `from`, if they were read ahead. */
  take(log: object, from: Offset): Entry['batches'] | undefined {
    const entry = this.#entries.get(log)
    if (entry?.from !== from) return undefined
    this.drop(log)
    return entry.batches
  }

  drop(log: object): void {
    this.#bytes -= this.#entries.get(log)?.bytes ?? 0
    this.#entries.delete(log)
  }
}
