import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { SystemRows } from './system-rows.ts'

/** An event that a consumer has read and not handled yet, and the time from which it is due. */
export type PendingEvent = readonly [offset: number, dueMs: number]

/**
 * The time of a pending event that the holder's query does not match. It waits for a wider query, and holds back neither the position that
 * users see nor the lag.
 */
export const shelvedMs = Number.MAX_SAFE_INTEGER

/** The number of events, their earliest time, and for each the distance from the previous offset and from that time. */
type Chunk = readonly [count: number, earliestMs: number, events: Uint8Array]

/**
 * The number of events in a row. A row for each event would take about 300 bytes of heap, and a large row is
 * slow to rewrite.
 */
const chunkSize = { min: 16, usual: 64, max: 96 }
const lastBound = Number.MAX_SAFE_INTEGER

/** The pending events of one consumer, in rows that are ordered by offset. A row's key has the highest offset that belongs to it. */
export class PendingEvents {
  readonly #rows: SystemRows
  readonly #name: string

  constructor(rows: SystemRows, name: string) {
    this.#rows = rows
    this.#name = name
  }

  get isEmpty(): boolean {
    const [chunk] = this.#from(0)
    return chunk === undefined
  }

  /** The lowest offset of an event that is not shelved. */
  get first(): number | undefined {
    for (const [, chunk] of this.#from(0))
      if (chunk[1] !== shelvedMs) return eventsOf(chunk).find(([, dueMs]) => dueMs !== shelvedMs)![0]
    return undefined
  }

  /** The number of pending events, and their earliest due time. It visits every row, but decodes no event. */
  get summary(): { readonly count: number; readonly earliestMs: number } {
    let count = 0
    let earliestMs = Infinity
    for (const [, chunk] of this.#from(0)) {
      count = count + chunk[0]
      earliestMs = Math.min(earliestMs, chunk[1])
    }
    return { count, earliestMs }
  }

  has(offset: number): boolean {
    return this.dueMsOf(offset) !== undefined
  }

  dueMsOf(offset: number): number | undefined {
    return this.#chunkOf(offset).events.find(([each]) => each === offset)?.[1]
  }

  /** About `limit` events after the offset `after`, in order. */
  page(after: number, limit: number): PendingEvent[] {
    const page: PendingEvent[] = []
    for (const [, chunk] of this.#from(after + 1))
      if (page.push(...eventsOf(chunk).filter(([offset]) => offset > after)) >= limit) break
    return page
  }

  /** Sets the time of each offset. `undefined` removes it. */
  change(changes: readonly (readonly [offset: number, dueMs: number | undefined])[]): void {
    const left = changes.toSorted(([a], [b]) => b - a)
    while (left.length > 0) {
      const { bound, events } = this.#chunkOf(left.at(-1)![0])
      const times = new Map(events)
      while (left.length > 0 && left.at(-1)![0] <= bound) {
        const [offset, dueMs] = left.pop()!
        if (dueMs === undefined) times.delete(offset)
        else times.set(offset, dueMs)
      }
      this.#write(
        bound,
        [...times].toSorted(([a], [b]) => a - b),
      )
    }
  }

  clear(): void {
    for (const key of Array.from(this.#from(0), ([each]) => each)) this.#rows.set(key, undefined)
  }

  #write(bound: number, events: PendingEvent[]): void {
    if (events.length < chunkSize.min && bound !== lastBound) {
      this.#rows.set(this.#keyOf(bound), undefined)
      const next = this.#chunkOf(bound + 1)
      return this.#write(next.bound, [...events, ...next.events])
    }
    while (events.length > chunkSize.max) {
      const full = events.splice(0, chunkSize.usual)
      this.#rows.set(this.#keyOf(full.at(-1)![0]), chunkOf(full))
    }
    this.#rows.set(this.#keyOf(bound), events.length === 0 ? undefined : chunkOf(events))
  }

  #chunkOf(offset: number): { readonly bound: number; readonly events: PendingEvent[] } {
    const [found] = this.#from(offset)
    return found
      ? { bound: Number(found[0].slice(-16)), events: eventsOf(found[1]) }
      : { bound: lastBound, events: [] }
  }

  #from(offset: number): Iterable<readonly [string, Chunk]> {
    return this.#rows.range(this.#keyOf(offset), this.#keyOf(lastBound)) as Iterable<[string, Chunk]>
  }

  #keyOf(bound: number): string {
    return `pending:${this.#name}:${String(bound).padStart(16, '0')}`
  }
}

function chunkOf(events: readonly PendingEvent[]): Chunk {
  const out = new ByteWriter(1_024)
  const earliestMs = Math.min(...events.map(([, dueMs]) => dueMs))
  for (const [index, [offset, dueMs]] of events.entries()) {
    out.number(offset - (events[index - 1]?.[0] ?? 0))
    out.number(dueMs - earliestMs)
  }
  return [events.length, earliestMs, out.written()]
}

function eventsOf([count, earliestMs, bytes]: Chunk): PendingEvent[] {
  const from = new ByteReader().reset(bytes)
  const events: PendingEvent[] = []
  for (let offset = 0; events.length < count;)
    events.push([(offset += from.number()), earliestMs + from.number()])
  return events
}
