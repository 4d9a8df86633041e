/** The number of an event or a receipt, and the position and the length of its frame; several of them, newest first. */
export type Chunk = readonly number[]

/** Numbers for each posting in a {@link Chunk}. */
export const postingWidth = 3
/** Postings in a full chunk. */
const chunkPostings = 64

/** Terms are below this. */
const termLimit = 2 ** 48
/** A list of this many postings gets an array, so that a search need not follow its links. */
const longList = 16
/** Terms are sorted in this many ranges, each in a fraction of a millisecond. */
const sortedRanges = 32

/**
 * The newest postings, in a hash table of typed arrays: adding one reads nothing from the disk, and leaves nothing for the garbage
 * collector to trace.
 */
export class RecentPostings {
  count = 0
  /** For each posting, the three numbers of a chunk. */
  #postings = new Float64Array(postingWidth * 64)
  /** For each posting, the previous one of its term or -1, and the length of the list that ends with it. */
  #links = new Int32Array(2 * 64)
  #terms = new Float64Array(64)
  /** The last posting of the term in each slot; -1 in a free one. */
  #heads = new Int32Array(64).fill(-1)
  #termCount = 0
  /** By term, all postings of a long list, oldest first. */
  readonly #long = new Map<number, number[]>()

  /** Appends to the list of `term`, unless it ends with `number`. */
  add(term: number, number: number, position: number, length: number): void {
    if (2 * this.#termCount >= this.#heads.length) this.#growTable()
    if (2 * this.count === this.#links.length) this.#growPostings()
    const slot = this.#slotOf(term)
    const postings = this.#postings
    const links = this.#links
    const previous = this.#heads[slot]!
    if (previous < 0) this.#termCount += 1
    else if (postings[postingWidth * previous] === number) return
    const posting = this.count++
    const listLength = previous < 0 ? 1 : links[2 * previous + 1]! + 1
    postings[postingWidth * posting] = number
    postings[postingWidth * posting + 1] = position
    postings[postingWidth * posting + 2] = length
    links[2 * posting] = previous
    links[2 * posting + 1] = listLength
    this.#terms[slot] = term
    this.#heads[slot] = posting
    if (listLength > longList) this.#long.get(term)!.push(posting)
    else if (listLength === longList) this.#long.set(term, this.#linked(posting))
  }

  /** The postings of `term` from `number` on, or backwards up to it, as far as they fit; empty if there are none. */
  chunk(term: number, number: number, backwards: boolean): Chunk {
    const list = this.#listOf(term)
    let low = 0
    for (let high = list.length; low < high;) {
      const middle = (low + high) >>> 1
      if (this.#postings[postingWidth * list[middle]!]! < number + Number(backwards)) low = middle + 1
      else high = middle
    }
    const start = backwards ? Math.max(0, low - chunkPostings) : low
    return this.#chunkOf(list, start, backwards ? low : Math.min(list.length, low + chunkPostings))
  }

  /** Every list in the order of the terms, each in chunks from its oldest. No posting may be added meanwhile. */
  *sorted(): Generator<{ readonly term: number; readonly chunk: Chunk }, void, undefined> {
    const ranges = Array.from({ length: sortedRanges }, (): number[] => [])
    for (let slot = 0; slot < this.#heads.length; slot++)
      if (this.#heads[slot]! >= 0)
        ranges[Math.floor((this.#terms[slot]! / termLimit) * sortedRanges)]!.push(this.#terms[slot]!)
    for (const range of ranges) {
      for (const term of new Float64Array(range).toSorted()) {
        const list = this.#listOf(term)
        for (let start = 0; start < list.length; start += chunkPostings)
          yield { term, chunk: this.#chunkOf(list, start, Math.min(list.length, start + chunkPostings)) }
      }
    }
  }

  #listOf(term: number): readonly number[] {
    const head = this.#heads[this.#slotOf(term)]!
    return head >= 0 && this.#links[2 * head + 1]! >= longList ? this.#long.get(term)! : this.#linked(head)
  }

  #linked(head: number): number[] {
    if (head >= 0 && this.#links[2 * head]! < 0) return [head]
    const list: number[] = []
    for (let posting = head; posting >= 0; posting = this.#links[2 * posting]!) list.push(posting)
    return list.toReversed()
  }

  #chunkOf(list: readonly number[], start: number, end: number): Chunk {
    const postings = this.#postings
    const chunk: number[] = []
    for (let index = end - 1; index >= start; index--) {
      const at = postingWidth * list[index]!
      chunk.push(postings[at]!, postings[at + 1]!, postings[at + 2]!)
    }
    return chunk
  }

  /** The low bits of a term are a hash already, or a small counter. */
  #slotOf(term: number): number {
    const mask = this.#heads.length - 1
    let slot = term & mask
    while (this.#heads[slot]! >= 0 && this.#terms[slot] !== term) slot = (slot + 1) & mask
    return slot
  }

  #growTable(): void {
    const terms = this.#terms
    const heads = this.#heads
    this.#terms = new Float64Array(4 * terms.length)
    this.#heads = new Int32Array(4 * heads.length).fill(-1)
    for (let old = 0; old < heads.length; old++) {
      if (heads[old]! < 0) continue
      const slot = this.#slotOf(terms[old]!)
      this.#terms[slot] = terms[old]!
      this.#heads[slot] = heads[old]!
    }
  }

  #growPostings(): void {
    const postings = this.#postings
    const links = this.#links
    this.#postings = new Float64Array(4 * postings.length)
    this.#postings.set(postings)
    this.#links = new Int32Array(4 * links.length)
    this.#links.set(links)
  }
}
