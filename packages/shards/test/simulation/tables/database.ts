import { unpackValue } from '@quorate/store/internal'
import { eventsIn, logRow } from '../../../src/built-in/event-format.ts'
import { decodeHead, type Effect, headRow, receiptPrefix, type Row } from '../../../src/built-in/format.ts'
import { MemoryDatabase } from '../../support/memory-database.ts'
import type { Disk } from '../disk.ts'
import { type Appended, marksIn } from './definition.ts'

const checksumBytes = 4

/** One process's use of the rows of its disk. It mirrors them in `disk.replicas`, which the faults and the checks use. */
export class SimulatedDatabase extends MemoryDatabase {
  /** The next write throws, before or after its effect. */
  failing: 'after' | 'before' | undefined
  isLow = false
  readonly #disk: Disk
  readonly #onExpired: (mark: string) => void
  #hang: (PromiseWithResolvers<void> & { readonly when: 'after' | 'before' }) | undefined
  #isDead = false

  /** @param onExpired - gets each event that a replica deletes */
  constructor(disk: Disk, onExpired: (mark: string) => void = () => undefined) {
    super((disk.rows ??= new Map()))
    this.maxPageRows = 20
    this.#disk = disk
    this.#onExpired = onExpired
    // A fault has removed them from the mirror.
    for (const [key, generation] of this.#generations) {
      if (disk.replicas.has(key)) continue
      for (const row of this.rows.keys())
        if (row.startsWith(`${generation}/`) || row.endsWith(`/${key}`)) this.rows.delete(row)
    }
  }

  /** Whether it has rows that belong to no replica. */
  get hasLeftovers(): boolean {
    const used = new Set(this.#generations.values())
    return [...this.rows.keys()].some((key) => /^\d/.test(key) && !used.has(key.slice(0, key.indexOf('/'))))
  }

  /** Holds every write, before or after its effect, as a sync that does not return. Reads continue. @returns a function that ends it */
  hang(when: 'after' | 'before'): () => void {
    const hang = (this.#hang ??= { when, ...Promise.withResolvers<void>() })
    return () => void (this.#hang === hang && this.release())
  }

  release(): void {
    this.#hang?.resolve()
    this.#hang = undefined
  }

  /** A killed process changes nothing any more. */
  kill(): void {
    this.#isDead = true
    this.release()
  }

  override async write(lists: readonly (readonly Effect[])[]) {
    if (this.#hang?.when === 'before') await this.#hang.promise
    const { failing } = this
    this.failing = undefined
    if (this.#isDead || failing === 'before') throw new Error('ENOSPC')
    this.#reportExpired(lists.flat())
    void super.write(lists)
    const generations = this.#generations
    for (const [row] of lists.flat()) {
      const [, key] = /^(?:replica|version)\/(.*)/.exec(row) ?? []
      if (key !== undefined) this.#mirror(key, generations.get(key))
    }
    if (this.#hang?.when === 'after') await this.#hang.promise
    if (failing === 'after') throw new Error('EIO')
  }

  override async freeBytes() {
    return this.isLow ? 0 : Infinity
  }

  get #generations(): Map<string, string> {
    return new Map(this.#below('replica/').map(([key, value]) => [key, Buffer.from(value).toString()]))
  }

  #reportExpired(effects: readonly Effect[]): void {
    for (const [row, value] of effects) {
      const block = value === undefined && row.includes(`/${logRow}/`) ? this.rows.get(row) : undefined
      if (!block || !this.#generations.values().some((used) => row.startsWith(`${used}/${logRow}/`))) continue
      for (const [, data] of eventsIn(block.subarray(checksumBytes))!)
        this.#onExpired((unpackValue(data) as Appended)[1])
    }
  }

  #mirror(key: string, generation: string | undefined): void {
    if (generation === undefined) return void this.#disk.replicas.delete(key)
    const rows = this.#below(`${generation}/`).toSorted(([a], [b]) => (a < b ? -1 : 1))
    const head = rows.find(([row]) => row === headRow)
    // Each replica deletes the older receipts in its own time.
    const first = receiptPrefix(head === undefined ? 0 : decodeHead(head[1]).floorMs)
    const own = rows.filter(
      ([row]) => row === headRow || row === logRow || (row.startsWith('#') && row >= first),
    )
    const version = this.rows.get(`version/${key}`)?.slice(checksumBytes)
    this.#disk.replicas.set(key, { marks: marksIn(rows), version, receipts: own })
  }

  #below(prefix: string): Row[] {
    const rows: Row[] = []
    for (const [key, value] of this.rows)
      if (key.startsWith(prefix)) rows.push([key.slice(prefix.length), value.subarray(checksumBytes)])
    return rows
  }
}
