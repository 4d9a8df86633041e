import { crc32c } from '@node-rs/crc32'
import type { Batch, Offset } from '@quorate/base'
import { unpooled } from '../batch-list.ts'
import {
  type BatchEntry,
  decodeTable,
  encodeFrame,
  encodeTable,
  frameBody,
  frameHeaderBytes,
  unpack,
} from './frames.ts'

/** A run of batches with one checksum, which is the least that a read verifies. */
export interface Chunk {
  readonly baseOffset: Offset
  readonly maxTimestampMs: number
  /** Where it is in the segment's batch file. */
  readonly position: number
  readonly length: number
  readonly checksum: number
}

/** A chunk's fixed fields, which can be read without decoding its table. */
const headBytes = 24
const head = Buffer.alloc(headBytes)

/** The frames of the side file for contiguous batches, in chunks of up to `chunkBytes` or one batch. */
export function encodeChunks(batches: readonly Batch[], chunkBytes: number): Buffer[] {
  const frames: Buffer[] = []
  for (let from = 0, to = 0; from < batches.length; from = to) {
    let [length, checksum, maxTimestampMs] = [0, 0, -Infinity]
    do {
      const { payload, timestampMs } = batches[to++]!
      length += payload.length
      checksum = crc32c(payload, checksum)
      maxTimestampMs = Math.max(maxTimestampMs, timestampMs)
    } while (to < batches.length && length + batches[to]!.payload.length <= chunkBytes)
    head.writeDoubleBE(batches[from]!.baseOffset, 0)
    head.writeDoubleBE(maxTimestampMs, 8)
    head.writeUInt32BE(length, 16)
    head.writeUInt32BE(checksum, 20)
    frames.push(encodeFrame(encodeTable(batches.slice(from, to), maxTimestampMs), head))
  }
  return frames
}

/** The verified beginning of a side file. */
export class SideFile {
  #bytes: Buffer = Buffer.alloc(0)
  /** Where each chunk's frame starts, and where the last one ends. */
  readonly #frames = [0]
  /** The same for the batch file. */
  readonly #positions = [0]

  get byteLength(): number {
    return this.#frames.at(-1)!
  }

  get chunkCount(): number {
    return this.#frames.length - 1
  }

  /** The bytes of the batch file that it describes. */
  get describedBytes(): number {
    return this.#positions.at(-1)!
  }

  /** Adds the bytes of the file from `position`, which is at most `byteLength`, up to the first invalid frame. */
  extend(position: number, bytes: Buffer): void {
    if (position + bytes.length <= this.byteLength) return
    this.#bytes = position === 0 ? bytes : unpooled(this.#bytes.subarray(0, position), bytes)
    for (let body; (body = frameBody(this.#bytes, this.byteLength)) !== undefined;) {
      this.#frames.push(this.byteLength + frameHeaderBytes + body.length)
      this.#positions.push(this.describedBytes + body.readUInt32BE(16))
    }
  }

  /** The number of the chunk that holds `offset`; 0 if it is before the first. */
  chunkAt(offset: Offset): number {
    let [low, high] = [0, this.chunkCount - 1]
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.chunk(middle).baseOffset <= offset) low = middle
      else high = middle - 1
    }
    return low
  }

  chunk(number: number): Chunk {
    const [bytes, at] = [this.#bytes, this.#frames[number]! + frameHeaderBytes]
    return {
      baseOffset: bytes.readDoubleBE(at),
      maxTimestampMs: bytes.readDoubleBE(at + 8),
      position: this.#positions[number]!,
      length: bytes.readUInt32BE(at + 16),
      checksum: bytes.readUInt32BE(at + 20),
    }
  }

  entries(number: number): BatchEntry[] {
    const { baseOffset, maxTimestampMs } = this.chunk(number)
    const table = this.#bytes.subarray(
      this.#frames[number]! + frameHeaderBytes + headBytes,
      this.#frames[number + 1],
    )
    return decodeTable(unpack(table) as number[], baseOffset, maxTimestampMs)
  }
}

/** Whether `bytes`, which start at `position` of the batch file, hold `chunk` as it was written. */
export function isIntact(chunk: Chunk, bytes: Buffer, position: number): boolean {
  const stored = bytes.subarray(chunk.position - position, chunk.position - position + chunk.length)
  return stored.length === chunk.length && crc32c(stored) === chunk.checksum
}
