import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { batchOverheadBytes, payloadBytes } from './batch-list.ts'

interface Entry {
  readonly log: object
  readonly from: Offset
  /** Both are estimates, until the read has ended. */
  to: Offset
  bytes: number
  readonly startedAt: number
  readonly read: () => Promise<readonly Batch[]>
  batches?: Promise<readonly Batch[] | undefined>
}

/** An entry that this many later reads have passed is abandoned, and gives up its room. */
const abandonedAfterReads = 1_000
/** Leaves threads for the journal, and for the reads that a client waits for. */
const readsAtOnce = 2

/** Holds the next read of each log that is being read, so that the disk works while the client processes its response. */
export class ReadAhead {
  readonly #maxBytes: number
  /** Oldest first. */
  readonly #entries = new Map<object, Entry>()
  readonly #queued = new Set<Entry>()
  #running = 0
  #bytes = 0
  #reads = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /**
   * Queues `read` if there is room for its `bytes`. Evicting for it would waste every read once there are many readers.
   *
   * @param replaces - whether an entry of the same log gives way, although it may be another reader's
   * @returns false if there is no room
   */
  start(log: object, from: Offset, bytes: number, read: Entry['read'], replaces = true): boolean {
    if (replaces) this.drop(log)
    const startedAt = this.#reads++
    for (const [other, entry] of this.#entries) {
      if (startedAt - entry.startedAt < abandonedAfterReads) break
      this.drop(other)
    }
    if (this.#entries.has(log)) return true
    if (this.#bytes + bytes > this.#maxBytes) return false
    const entry = { log, from, to: from + 1, bytes, startedAt, read }
    this.#bytes += bytes
    this.#entries.set(log, entry)
    // The response that is being built goes out first, so that the read overlaps the client's work instead of delaying it.
    if (this.#queued.add(entry).size === 1) void afterOthers().then(() => this.#pump())
    return true
  }

  /** The batches among which is the one that holds `from`, if their read has begun. They stay until they are dropped. */
  find(log: object, from: Offset): Entry['batches'] {
    const entry = this.#entries.get(log)
    if (entry === undefined || from < entry.from || from >= entry.to) return undefined
    if (entry.batches === undefined) this.drop(log)
    return entry.batches
  }

  drop(log: object): void {
    const entry = this.#entries.get(log)
    if (entry === undefined) return
    this.#bytes -= entry.bytes
    this.#entries.delete(log)
    this.#queued.delete(entry)
  }

  #pump(): void {
    for (const entry of this.#queued) {
      if (this.#running === readsAtOnce) return
      this.#queued.delete(entry)
      // A read returns at least one batch, so the earlier ones may have exceeded their estimates.
      if (this.#bytes > this.#maxBytes) this.drop(entry.log)
      else entry.batches = this.#run(entry)
    }
  }

  async #run(entry: Entry): Promise<readonly Batch[] | undefined> {
    this.#running++
    // The reader repeats a read that failed, and gets the error then.
    const batches = await entry.read().catch(() => undefined)
    this.#running--
    if (this.#entries.get(entry.log) === entry) this.#measure(entry, batches ?? [])
    this.#pump()
    return batches
  }

  #measure(entry: Entry, batches: readonly Batch[]): void {
    if (batches.length === 0) return this.drop(entry.log)
    const bytes = payloadBytes(batches) + batches.length * batchOverheadBytes
    this.#bytes += bytes - entry.bytes
    entry.bytes = bytes
    entry.to = nextOffset(batches.at(-1)!)
  }
}
