import { assertInvariant } from '@quorate/base/internal'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { orderedMap } from '../state-machine/image/ordered-map.ts'
import type { Entries } from '../sorted-files/page.ts'
import { copyTo, type Layer, PairEntries } from './cursors.ts'
import type { Bytes } from './keys.ts'

/** Changes that are on the heap: in a tree, or in a run that has not been read. */
export type Changes = Layer | Run

/**
 * New entries with distinct keys, back to back in one buffer and in any order. Loading a snapshot writes rows without reading
 * any, so it needs no tree: a commit sorts the run straight into a file. The first read turns a run into a tree.
 */
export class Run {
  /** Only this owner may add entries. See `OrderedMap`. */
  readonly owner: object
  readonly #out = new ByteWriter()
  /** Entry `i` has its key from `bounds[2 * i]`, and its value from `bounds[2 * i + 1]` to before `bounds[2 * i + 2]`. */
  readonly #bounds = [0]
  #layer: Layer | undefined

  constructor(owner: object) {
    this.owner = owner
  }

  get size(): number {
    return this.#bounds.length >>> 1
  }

  get layer(): Layer {
    if (this.#layer !== undefined) return this.#layer
    const { bytes } = this.#out
    const bounds = this.#bounds
    const owner = {}
    const textAt = (i: number): Bytes => bytes.toString('latin1', bounds[i], bounds[i + 1])
    let layer: Layer = orderedMap()
    for (let i = 0; i < 2 * this.size; i += 2) layer = layer.set(textAt(i), textAt(i + 1), owner)
    return (this.#layer = layer)
  }

  /** Adds keys, each followed by its value. @returns the bytes that they take */
  add(pairs: readonly Bytes[]): number {
    const out = this.#out
    const start = out.length
    for (const part of pairs) {
      out.reserve(part.length)
      copyTo(out.bytes, out.length, part)
      this.#bounds.push((out.length += part.length))
    }
    this.#layer = undefined
    return out.length - start + 8 * pairs.length
  }

  sorted(): Entries {
    return new SortedRun(this.#out.bytes, this.#bounds)
  }
}

export function layerOf(changes: Changes): Layer {
  return changes instanceof Run ? changes.layer : changes
}

export function entriesOf(changes: Changes): Entries {
  return changes instanceof Run ? changes.sorted() : new PairEntries(changes.entries())
}

/** Up to this many entries are sorted by insertion. */
const maxInserted = 24
/** The digits of the radix sort: one for the end of a key, and one for each value of a byte. */
const digits = 257
/** Larger than any position in a key. `Infinity` would make the positions floating-point numbers. */
const noLimit = 2 ** 29

/** A radix sort from the first byte on. It sorts only as far as the entries are read, so it works in the reader's short steps. */
class SortedRun implements Entries {
  readonly bytes: Uint8Array
  keyStart = 0
  valueStart = 0
  end = 0
  readonly #bounds: readonly number[]
  /** For each entry, the index of its first bound. The elements before index `#sorted` are in their final order. */
  readonly #order: Uint32Array
  readonly #spare: Uint32Array
  /** Each entry's digit in the current split. Keys lie far apart in memory, so a split reads each digit only once. */
  readonly #digits: Uint16Array
  readonly #counts = new Uint32Array(digits)
  /**
   * A stack of the unsorted groups, with the next on top. Each is two numbers: where it ends, and how many
   * bytes its keys are known to share.
   */
  readonly #groups: number[]
  #sorted = 0
  #at = 0

  constructor(bytes: Uint8Array, bounds: readonly number[]) {
    const count = bounds.length >>> 1
    this.bytes = bytes
    this.#bounds = bounds
    this.#order = new Uint32Array(count).map((_, i) => 2 * i)
    this.#spare = new Uint32Array(count)
    this.#digits = new Uint16Array(count)
    this.#groups = [count, 0]
  }

  next(): boolean {
    if (this.#at === this.#order.length) return false
    while (this.#at === this.#sorted) {
      const shared = this.#groups.pop()!
      const end = this.#groups.pop()!
      if (end - this.#sorted <= maxInserted) this.#insert(end, shared)
      else this.#split(end, shared)
    }
    const entry = this.#order[this.#at++]!
    this.keyStart = this.#bounds[entry]!
    this.valueStart = this.#bounds[entry + 1]!
    this.end = this.#bounds[entry + 2]!
    return true
  }

  #insert(end: number, shared: number): void {
    const order = this.#order
    for (let i = this.#sorted + 1; i < end; i++) {
      const entry = order[i]!
      let at = i
      for (; at > this.#sorted; at--) {
        const other = order[at - 1]!
        const depth = this.#firstDifference(entry, other, shared, noLimit)
        if (this.#digit(other, depth) < this.#digit(entry, depth)) break
        order[at] = other
      }
      order[at] = entry
    }
    this.#sorted = end
  }

  /** Divides the next group by the first byte in which its keys differ. */
  #split(end: number, shared: number): void {
    const order = this.#order
    const counts = this.#counts.fill(0)
    const start = this.#sorted
    let depth = noLimit
    for (let i = start + 1; i < end && depth > shared; i++)
      depth = this.#firstDifference(order[start]!, order[i]!, shared, depth)
    for (let i = start; i < end; i++) counts[(this.#digits[i] = this.#digit(order[i]!, depth))]!++
    assertInvariant(counts[0]! <= 1, 'the keys of a run are distinct')
    for (let digit = digits - 1, at = end; digit >= 0; digit--) {
      if (counts[digit] === 0) continue
      this.#groups.push(at, depth + 1)
      counts[digit] = at -= counts[digit]!
    }
    for (let i = start; i < end; i++) this.#spare[counts[this.#digits[i]!]!++] = order[i]!
    for (let i = start; i < end; i++) order[i] = this.#spare[i]!
  }

  /** The first position from `from` on at which two keys differ or one ends, but at most `limit`. */
  #firstDifference(one: number, other: number, from: number, limit: number): number {
    const { bytes } = this
    const bounds = this.#bounds
    const a = bounds[one]!
    const b = bounds[other]!
    const end = Math.min(limit, bounds[one + 1]! - a, bounds[other + 1]! - b)
    let depth = from
    while (depth < end && bytes[a + depth] === bytes[b + depth]) depth++
    return depth
  }

  #digit(entry: number, depth: number): number {
    const at = this.#bounds[entry]! + depth
    return at < this.#bounds[entry + 1]! ? this.bytes[at]! + 1 : 0
  }
}
