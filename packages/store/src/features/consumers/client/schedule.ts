import { assertInvariant } from '@quorate/base/internal'
import type { PendingEvent } from '../../../state-machine/system/pending-events.ts'

/** The events of one key. Only `head` can be taken, and the others wait in order until it is removed. */
interface Lane {
  readonly key: unknown
  head: number
  readonly waiting: number[]
}

/** Decides which pending event is next: the earliest that is due, and of each key only one at a time. */
export class Schedule {
  /** A binary heap by time and then by offset. Two arrays of numbers take 16 bytes for an event. */
  #times: number[] = []
  #offsets: number[] = []
  readonly #lanes = new Map<unknown, Lane>()
  readonly #laneOf = new Map<number, Lane>()
  #waiting = 0

  /** The events that were added and not taken. */
  get size(): number {
    return this.#offsets.length + this.#waiting
  }

  /** The time of the next event that can be taken. */
  get nextMs(): number {
    return this.#times[0] ?? Infinity
  }

  /** Adds an event without a key, or puts back one that was taken. */
  push(offset: number, dueMs: number): void {
    let at = this.#offsets.length
    for (let parent; at > 0 && !this.#isBefore((parent = (at - 1) >> 1), offset, dueMs); at = parent)
      this.#put(at, this.#offsets[parent]!, this.#times[parent]!)
    this.#put(at, offset, dueMs)
  }

  /** Adds an event that is due once the earlier ones of its key are removed. */
  addKeyed(offset: number, key: unknown): void {
    const lane = this.#lanes.getOrInsertComputed(key, () => ({ key, head: offset, waiting: [] }))
    this.#laneOf.set(offset, lane)
    if (lane.head === offset) return this.push(offset, 0)
    lane.waiting.splice(lane.waiting.findLastIndex((each) => each < offset) + 1, 0, offset)
    this.#waiting += 1
  }

  /** The next event, if it is due. It blocks its key until `release`. */
  take(nowMs: number): PendingEvent | undefined {
    if (this.nextMs > nowMs) return undefined
    const taken = [this.#offsets[0]!, this.#times[0]!] as const
    const offset = this.#offsets.pop()!
    const dueMs = this.#times.pop()!
    const { length } = this.#offsets
    let at = 0
    for (let child; (child = 2 * at + 1) < length; at = child) {
      if (child + 1 < length && this.#isBefore(child + 1, this.#offsets[child]!, this.#times[child]!))
        child += 1
      if (!this.#isBefore(child, offset, dueMs)) break
      this.#put(at, this.#offsets[child]!, this.#times[child]!)
    }
    if (length > 0) this.#put(at, offset, dueMs)
    return taken
  }

  /** Finishes an event that was taken, which makes the next event of its key due. */
  release(offset: number): void {
    const lane = this.#laneOf.get(offset)
    if (lane === undefined) return
    assertInvariant(lane.head === offset, 'only the first event of a key is released')
    this.#laneOf.delete(offset)
    if (lane.waiting.length === 0) return void this.#lanes.delete(lane.key)
    this.#waiting -= 1
    this.push((lane.head = lane.waiting.shift()!), 0)
  }

  /** Removes those of `offsets` that were added and not taken. It visits every event. @returns the removed offsets */
  remove(offsets: ReadonlySet<number>): number[] {
    const removed: number[] = []
    for (const lane of new Set(Array.from(offsets, (offset) => this.#laneOf.get(offset))))
      for (const offset of lane?.waiting.splice(0) ?? [])
        (offsets.has(offset) ? removed : lane!.waiting).push(offset)
    for (const offset of removed) this.#laneOf.delete(offset)
    this.#waiting -= removed.length
    const heads = this.#offsets.filter((offset) => offsets.has(offset))
    if (heads.length === 0) return removed
    const all = this.#offsets
    const times = this.#times
    this.#offsets = []
    this.#times = []
    all.forEach((offset, index) => offsets.has(offset) || this.push(offset, times[index]!))
    for (const offset of heads) this.release(offset)
    return [...heads, ...removed]
  }

  #isBefore(at: number, offset: number, dueMs: number): boolean {
    return this.#times[at]! < dueMs || (this.#times[at] === dueMs && this.#offsets[at]! < offset)
  }

  #put(at: number, offset: number, dueMs: number): void {
    this.#offsets[at] = offset
    this.#times[at] = dueMs
  }
}
