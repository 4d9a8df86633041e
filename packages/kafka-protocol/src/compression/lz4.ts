import { lz4Addon } from '../native.ts'
import type { Codec } from './codec.ts'
import { tooLarge } from './too-large.ts'

const Flag = {
  dictionaryId: 0x01,
  contentChecksum: 0x04,
  contentSize: 0x08,
  blockChecksums: 0x10,
  independentBlocks: 0x20,
} as const
const frameMagic = 0x184d_2204
const storedBlock = 0x8000_0000
/** A byte of an LZ4 block yields at most this many bytes. */
const maxRatio = 255

/** One LZ4 frame. The add-on has no output limit, so the block headers are checked against the limit first. */
export const lz4: Codec = {
  split(section, maxBytes) {
    if (largestOutput(section) > maxBytes) throw tooLarge(maxBytes)
    return [section]
  },
  decompressSync: (part) => lz4Addon().decompressFrameSync(part),
  decompress: (part) => lz4Addon().decompressFrame(part),
  compressSync: (input) => lz4Addon().compressFrameSync(input),
  compress: (input) => lz4Addon().compressFrame(input),
}

function largestOutput(frame: Buffer): number {
  if (frame.readUInt32LE(0) !== frameMagic) throw new RangeError('the frame has a wrong magic number')
  const flags = frame.readUInt8(4)
  if (!(flags & Flag.independentBlocks) || flags & Flag.dictionaryId)
    throw new RangeError("Kafka's Java client reads only independent blocks without a dictionary")
  const optional = (flag: number, bytes: number): number => (flags & flag ? bytes : 0)
  const maxBlockBytes = 256 * 4 ** ((frame.readUInt8(5) >> 4) & 7)
  let position = 7 + optional(Flag.contentSize, 8)
  let total = 0
  for (let word = frame.readUInt32LE(position); word !== 0; word = frame.readUInt32LE(position)) {
    const size = word % storedBlock
    // Some decoders take an empty block for the end of the frame.
    if (size === 0) throw new RangeError('a block is empty')
    total += word >= storedBlock ? size : Math.min(maxBlockBytes, size * maxRatio)
    position += 4 + size + optional(Flag.blockChecksums, 4)
  }
  if (position + 4 + optional(Flag.contentChecksum, 4) !== frame.length)
    throw new RangeError('the frame does not end where the batch ends')
  return total
}
