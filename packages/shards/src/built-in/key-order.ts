import type { Bounds } from './format.ts'

const lastCodePoint = 0x10_ff_ff
/** Inserting one key costs about as much as merging this many. */
const sortedPerSpliced = 64

/** The order of UTF-8 bytes, in which a surrogate pair follows U+FFFF. JavaScript's own order has it before U+E000. */
export function compareKeys(a: string, b: string): number {
  const length = Math.min(a.length, b.length)
  let index = 0
  while (index < length && a.charCodeAt(index) === b.charCodeAt(index)) index += 1
  return index === length ? a.length - b.length : a.codePointAt(index)! - b.codePointAt(index)!
}

/** No key lies between `key` and the result. */
export function afterKey(key: string): string {
  return `${key}\0`
}

/** The first key after all that begin with `prefix`, which begins with a table's name. */
export function afterPrefix(prefix: string): string {
  const characters = Array.from(prefix)
  const index = characters.findLastIndex((character) => character.codePointAt(0) !== lastCodePoint)
  const point = characters[index]!.codePointAt(0)!
  // UTF-8 has no surrogates.
  return characters.slice(0, index).join('') + String.fromCodePoint(point === 0xd7_ff ? 0xe0_00 : point + 1)
}

/** A set of keys in order. */
export class SortedKeys {
  #keys: string[] = []

  /** Adds those of the distinct `keys` that pass `isMember`, and deletes the others. */
  update(keys: readonly string[], isMember: (key: string) => boolean): void {
    if (keys.length <= this.#keys.length / sortedPerSpliced) {
      for (const key of keys) {
        const place = this.#placeOf(key)
        this.#keys.splice(place, Number(this.#keys[place] === key), ...(isMember(key) ? [key] : []))
      }
      return
    }
    const changed = new Set(this.#keys.length > 0 ? keys : [])
    // The native order is far quicker, and leaves the second sort next to nothing to do.
    const added = keys.filter(isMember).toSorted()
    this.#keys = [...this.#keys.filter((key) => !changed.has(key)), ...added].toSorted(compareKeys)
  }

  count({ gte, lt }: Bounds): number {
    return Math.max(0, this.#placeOf(lt) - this.#placeOf(gte))
  }

  /** Up to `limit` keys that pass `test`. */
  first({ gte, lt }: Bounds, reverse: boolean, limit: number, test: (key: string) => boolean): string[] {
    const from = this.#placeOf(gte)
    const to = this.#placeOf(lt)
    const found: string[] = []
    for (let step = 0; step < to - from && found.length < limit; step++) {
      const key = this.#keys[reverse ? to - 1 - step : from + step]!
      if (test(key)) found.push(key)
    }
    return found
  }

  /** The number of keys before `key`. */
  #placeOf(key: string): number {
    let low = 0
    let high = this.#keys.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (compareKeys(this.#keys[middle]!, key) < 0) low = middle + 1
      else high = middle
    }
    return low
  }
}
