import { compareKey, type Entries } from './page.ts'
import type { FileLayout, Span } from './sorted-file.ts'

const minFiles = 4

/**
 * The index of the file that is to be merged with all after it, if any: the oldest that is at most half as large as those together.
 * The number of files, and of the times that an entry is written, therefore grows with the logarithm of the size.
 */
export function firstToMerge(sizes: readonly number[]): number | undefined {
  let later = sizes.reduce((sum, size) => sum + size, 0)
  const first = sizes.findIndex((size) => 2 * size <= (later -= size))
  return first >= 0 && sizes.length - first >= minFiles ? first : undefined
}

/**
 * Whether at least a third of the files' bytes is obsolete. A merge of all files then writes at most two
 * bytes for each that it frees.
 */
export function isWasteful(files: readonly (FileLayout & Span)[], moreObsoleteBytes = 0): boolean {
  const obsolete = obsoleteBytesIn(files) + moreObsoleteBytes
  return obsolete > 0 && 3 * obsolete >= files.reduce((sum, { bytes }) => sum + bytes, 0)
}

export function obsoleteBytesIn(files: readonly Span[]): number {
  return files.reduce((sum, { obsoleteBytes = 0 }) => sum + obsoleteBytes, 0)
}

/** The entries of several sources, oldest first. Of equal keys, the newest source's entry is taken. */
export class MergedEntries implements Entries {
  bytes: Uint8Array = new Uint8Array()
  keyStart = 0
  valueStart = 0
  end = 0
  readonly #sources: readonly Entries[]
  readonly #direction: number
  /** The indexes of the sources that are at an entry, the next one last. Their keys differ. */
  readonly #queue: number[] = []
  /** Those whose entries have been used, or are hidden. */
  readonly #used: number[]

  /** @param isReverse - the keys of the sources descend */
  constructor(sources: readonly Entries[], isReverse = false) {
    this.#direction = isReverse ? -1 : 1
    this.#sources = sources
    this.#used = [...sources.keys()]
  }

  next(): boolean {
    const used = this.#used
    for (let index = used.pop(); index !== undefined; index = used.pop())
      if (this.#sources[index]!.next()) this.#enqueue(index)
    const index = this.#queue.pop()
    if (index === undefined) return false
    const least = this.#sources[index]!
    used.push(index)
    this.bytes = least.bytes
    this.keyStart = least.keyStart
    this.valueStart = least.valueStart
    this.end = least.end
    return true
  }

  #enqueue(index: number): void {
    const queue = this.#queue
    const { bytes, keyStart, valueStart } = this.#sources[index]!
    let low = 0
    let high = queue.length
    // The largest source is mostly next again, so the search starts at the end.
    for (let middle = high - 1; low < high; middle = (low + high) >>> 1) {
      const other = queue[middle]!
      const order = this.#direction * compareKey(this.#sources[other]!, bytes, keyStart, valueStart)
      if (order > 0) low = middle + 1
      else if (order < 0) high = middle
      else {
        queue[middle] = Math.max(index, other)
        return void this.#used.push(Math.min(index, other))
      }
    }
    for (let at = queue.length; at > low; at--) queue[at] = queue[at - 1]!
    queue[low] = index
  }
}
