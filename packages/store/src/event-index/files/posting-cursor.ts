import { FileCursor, SortedFile } from '../../sorted-files/sorted-file.ts'
import { chunkOf, newKey, termBytes, termOf, writeKey } from './posting-entries.ts'
import { type Chunk, postingWidth, type RecentPostings } from './recent-postings.ts'

/** Holds the postings of a range of numbers. */
export type PostingSource = SortedFile | RecentPostings

const noChunk: Chunk = []
const key = newKey()
const prefix = key.subarray(0, termBytes)

/** Moves through the list of one term in one direction. It is valid until its sources change. */
export class PostingCursor {
  /** The frame of the number that the last move returned. */
  position = 0
  length = 0
  readonly #sources: readonly PostingSource[]
  readonly #term: number
  readonly #backwards: boolean
  #passed = 0
  #inFile: FileCursor | undefined
  #chunk = noChunk
  #at = 0

  /** @param sources - oldest first */
  constructor(sources: readonly PostingSource[], term: number, backwards: boolean) {
    this.#sources = sources
    this.#term = term
    this.#backwards = backwards
  }

  /** The nearest number in the list that is not before `number` in the cursor's direction; infinite if there is none. */
  move(number: number): number {
    const sources = this.#sources
    const sign = this.#backwards ? -1 : 1
    for (;;) {
      const chunk = this.#chunk
      let at = this.#at
      while (at >= 0 && at < chunk.length && sign * chunk[at]! < sign * number) at -= sign * postingWidth
      this.#at = at
      if (at >= 0 && at < chunk.length) {
        this.position = chunk[at + 1]!
        this.length = chunk[at + 2]!
        return chunk[at]!
      }
      if (this.#passed === sources.length) return sign * Infinity
      const source = sources[this.#backwards ? sources.length - 1 - this.#passed : this.#passed]!
      this.#chunk =
        source instanceof SortedFile
          ? this.#read(source, number)
          : source.chunk(this.#term, number, this.#backwards)
      this.#at = this.#backwards ? 0 : this.#chunk.length - postingWidth
      if (this.#chunk.length === 0) this.#passed += 1
    }
  }

  /** The chunk of `file` with the nearest number. */
  #read(file: SortedFile, number: number): Chunk {
    writeKey(key, this.#term, number)
    if (this.#inFile?.file !== file) {
      if (!file.mayHave(prefix)) return noChunk
      this.#inFile = new FileCursor(file)
    }
    const cursor = this.#inFile
    const chunk = cursor.seek(key) && termOf(cursor) === this.#term ? chunkOf(cursor) : noChunk
    if (!this.#backwards || (chunk.length > 0 && chunk[chunk.length - postingWidth]! <= number)) return chunk
    return cursor.seekBefore(key) && termOf(cursor) === this.#term ? chunkOf(cursor) : noChunk
  }
}
