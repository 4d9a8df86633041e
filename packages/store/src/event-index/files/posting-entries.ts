import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Entries, Entry } from '../../sorted-files/page.ts'
import { type Chunk, postingWidth, type RecentPostings } from './recent-postings.ts'

/** In a sorted file, each chunk is an entry. Its key is the term and the newest number. docs/formats/events.md has the bytes. */
export const termBytes = 6
const keyBytes = termBytes + 7

/** Writes a key to the start of `bytes`. */
export function writeKey(bytes: Buffer, term: number, number: number): void {
  bytes.writeUIntBE(term, 0, termBytes)
  bytes[termBytes] = number / 2 ** 48
  bytes.writeUIntBE(number % 2 ** 48, termBytes + 1, 6)
}

/** A buffer for {@link writeKey}. */
export function newKey(): Buffer {
  return Buffer.alloc(keyBytes)
}

export function termOf({ bytes, keyStart }: Entry): number {
  return numberAt(bytes, keyStart, keyStart + termBytes)
}

/** The position of the newest frame in the chunk. */
export function lastPositionOf({ bytes, valueStart }: Entry): number {
  return new VarintReader(bytes, valueStart).varint()
}

export function chunkOf({ bytes, keyStart, valueStart, end }: Entry): Chunk {
  const from = new VarintReader(bytes, valueStart)
  let number = numberAt(bytes, keyStart + termBytes, valueStart)
  let position = from.varint()
  const chunk = [number, position, from.varint()]
  while (from.left > bytes.length - end)
    chunk.push((number -= from.varint()), (position -= from.varint()), from.varint())
  return chunk
}

/** The entries of a sorted file that holds `postings`. */
export class PostingEntries implements Entries {
  readonly keyStart = 0
  readonly valueStart = keyBytes
  readonly #out = new ByteWriter(2_048)
  readonly #chunks: ReturnType<RecentPostings['sorted']>

  constructor(postings: RecentPostings) {
    this.#chunks = postings.sorted()
  }

  get bytes(): Uint8Array {
    return this.#out.bytes
  }

  get end(): number {
    return this.#out.length
  }

  next(): boolean {
    const { value } = this.#chunks.next()
    if (value === undefined) return false
    const out = this.#out
    const { term, chunk } = value
    writeKey(out.bytes, term, chunk[0]!)
    out.length = keyBytes
    writeVarint(out, chunk[1]!)
    writeVarint(out, chunk[2]!)
    for (let at = postingWidth; at < chunk.length; at += postingWidth) {
      writeVarint(out, chunk[at - postingWidth]! - chunk[at]!)
      writeVarint(out, chunk[at + 1 - postingWidth]! - chunk[at + 1]!)
      writeVarint(out, chunk[at + 2]!)
    }
    return true
  }
}

function numberAt(bytes: Uint8Array, start: number, end: number): number {
  let number = 0
  for (let at = start; at < end; at++) number = 256 * number + bytes[at]!
  return number
}
