import type { Bounds, Row } from './format.ts'

/** The stored rows of a replica. */
export interface Source {
  get(row: string): Uint8Array | undefined
  pages(bounds: Bounds, reverse: boolean, limit: number): AsyncIterable<readonly Row[]>
}

/** What an effect takes beside its key and value, at most. */
const framingBytes = 8

/** Writes in memory. A command's lie above its group's, and those above the stored rows. */
export class Overlay {
  readonly effects = new Map<string, Uint8Array | undefined>()
  /** At least what the effects take in a group. */
  bytes = 0
  readonly #source: Source
  readonly #below: Overlay | undefined

  constructor(source: Source, below?: Overlay) {
    this.#source = source
    this.#below = below
  }

  get(row: string): Uint8Array | undefined {
    const value = this.effects.get(row)
    return value !== undefined || this.effects.has(row) ? value : (this.#below ?? this.#source).get(row)
  }

  set(row: string, value: Uint8Array | undefined): void {
    const { effects } = this
    this.bytes += effects.has(row) ? -(effects.get(row)?.length ?? 0) : Buffer.byteLength(row) + framingBytes
    this.bytes += value?.length ?? 0
    effects.set(row, value)
  }

  clear(): void {
    this.effects.clear()
    this.bytes = 0
  }

  /** @param count - gets each row, and throws to stop */
  async range(bounds: Bounds, reverse: boolean, limit: number, count: (row: Row) => void): Promise<Row[]> {
    const written = new Map(
      [...(this.#below?.effects ?? []), ...this.effects].filter(
        ([row]) => compareKeys(row, bounds.gte) >= 0 && compareKeys(row, bounds.lt) < 0,
      ),
    )
    const order = (a: string, b: string): number => (reverse ? compareKeys(b, a) : compareKeys(a, b))
    // The next one is last.
    const puts = [...written].filter((one): one is [string, Uint8Array] => one[1] !== undefined)
    puts.sort(([a], [b]) => order(b, a))
    const rows: Row[] = []
    const add = (row: Row): void => {
      if (rows.length === limit) return
      count(row)
      rows.push(row)
    }
    // Each write may hide one stored row.
    for await (const page of this.#source.pages(bounds, reverse, limit + written.size)) {
      for (const row of page) {
        while (puts.length > 0 && order(puts.at(-1)![0], row[0]) < 0) add(puts.pop()!)
        if (!written.has(row[0])) add(row)
      }
      if (rows.length === limit) break
    }
    while (puts.length > 0) add(puts.pop()!)
    return rows
  }
}

/** The order of UTF-8 bytes, in which a surrogate pair follows U+FFFF. JavaScript's own order has it before U+E000. */
export function compareKeys(a: string, b: string): number {
  const length = Math.min(a.length, b.length)
  let index = 0
  while (index < length && a.charCodeAt(index) === b.charCodeAt(index)) index += 1
  return index === length ? a.length - b.length : a.codePointAt(index)! - b.codePointAt(index)!
}
