import { compareKey, type Entries } from './page.ts'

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

/** The entries of several sources, oldest first. Of equal keys, the newest source's entry is taken. */
export class MergedEntries implements Entries {
  bytes: Uint8Array = new Uint8Array()
  keyStart = 0
  valueStart = 0
  end = 0
  #sources: readonly Entries[]
  /** The sources whose entries have been used. */
  readonly #used: Entries[]
  readonly #direction: number

  /** @param isReverse - the keys of the sources descend */
  constructor(sources: readonly Entries[], isReverse = false) {
    this.#direction = isReverse ? -1 : 1
    this.#sources = sources
    this.#used = [...sources]
  }

  next(): boolean {
    const used = this.#used
    for (let source = used.pop(); source !== undefined; source = used.pop())
      if (!source.next()) this.#sources = this.#sources.toSpliced(this.#sources.indexOf(source), 1)
    let least: Entries | undefined
    for (const source of this.#sources) {
      const order =
        least === undefined
          ? -1
          : this.#direction * compareKey(source, least.bytes, least.keyStart, least.valueStart)
      if (order > 0) continue
      if (order < 0) while (used.length > 0) used.pop()
      used.push((least = source))
    }
    if (least === undefined) return false
    this.bytes = least.bytes
    this.keyStart = least.keyStart
    this.valueStart = least.valueStart
    this.end = least.end
    return true
  }
}
