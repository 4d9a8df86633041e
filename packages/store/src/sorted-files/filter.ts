import type { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { checksumBytes, seal } from './files.ts'

/** A Bloom filter consists of blocks of this size. All bits of a key are in one, so a lookup reads and verifies only that. */
export const filterBlockBytes = 512

const blockBits = 8 * (filterBlockBytes - checksumBytes)
/** About one lookup in a hundred is a false positive. */
const bitsPerKey = 10
const probes = 6

/** The hash by which a filter knows the bytes from `start` to before `end`. */
export function filterHash(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c_9dc5 | 0
  for (let i = start; i < end; i++) hash = Math.imul(hash ^ bytes[i]!, 0x0100_0193)
  return mixed(hash)
}

/** The index of the block that has the bits of `hash`. */
export function filterBlockOf(hash: number, blocks: number): number {
  return (hash >>> 1) % blocks
}

/** Appends the filter of `hashes`, whose first block has `seed`. @returns the number of its blocks */
export function writeFilter(out: ByteWriter, hashes: readonly number[], seed: number): number {
  const first = out.length
  const blocks = Math.ceil((hashes.length * bitsPerKey) / blockBits)
  out.reserve(blocks * filterBlockBytes)
  out.length += blocks * filterBlockBytes
  const bytes = out.bytes.fill(0, first, out.length)
  for (const hash of hashes) {
    const start = first + filterBlockOf(hash, blocks) * filterBlockBytes + checksumBytes
    for (let probe = 1; probe <= probes; probe++) {
      const bit = bitOf(hash, probe)
      bytes[start + (bit >>> 3)]! |= 1 << (bit & 7)
    }
  }
  for (let start = first; start < out.length; start += filterBlockBytes)
    seal(bytes, start, start + filterBlockBytes, seed + start - first)
  return blocks
}

/** False if the filter whose block is at `start` was built without `hash`. */
export function blockMayHave(bytes: Uint8Array, start: number, hash: number): boolean {
  for (let probe = 1; probe <= probes; probe++) {
    const bit = bitOf(hash, probe)
    if ((bytes[start + checksumBytes + (bit >>> 3)]! & (1 << (bit & 7))) === 0) return false
  }
  return true
}

function bitOf(hash: number, probe: number): number {
  return (mixed((hash + Math.imul(probe, 0x9e37_79b9)) | 0) >>> 1) % blockBits
}

/** The finalizer of MurmurHash3. */
function mixed(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35)
  return second ^ (second >>> 16)
}
