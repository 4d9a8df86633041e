import { constants, gzipSync, zstdCompressSync } from 'node:zlib'
import { type Compression, compressions, encodeBatch } from '../../src/index.ts'
import { lz4Addon, snappyAddon } from '../../src/native.ts'
import { sealBatch } from '../../src/records/batch-header.ts'

const plain = encodeBatch(['first', 'second'].map((text) => ({ value: Buffer.from(text.repeat(50)) })))
const records = plain.subarray(61)
const [head, tail] = [records.subarray(0, 100), records.subarray(100)]
const nothing = Buffer.alloc(0)
const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex')

function batchOf(compression: Compression, ...parts: Uint8Array[]): Buffer {
  const batch = Buffer.concat([plain.subarray(0, 61), ...parts])
  batch[22] = compressions.indexOf(compression)
  sealBatch(batch)
  return batch
}

function sized(block: Buffer, write: (size: Buffer) => unknown): Buffer {
  const size = Buffer.alloc(4)
  write(size)
  return Buffer.concat([size, block])
}

const zstd = (bytes: Buffer) => zstdCompressSync(bytes)
const zstdWithChecksum = zstdCompressSync(records, { params: { [constants.ZSTD_c_checksumFlag]: 1 } })
const skippable = hex('532a4d18 02000000 abcd')
const lz4 = (bytes: Buffer) => lz4Addon().compressFrameSync(bytes)
const lz4Stored = (block: Buffer) => sized(block, (size) => size.writeUInt32LE(0x8000_0000 + block.length))
const lz4Frame = (descriptor: string, ...blocks: Buffer[]) =>
  batchOf('lz4', hex(`04224d18 ${descriptor}`), ...blocks, hex('00000000'))
const snappy = (bytes: Buffer) => snappyAddon().compressSync(bytes)
const xerial = (version: string) => hex(`82534e4150505900 ${version} 00000001`)
const xerialBlock = (bytes: Buffer) => sized(snappy(bytes), (size) => size.writeInt32BE(snappy(bytes).length))

/**
 * Unusual framings of the same two records. `read` and `refused` agree with the Java consumer, which the oracle checks.
 * The Java consumer overlooks what is wrong with a `javaOnly` batch, but other consumers do not, so it is refused too.
 */
export const framings: Record<'javaOnly' | 'read' | 'refused', Record<string, Buffer>> = {
  read: {
    'zstd in two frames': batchOf('zstd', zstd(head), zstd(tail)),
    'zstd with a checksum': batchOf('zstd', zstdWithChecksum),
    'zstd after an empty frame': batchOf('zstd', zstd(nothing), zstd(records)),
    'zstd around a skippable frame': batchOf('zstd', zstd(head), skippable, zstd(tail)),
    'zstd before an empty frame': batchOf('zstd', zstd(records), zstd(nothing)),
    'zstd before a skippable frame': batchOf('zstd', zstd(records), skippable),
    'gzip in two members': batchOf('gzip', gzipSync(head), gzipSync(tail)),
    'gzip before zeros': batchOf('gzip', gzipSync(records), Buffer.alloc(8)),
    'lz4 in two blocks': lz4Frame('60 40 82', lz4Stored(head), lz4Stored(tail)),
    'snappy in two xerial blocks': batchOf(
      'snappy',
      xerial('00000001'),
      xerialBlock(head),
      xerialBlock(tail),
    ),
    'snappy with an empty xerial block': batchOf(
      'snappy',
      xerial('00000001'),
      ...[head, nothing, tail].map(xerialBlock),
    ),
    // Some clients write the versions in little-endian order.
    'snappy in a later xerial version': batchOf('snappy', xerial('01000000'), xerialBlock(records)),
  },
  refused: {
    'zstd before other bytes': batchOf('zstd', zstd(records), Buffer.from('trailing')),
    'zstd before zeros': batchOf('zstd', zstd(records), Buffer.alloc(8)),
    'zstd before more records': batchOf('zstd', zstd(records), zstd(records)),
    'zstd without its checksum': batchOf('zstd', zstdWithChecksum.subarray(0, -4)),
    'zstd with a wrong checksum': batchOf('zstd', zstdWithChecksum.subarray(0, -4), hex('00000000')),
    'gzip before more records': batchOf('gzip', gzipSync(records), gzipSync(records)),
    'gzip without its trailer': batchOf('gzip', gzipSync(records).subarray(0, -8)),
    'lz4 with linked blocks': lz4Frame('40 40 c0', lz4Stored(records)),
    'lz4 with a wrong header checksum': lz4Frame('60 40 83', lz4Stored(records)),
    'lz4 with an empty block': lz4Frame('60 40 82', lz4Stored(head), lz4Stored(nothing), lz4Stored(tail)),
    'lz4 in two frames': batchOf('lz4', lz4(head), lz4(tail)),
    'lz4 after a skippable frame': batchOf('lz4', skippable, lz4(records)),
    'snappy before other bytes': batchOf('snappy', snappy(records), Buffer.from('trailing')),
    'no compression before other bytes': batchOf('none', records, Buffer.from('trailing')),
  },
  javaOnly: {
    'zstd before a truncated frame': batchOf('zstd', zstd(records), zstd(records).subarray(0, 12)),
    'gzip before other bytes': batchOf('gzip', gzipSync(records), Buffer.from('trailing')),
    'lz4 before other bytes': batchOf('lz4', lz4(records), Buffer.from('trailing')),
    'snappy in two xerial streams': batchOf(
      'snappy',
      ...[head, tail].flatMap((part) => [xerial('00000001'), xerialBlock(part)]),
    ),
  },
}
