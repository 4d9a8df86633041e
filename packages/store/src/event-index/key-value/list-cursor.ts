import type { Head, Postings } from './postings.ts'

/** Searches one list. It starts at the tail, where most conditions and subscriptions end. */
export class ListCursor {
  readonly #postings: Postings
  readonly #term: string
  readonly #head: Readonly<Head>
  #index: number
  #chunk: readonly number[]
  /** The last offset of the chunk before the current one, and the first of the one after it, if they are known. */
  #before: number | undefined
  #after: number | undefined

  constructor(postings: Postings, term: string) {
    this.#postings = postings
    this.#term = term
    this.#head = postings.head(term)
    this.#index = this.#head.chunks
    this.#chunk = this.#head.tail
  }

  atLeast(offset: number): number {
    if (!(offset <= this.#head.tail.at(-1)!)) return Infinity
    const isHere =
      offset <= this.#chunk.at(-1)! &&
      offset > (this.#index === 0 ? -1 : (this.#before ?? this.#chunk[0]! - 1))
    if (!isHere) this.#search((chunk) => offset <= chunk.at(-1)!, 0)
    return this.#chunk.find((listed) => listed >= offset) as number
  }

  atMost(offset: number): number {
    const isLast = this.#index === this.#head.chunks
    const isHere = offset >= this.#chunk[0]! && (isLast || offset < (this.#after ?? this.#chunk.at(-1)! + 1))
    if (!isHere && this.#head.chunks > 0) this.#search((chunk) => offset < chunk[0]!, -1)
    return this.#chunk.findLast((listed) => listed <= offset) ?? -Infinity
  }

  /** Moves to the first chunk that `isPast`, or with a `shift` of -1 to the one before it. */
  #search(isPast: (chunk: readonly number[]) => boolean, shift: 0 | -1): void {
    const { chunks, tail } = this.#head
    const read = new Map([
      [chunks, tail as readonly number[]],
      [this.#index, this.#chunk],
    ])
    let low = 0
    let high = chunks + 1
    // A reader usually continues in a neighbouring chunk, or starts at the beginning.
    const guesses = [this.#index, this.#index + 1, this.#index - 1, 0]
    while (low < high) {
      const index = guesses.shift() ?? Math.floor((low + high) / 2)
      if (index < low || index >= high) continue
      if (isPast(read.getOrInsertComputed(index, () => this.#postings.chunk(this.#term, index)))) high = index
      else low = index + 1
    }
    this.#index = Math.max(0, low + shift)
    this.#chunk = read.get(this.#index)!
    this.#before = read.get(this.#index - 1)?.at(-1)
    this.#after = read.get(this.#index + 1)?.[0]
  }
}
