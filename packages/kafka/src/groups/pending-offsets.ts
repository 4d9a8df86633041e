import type { PartitionOffset } from './events.ts'

interface Pending {
  readonly producerId: number
  readonly offset: PartitionOffset
  /** The write that carries the record, until that is committed. */
  write: object | undefined
  /** A later record has set the offset. It wins, as it would in compaction. */
  isSuperseded: boolean
}

/** The offsets that open transactions have committed for one group, by the key of their partition. Each list is in log order. */
export class PendingOffsets {
  readonly #entries = new Map<string, Pending[]>()

  get size(): number {
    return this.#entries.size
  }

  has(key: string): boolean {
    return this.#entries.has(key)
  }

  /** One offset for each partition that has any. */
  partitions(): PartitionOffset[] {
    return Array.from(this.#entries.values(), ([first]) => first!.offset)
  }

  /** @param write - undefined for a record that is in the log already */
  add(key: string, producerId: number, offset: PartitionOffset, write?: object): void {
    const entries = this.#entries.get(key) ?? []
    entries.push({ producerId, offset, write, isSuperseded: false })
    this.#entries.set(key, withoutReplaced(entries))
  }

  /** The records of `write` are in the log, or never will be. */
  settle(write: object, isWritten: boolean): void {
    for (const [key, entries] of this.#entries) {
      const entry = entries.find((each) => each.write === write)
      if (entry === undefined) continue
      entry.write = undefined
      this.#set(key, isWritten ? withoutReplaced(entries) : entries.filter((each) => each !== entry))
    }
  }

  /** An offset was committed outside a transaction. */
  supersede(key: string): void {
    for (const entry of this.#entries.get(key) ?? []) entry.isSuperseded = true
  }

  delete(key: string): boolean {
    return this.#entries.delete(key)
  }

  /** Applies a marker to the records before it. @returns the offsets that are committed now */
  end(producerId: number, isCommit: boolean): PartitionOffset[] {
    const committed: PartitionOffset[] = []
    for (const [key, entries] of this.#entries) {
      const index = entries.findIndex((each) => each.producerId === producerId && each.write === undefined)
      if (index === -1) continue
      const { isSuperseded, offset } = entries[index]!
      if (isCommit && !isSuperseded) {
        committed.push(offset)
        for (const earlier of entries.slice(0, index)) earlier.isSuperseded = true
      }
      this.#set(key, entries.toSpliced(index, 1))
    }
    return committed
  }

  #set(key: string, entries: Pending[]): void {
    if (entries.length > 0) this.#entries.set(key, entries)
    else this.#entries.delete(key)
  }
}

/** Of a producer's records in the log, only the last one matters. */
function withoutReplaced(entries: Pending[]): Pending[] {
  if (entries.length === 1) return entries
  const last = new Map(
    entries.filter(({ write }) => write === undefined).map((each) => [each.producerId, each]),
  )
  return entries.filter((each) => each.write !== undefined || last.get(each.producerId) === each)
}
