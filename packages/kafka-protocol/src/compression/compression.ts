import { KafkaProtocolError } from '../protocol-error.ts'
import type { Codec } from './codec.ts'
import { lz4 } from './lz4.ts'
import { snappy } from './snappy.ts'
import { tooLarge } from './too-large.ts'
import { gzip, zstd } from './zlib.ts'

/** The compression types, indexed by their number in a batch's attributes. */
export const compressions = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const

/** A compression type of a record batch. */
export type Compression = (typeof compressions)[number]

const codecs = { gzip, snappy, lz4, zstd } as const

/** Starting a decoder costs more than this much output, so the limit on bytes also limits the number of frames or blocks. */
const bytesPerPart = 1024
const minParts = 16

/** Compresses the records section of a batch. */
export function compressSync(compression: Compression, input: Buffer): Buffer {
  return compression === 'none' ? input : codecs[compression].compressSync(input)
}

/** {@link compressSync} on the thread pool. */
export async function compress(compression: Compression, input: Buffer): Promise<Buffer> {
  return compression === 'none' ? input : codecs[compression].compress(input)
}

/** Decompresses the records section of a batch. @throws MESSAGE_TOO_LARGE, INVALID_RECORD */
export function decompressSync(compression: Compression, section: Buffer, maxBytes: number): Buffer {
  if (compression === 'none') return section
  const codec = codecs[compression]
  const output = new Output(maxBytes)
  try {
    for (const part of partsOf(codec, section, maxBytes)) output.add(codec.decompressSync(part, output.room))
    return output.joined()
  } catch (cause) {
    throw protocolError(compression, maxBytes, cause)
  }
}

/** {@link decompressSync} on the thread pool. */
export async function decompress(
  compression: Compression,
  section: Buffer,
  maxBytes: number,
): Promise<Buffer> {
  if (compression === 'none') return section
  const codec = codecs[compression]
  const output = new Output(maxBytes)
  try {
    for (const part of partsOf(codec, section, maxBytes))
      output.add(await codec.decompress(part, output.room))
    return output.joined()
  } catch (cause) {
    throw protocolError(compression, maxBytes, cause)
  }
}

function partsOf(codec: Codec, section: Buffer, maxBytes: number): Buffer[] {
  const maxParts = minParts + Math.floor(maxBytes / bytesPerPart)
  const parts: Buffer[] = []
  for (const part of codec.split(section, maxBytes))
    if (parts.push(part) > maxParts)
      throw new KafkaProtocolError(
        'MESSAGE_TOO_LARGE',
        `the batch has more than ${maxParts} compressed blocks`,
      )
  return parts
}

/** Collects decompressed parts up to a limit. */
class Output {
  readonly #maxBytes: number
  readonly #parts: Buffer[] = []
  #bytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** At least 1, which zlib requires. */
  get room(): number {
    return Math.max(1, this.#maxBytes - this.#bytes)
  }

  add(part: Buffer): void {
    this.#bytes += part.length
    if (this.#bytes > this.#maxBytes) throw tooLarge(this.#maxBytes)
    // zlib returns a short result as a view of a whole chunk.
    const isView = this.#parts.length > 0 && part.buffer.byteLength > 2 * part.length
    this.#parts.push(isView ? Buffer.from(part) : part)
  }

  joined(): Buffer {
    return this.#parts.length === 1 ? this.#parts[0]! : Buffer.concat(this.#parts)
  }
}

function protocolError(compression: Compression, maxBytes: number, cause: unknown): KafkaProtocolError {
  if (cause instanceof KafkaProtocolError) return cause
  const { code, message } = cause as NodeJS.ErrnoException
  if (code === 'ERR_BUFFER_TOO_LARGE') return tooLarge(maxBytes)
  return new KafkaProtocolError('INVALID_RECORD', `cannot decompress ${compression}: ${message}`, { cause })
}
