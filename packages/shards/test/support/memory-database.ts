import type { Database } from '../../src/built-in/database.ts'
import type { Bounds, Effect, Row } from '../../src/built-in/format.ts'
import { compareKeys } from '../../src/built-in/key-order.ts'

/** The built-in storage's database, on rows that outlive it. */
export class MemoryDatabase implements Database {
  readonly rows: Map<string, Uint8Array>
  /** Few rows give a snapshot several chunks. */
  maxPageRows = Infinity

  constructor(rows: Map<string, Uint8Array>) {
    this.rows = rows
  }

  get(key: string) {
    return this.rows.get(key)
  }

  iterator({ gte, lt, reverse, limit }: Bounds & { reverse: boolean; limit: number }) {
    const rows: Row[] = [...this.rows].filter(
      ([key]) => compareKeys(key, gte) >= 0 && compareKeys(key, lt) < 0,
    )
    rows.sort(([a], [b]) => (reverse ? compareKeys(b, a) : compareKeys(a, b)))
    rows.splice(limit)
    return {
      nextv: async (count: number) => rows.splice(0, Math.min(count, this.maxPageRows)),
      close: async () => {},
    }
  }

  async write(lists: readonly (readonly Effect[])[]) {
    for (const [key, value] of lists.flat()) {
      if (value === undefined) this.rows.delete(key)
      // A clone of the disk would copy the whole pool of a buffer.
      else this.rows.set(key, new Uint8Array(value))
    }
  }

  async compact() {}

  async freeBytes() {
    return Infinity
  }

  async close() {}
}
