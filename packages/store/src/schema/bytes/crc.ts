import { crc32 } from 'node:zlib'

/** Up to this many bytes, a loop is faster than a view and a call into zlib. */
const maxShortBytes = 64

const table = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0)
  return crc
})

/** Continues the CRC-32 `previous` with the bytes from `start` to before `end`. */
export function crcOf(bytes: Uint8Array, start: number, end: number, previous: number): number {
  if (end - start > maxShortBytes) return crc32(bytes.subarray(start, end), previous)
  let crc = ~previous
  for (let i = start; i < end; i++) crc = (crc >>> 8) ^ table[(crc ^ bytes[i]!) & 255]!
  return ~crc >>> 0
}
