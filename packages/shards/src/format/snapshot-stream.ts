/** A snapshot as one stream of bytes, which is both what a copy sends and what an export returns; see docs/formats/shards.md. */
import { crc32 } from 'node:zlib'
import { ShardError } from '../errors.ts'

export type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>

export interface SnapshotHeader {
  readonly revision: number
  readonly version: Uint8Array
}

/** Part of a stream. It need not end where a chunk does. */
export interface Piece {
  readonly bytes: Uint8Array
  readonly isLast: boolean
}

/** "QSS", and the format's number. */
const magic = 0x51_53_53_01
const frameHeaderBytes = 8
const endOfStream = 0xff_ff_ff_ff
const maxChunkBytes = 16 * 1_048_576
const noBytes = new Uint8Array()

/** Its first step starts `chunks`, because a generator that has not started would skip its `finally`. */
export async function* encodeSnapshot(header: SnapshotHeader, chunks: Chunks): AsyncGenerator<Uint8Array> {
  // It covers all earlier frames, so that a missing or repeated one shows.
  let checksum = 0
  const frame = (bytes: Uint8Array, length = bytes.length): Uint8Array[] => {
    checksum = checksumOf(length, bytes, checksum)
    return [numbers(length, checksum), bytes]
  }
  let start = [numbers(magic), ...frame(Buffer.concat([numbers(header.revision), header.version]))]
  for await (const chunk of chunks) {
    if (!(chunk instanceof Uint8Array) || chunk.length > maxChunkBytes)
      throw new TypeError('each chunk of a snapshot must be a Uint8Array of at most 16 MiB')
    yield* [...start, ...frame(chunk)]
    start = []
  }
  yield* [...start, ...frame(noBytes, endOfStream)]
}

/** Joins and cuts a stream into pieces. It copies each part before it asks for the next, because a source may reuse its buffer. */
export class PieceReader {
  readonly #parts: AsyncGenerator<Uint8Array>
  #rest: Uint8Array = noBytes

  constructor(parts: AsyncGenerator<Uint8Array>) {
    this.#parts = parts
  }

  /** Reads the first part, after which `close` reaches the source's `finally`. */
  async start(): Promise<this> {
    this.#rest = (await this.#parts.next()).value ?? noBytes
    return this
  }

  async read(maxBytes: number): Promise<Piece> {
    const piece = Buffer.allocUnsafe(maxBytes)
    let length = 0
    while (length < maxBytes) {
      if (this.#rest.length === 0) {
        const next = await this.#parts.next()
        if (next.done === true) return { bytes: Buffer.from(piece.subarray(0, length)), isLast: true }
        this.#rest = next.value
      }
      const part = this.#rest.subarray(0, maxBytes - length)
      piece.set(part, length)
      length += part.length
      this.#rest = this.#rest.subarray(part.length)
    }
    return { bytes: piece, isLast: false }
  }

  async close(): Promise<void> {
    await this.#parts.return(undefined)
  }
}

/** Checks a stream piece by piece, and holds at most one incomplete chunk. */
export class SnapshotDecoder {
  #expected: 'magic' | 'frame' | 'body' | 'nothing' = 'magic'
  #buffer = new Uint8Array(4)
  #filled = 0
  #checksum = 0
  #statedChecksum = 0
  #hasHeader = false

  /** @returns the header and then the chunks, as they complete. @throws SHARD_SNAPSHOT_INVALID */
  push({ bytes, isLast }: Piece): (SnapshotHeader | Uint8Array)[] {
    const items: (SnapshotHeader | Uint8Array)[] = []
    let rest = bytes
    while (this.#expected !== 'nothing') {
      const part = rest.subarray(0, this.#buffer.length - this.#filled)
      this.#buffer.set(part, this.#filled)
      this.#filled += part.length
      rest = rest.subarray(part.length)
      if (this.#filled < this.#buffer.length) break
      const item = this.#take(this.#buffer)
      if (item !== undefined) items.push(item)
    }
    if (rest.length > 0) throw invalid('has bytes after its end')
    if (isLast && this.#expected !== 'nothing') throw invalid('is truncated')
    return items
  }

  #take(bytes: Uint8Array): SnapshotHeader | Uint8Array | undefined {
    const view = new DataView(bytes.buffer)
    if (this.#expected === 'magic') {
      if (view.getUint32(0) !== magic)
        throw invalid('is not the export of a shard, or is from a later release')
      return this.#expect('frame', frameHeaderBytes)
    }
    if (this.#expected === 'frame') {
      const length = view.getUint32(0)
      this.#statedChecksum = view.getUint32(4)
      if (length === endOfStream && this.#hasHeader) {
        this.#verify(length, noBytes)
        return this.#expect('nothing', 0)
      }
      if (length > maxChunkBytes || (length < 4 && !this.#hasHeader)) throw invalid('is damaged')
      return this.#expect('body', length)
    }
    this.#verify(bytes.length, bytes)
    this.#expect('frame', frameHeaderBytes)
    if (this.#hasHeader) return bytes
    this.#hasHeader = true
    return { revision: view.getUint32(0), version: bytes.subarray(4) }
  }

  #expect(what: 'frame' | 'body' | 'nothing', length: number): undefined {
    this.#expected = what
    this.#buffer = new Uint8Array(length)
    this.#filled = 0
    return undefined
  }

  #verify(length: number, bytes: Uint8Array): void {
    this.#checksum = checksumOf(length, bytes, this.#checksum)
    if (this.#checksum !== this.#statedChecksum) throw invalid('fails its checksum')
  }
}

function checksumOf(length: number, bytes: Uint8Array, before: number): number {
  const withLength = crc32(numbers(length), before)
  // zlib returns its initial value for an empty array that has no memory.
  return bytes.length === 0 ? withLength : crc32(bytes, withLength)
}

function numbers(...values: readonly number[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(4 * values.length)
  for (const [index, value] of values.entries()) bytes.writeUInt32BE(value, 4 * index)
  return bytes
}

function invalid(reason: string): ShardError {
  return new ShardError('SHARD_SNAPSHOT_INVALID', `the snapshot ${reason}`)
}
