import { snappyAddon } from '../native.ts'
import type { Codec } from './codec.ts'
import { tooLarge } from './too-large.ts'

/** Java clients wrap blocks in the xerial framing: this magic, two version numbers, then size-prefixed blocks. */
const xerialMagic = Buffer.from('82534e4150505900', 'hex')
const xerialHeaderBytes = 16

/** A bare snappy block or a xerial stream. Sizes are checked before anything is allocated. */
export const snappy: Codec = {
  *split(section, maxBytes) {
    let bytes = 0
    for (const block of isXerial(section) ? xerialBlocks(section) : [section]) {
      bytes += declaredSize(block)
      if (bytes > maxBytes) throw tooLarge(maxBytes)
      yield block
    }
  },
  decompressSync: (part) => snappyAddon().uncompressSync(part) as Buffer,
  decompress: (part) => snappyAddon().uncompress(part) as Promise<Buffer>,
  compressSync: (input) => snappyAddon().compressSync(input),
  compress: (input) => snappyAddon().compress(input),
}

function isXerial(section: Buffer): boolean {
  return xerialMagic.equals(section.subarray(0, xerialMagic.length))
}

function* xerialBlocks(section: Buffer): Generator<Buffer, void, undefined> {
  for (let position = xerialHeaderBytes; position < section.length;) {
    const end = position + 4 + section.readUInt32BE(position)
    if (end > section.length) throw new RangeError('a block is truncated')
    yield section.subarray(position + 4, end)
    position = end
  }
}

function declaredSize(block: Buffer): number {
  let size = 0
  for (let index = 0; index < 5; index++) {
    const byte = block.readUInt8(index)
    size += (byte & 0x7f) * 128 ** index
    if (byte < 0x80) return size
  }
  throw new RangeError('a block has an invalid size')
}
