import type { Bounds, Row } from './format.ts'
import { afterKey, compareKeys, SortedKeys } from './key-order.ts'

/** The stored rows of a replica. */
export interface Source {
  get(row: string): Uint8Array | undefined
  /** Only their end shows that no row was skipped. */
  pages(bounds: Bounds, reverse: boolean, limit: number): AsyncIterable<readonly Row[]>
}

/** The written keys, kept from the first range on, so that a range costs its rows and not all writes. */
interface Index {
  readonly puts: SortedKeys
  readonly deletions: SortedKeys
  /** For each key that is written later, the number of keys before its first write. */
  readonly ordinals: Map<string, number>
  /** Written since the last range. Most commands have no further one. */
  readonly unsorted: Set<string>
}

/** What an effect takes beside its key and value, at most. */
const framingBytes = 8
/** A range reads up to this many further rows at first, in case deletions hide them. */
const maxSpareRows = 1_000

/** Writes in memory. A command's lie above its group's, and those above the stored rows. */
export class Overlay {
  readonly effects = new Map<string, Uint8Array | undefined>()
  /** In order, each with its label. */
  readonly events: Row[] = []
  /** At least what the effects and the events take in a group. */
  bytes = 0
  readonly #source: Source
  readonly #below: Overlay | undefined
  #index: Index | undefined

  constructor(source: Source, below?: Overlay) {
    this.#source = source
    this.#below = below
  }

  /** Whether it only deletes rows, or makes the keys, values and events smaller in total. It reads the rows that it replaces. */
  get freesSpace(): boolean {
    let growth = this.events.reduce((sum, [label, data]) => sum + sizeOf(label, data), 0)
    if (growth === 0 && this.effects.values().every((value) => value === undefined)) return true
    for (const [row, value] of this.effects)
      growth += sizeOf(row, value) - sizeOf(row, (this.#below ?? this.#source).get(row))
    return growth < 0
  }

  get(row: string): Uint8Array | undefined {
    const value = this.effects.get(row)
    return value !== undefined || this.effects.has(row) ? value : (this.#below ?? this.#source).get(row)
  }

  set(row: string, value: Uint8Array | undefined): void {
    const { effects } = this
    this.#index?.unsorted.add(row)
    if (!effects.has(row)) this.#index?.ordinals.set(row, effects.size)
    this.bytes += effects.has(row) ? -(effects.get(row)?.length ?? 0) : Buffer.byteLength(row) + framingBytes
    this.bytes += value?.length ?? 0
    effects.set(row, value)
  }

  emit(event: Row): void {
    this.events.push(event)
    this.bytes += framingBytes + sizeOf(event[0], event[1])
  }

  clear(): void {
    this.effects.clear()
    this.events.length = 0
    this.#index = undefined
    this.bytes = 0
  }

  /**
   * Resolves with the rows as they are now. Only this overlay may be written meanwhile.
   *
   * @param count - gets each row, and throws to stop
   */
  async range(bounds: Bounds, reverse: boolean, limit: number, count: (row: Row) => void): Promise<Row[]> {
    const order = (a: string, b: string): number => (reverse ? compareKeys(b, a) : compareKeys(a, b))
    // The next one is last.
    const puts = this.#firstPuts(bounds, reverse, limit).toSorted(([a], [b]) => order(b, a))
    const isHidden = this.#writtenUntilNow()
    const rows: Row[] = []
    const add = (row: Row): void => {
      if (rows.length === limit) return
      count(row)
      rows.push(row)
    }
    let wanted = limit + Math.min(this.#deletionsIn(bounds), maxSpareRows)
    for (let rest = bounds; rows.length < limit; wanted *= 2) {
      let read = 0
      let last = ''
      for await (const page of this.#source.pages(rest, reverse, wanted)) {
        read += page.length
        for (const row of page) {
          last = row[0]
          while (puts.length > 0 && order(puts.at(-1)![0], last) <= 0) add(puts.pop()!)
          if (!isHidden(last)) add(row)
        }
      }
      if (read < wanted) break
      rest = reverse ? { ...rest, lt: last } : { ...rest, gte: afterKey(last) }
    }
    while (puts.length > 0) add(puts.pop()!)
    return rows
  }

  /** They include the first `limit` of all that are visible here. */
  #firstPuts(bounds: Bounds, reverse: boolean, limit: number): Row[] {
    const firstOf = (overlay: Overlay | undefined, isVisible: (row: string) => boolean): string[] =>
      overlay === undefined ? [] : overlay.#indexed().puts.first(bounds, reverse, limit, isVisible)
    const keys = [...firstOf(this, () => true), ...firstOf(this.#below, (row) => !this.effects.has(row))]
    return keys.map((row) => [row, this.get(row)!])
  }

  #deletionsIn(bounds: Bounds): number {
    return (
      this.#indexed().deletions.count(bounds) +
      (this.#below === undefined ? 0 : this.#below.#deletionsIn(bounds))
    )
  }

  /** @returns a test of keys that ignores later writes */
  #writtenUntilNow(): (row: string) => boolean {
    const { effects } = this
    const { size } = effects
    const { ordinals } = this.#indexed()
    // A query has no writes, and need not hash each key.
    if (size === 0 && !this.#below?.effects.size) return () => false
    return (row) =>
      (effects.has(row) && (ordinals.get(row) ?? -1) < size) || this.#below?.effects.has(row) === true
  }

  #indexed(): Index {
    const index = (this.#index ??= {
      puts: new SortedKeys(),
      deletions: new SortedKeys(),
      ordinals: new Map(),
      unsorted: new Set(this.effects.keys()),
    })
    if (index.unsorted.size === 0) return index
    const rows = [...index.unsorted]
    index.unsorted.clear()
    index.puts.update(rows, (row) => this.effects.get(row) !== undefined)
    index.deletions.update(rows, (row) => this.effects.get(row) === undefined)
    return index
  }
}

function sizeOf(row: string, value: Uint8Array | undefined): number {
  return value === undefined ? 0 : Buffer.byteLength(row) + value.length
}
