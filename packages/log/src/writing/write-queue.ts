import { AbortWatch } from './abort-watch.ts'
import type { Entry } from './entry.ts'
import type { BufferedBatches } from './payload-buffer.ts'
import { emptyRequest, isStructural, needsRead } from './request.ts'

/** How much one write carries. */
export interface WriteLimits {
  /** A write takes no more requests once it carries this much. A larger request is written alone. */
  readonly maxWriteBytes: number
  readonly maxWriteBatches: number
}

/** The entries that wait for a write, in call order. */
export class WriteQueue {
  readonly #limits: WriteLimits
  readonly #aborts: AbortWatch<Entry>
  #entries: Entry[] = []
  /** Aborted entries are removed together, when the queue is next used. */
  #aborted = 0
  #bytes = 0
  #batches = 0

  constructor(limits: WriteLimits, onAbort: (entry: Entry, reason: unknown) => void) {
    this.#limits = limits
    this.#aborts = new AbortWatch((entry, reason) => {
      entry.isAborted = true
      this.#aborted += 1
      this.#bytes -= entry.size.bytes
      this.#batches -= entry.size.batchCount
      if (2 * this.#aborted > this.#entries.length) this.#waiting()
      onAbort(entry, reason)
    })
  }

  get isEmpty(): boolean {
    return this.#entries.length === this.#aborted
  }

  /** Whether more waits than the empty requests with which closing logs wait for their turn. */
  get hasChanges(): boolean {
    return this.#waiting().some(({ request }) => request !== emptyRequest)
  }

  /** The payloads that have waited longest. */
  get oldestContents(): BufferedBatches | undefined {
    for (const { contents, others } of this.#waiting()) {
      const found = contents ?? others?.find((part) => part.contents !== undefined)?.contents
      if (found !== undefined) return found
    }
    return undefined
  }

  /** Whether a full write waits that can be planned while another is in flight. */
  get isFull(): boolean {
    const { maxWriteBytes, maxWriteBatches } = this.#limits
    if (this.#bytes < maxWriteBytes && this.#batches < maxWriteBatches) return false
    const [first] = this.#waiting()
    return first !== undefined && !needsRead(first.request)
  }

  push(entry: Entry): void {
    this.#entries.push(entry)
    this.#bytes += entry.size.bytes
    this.#batches += entry.size.batchCount
    if (entry.signal !== undefined) this.#aborts.add(entry, entry.signal)
  }

  /** Takes the entries of one write. While another write is in flight, it stops before an entry that needs a read. */
  take({ canRead }: { readonly canRead: boolean }): readonly Entry[] {
    const { maxWriteBytes, maxWriteBatches } = this.#limits
    const entries = this.#waiting()
    let bytes = 0
    let batches = 0
    let count = 0
    // The logs of the entries before `scanned`, collected only if there is a structural request.
    let logs: Set<unknown> | undefined
    let scanned = 0
    for (const { log, request, size } of entries) {
      const isOver = bytes + size.bytes > maxWriteBytes || batches + size.batchCount > maxWriteBatches
      if (isOver && count > 0) break
      if (isStructural(request)) {
        logs ??= new Set()
        for (; scanned < count; scanned += 1)
          for (const part of [entries[scanned]!, ...(entries[scanned]!.others ?? [])])
            logs.add(part.log.stored)
        // A replacement takes its positions before the appends of its write do.
        if (request.kind === 'replace' && batches > 0) break
        if (logs.has(log.stored) || (!canRead && needsRead(request))) break
      }
      bytes += size.bytes
      batches += size.batchCount
      count += 1
    }
    return this.#remove(count)
  }

  takeAll(): readonly Entry[] {
    return this.#remove(this.#waiting().length)
  }

  #remove(count: number): readonly Entry[] {
    const entries = this.#entries
    const taken = count === entries.length ? entries : entries.slice(0, count)
    this.#entries = entries.slice(count)
    for (const entry of taken) {
      this.#bytes -= entry.size.bytes
      this.#batches -= entry.size.batchCount
      if (entry.signal !== undefined) this.#aborts.delete(entry, entry.signal)
    }
    return taken
  }

  #waiting(): readonly Entry[] {
    if (this.#aborted > 0) this.#entries = this.#entries.filter(({ isAborted }) => !isAborted)
    this.#aborted = 0
    return this.#entries
  }
}
