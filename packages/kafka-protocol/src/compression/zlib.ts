import { promisify } from 'node:util'
import * as zlib from 'node:zlib'
import type { Codec } from './codec.ts'

/** Each chunk is one round trip to the thread pool. */
const chunkSize = 256 * 1024

export const gzip: Codec = {
  split: (section) => [section],
  decompressSync: (part, maxOutputLength) => zlib.gunzipSync(part, { maxOutputLength }),
  decompress: (part, maxOutputLength) => promisify(zlib.gunzip)(part, { maxOutputLength, chunkSize }),
  compressSync: (input) => zlib.gzipSync(input),
  compress: (input) => promisify(zlib.gzip)(input, { chunkSize }),
}

/** Node.js decodes one frame and ignores what follows it, while Kafka's consumers read to the end. */
export const zstd: Codec = {
  *split(section) {
    for (let start = 0; start < section.length;) {
      const end = zstdFrameEnd(section, start)
      if (end > section.length) throw new RangeError('a frame is truncated')
      yield section.subarray(start, end)
      start = end
    }
  },
  decompressSync: (part, maxOutputLength) => zlib.zstdDecompressSync(part, { maxOutputLength }),
  decompress: (part, maxOutputLength) => promisify(zlib.zstdDecompress)(part, { maxOutputLength, chunkSize }),
  compressSync: (input) => zlib.zstdCompressSync(input),
  compress: (input) => promisify(zlib.zstdCompress)(input, { chunkSize }),
}

const zstdMagic = 0xfd2f_b528
/** The last four bits are free. */
const skippableMagic = 0x184d_2a50
const Descriptor = { checksum: 0x04, singleSegment: 0x20 } as const
const runLengthBlock = 1

/** Walks the headers of the frame at `start` (RFC 8878, section 3.1). */
function zstdFrameEnd(section: Buffer, start: number): number {
  const magic = section.readUInt32LE(start)
  if (magic >>> 4 === skippableMagic >>> 4) return start + 8 + section.readUInt32LE(start + 4)
  if (magic !== zstdMagic) throw new RangeError(`no frame starts at byte ${start}`)
  const descriptor = section.readUInt8(start + 4)
  const windowBytes = descriptor & Descriptor.singleSegment ? 0 : 1
  const dictionaryIdBytes = [0, 1, 2, 4][descriptor & 3]!
  const contentSizeBytes = [1 - windowBytes, 2, 4, 8][descriptor >> 6]!
  let position = start + 5 + windowBytes + dictionaryIdBytes + contentSizeBytes
  for (let isLast = false; !isLast;) {
    const header = section.readUIntLE(position, 3)
    isLast = (header & 1) === 1
    position += 3 + (((header >> 1) & 3) === runLengthBlock ? 1 : header >> 3)
  }
  return position + (descriptor & Descriptor.checksum ? 4 : 0)
}
