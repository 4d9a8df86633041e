import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { CheckedStorage } from './checked-storage.ts'
import { IndexDamagedError } from '../storage.ts'

/** The end of a list of numbers. */
export interface Head {
  /** The number of full chunks before `tail`. */
  chunks: number
  /** The last numbers, at most a chunk of them. It is empty only if the whole list is. */
  tail: number[]
}

const chunkLength = 64
/** Roughly the memory of a changed head. */
const headBytes = 256

const chunkKey = (term: string, index: number): string => `c${term} ${index.toString(36)}`

/**
 * For each term, such as a tag, an ascending list of offsets. Only point reads are used: a head says which chunks must exist, and
 * a witness in another key range says which head must. A value that the database has lost is therefore noticed.
 */
export class Postings {
  readonly #storage: CheckedStorage
  /** Heads that have changed since the last flush. */
  readonly #changed = new Map<string, Head>()
  readonly #out = new ByteWriter()

  constructor(storage: CheckedStorage) {
    this.#storage = storage
  }

  /** Bytes that wait for {@link save}. */
  get bufferedBytes(): number {
    return this.#changed.size * headBytes
  }

  /** Appends `offset`, unless the list ends with it. @throws IndexDamagedError */
  add(term: string, offset: number): void {
    const head = this.#changed.getOrInsertComputed(term, () => this.#load(term))
    if (head.tail.at(-1) === offset) return
    if (head.tail.length === chunkLength) {
      this.#storage.put(chunkKey(term, head.chunks), this.#encode(head))
      head.chunks += 1
      head.tail = []
    }
    head.tail.push(offset)
  }

  /** It may change with the next {@link add}. @throws IndexDamagedError */
  head(term: string): Readonly<Head> {
    return this.#changed.get(term) ?? this.#load(term)
  }

  /** The last number of a list; 0 if it is empty. @throws IndexDamagedError */
  last(term: string): number {
    return this.head(term).tail.at(-1) ?? 0
  }

  /** A full chunk. @throws IndexDamagedError */
  chunk(term: string, index: number): readonly number[] {
    return decode(this.#storage.require(chunkKey(term, index))).tail
  }

  /** Puts the changed heads into the storage. */
  save(): void {
    for (const [term, head] of this.#changed) {
      this.#storage.put(`h${term}`, this.#encode(head))
      this.#out.length = 0
      writeVarint(this.#out, head.tail.at(-1) as number)
      this.#storage.put(`w${term}`, this.#out.written())
    }
    this.#changed.clear()
  }

  #load(term: string): Head {
    const stored = this.#storage.get(`h${term}`)
    const witness = this.#storage.get(`w${term}`)
    const head = stored === undefined ? { chunks: 0, tail: [] } : decode(stored)
    if (head.tail.at(-1) === (witness && new VarintReader(witness).varint())) return head
    throw new IndexDamagedError('the end of a list differs from its witness')
  }

  #encode({ chunks, tail }: Head): Uint8Array {
    this.#out.length = 0
    writeVarint(this.#out, chunks)
    let previous = 0
    for (const offset of tail) {
      writeVarint(this.#out, offset - previous)
      previous = offset
    }
    return this.#out.written()
  }
}

function decode(bytes: Uint8Array): Head {
  const from = new VarintReader(bytes)
  const head: Head = { chunks: from.varint(), tail: [] }
  for (let offset = 0; from.left > 0;) head.tail.push((offset += from.varint()))
  return head
}
