import { createRequire } from 'node:module'

type Crc32c = (typeof import('@node-rs/crc32'))['crc32c']

// Loaded when it is needed: a log in memory does without, and so without native code.
let addon: Crc32c | undefined

function load(): Crc32c {
  // A CommonJS bundle has no `import.meta.url`.
  const here = (import.meta.url as string | undefined) ?? __filename
  addon = (createRequire(here)('@node-rs/crc32') as { crc32c: Crc32c }).crc32c
  return addon
}

/** CRC32C (Castagnoli) of `bytes`, as an unsigned 32-bit number. */
export function crc32c(bytes: Uint8Array): number {
  return (addon ?? load())(bytes)
}

const table = Int32Array.from({ length: 256 }, (_, byte) => {
  let value = byte
  for (let bit = 0; bit < 8; bit++) value = (value >>> 1) ^ (value & 1 ? 0x82f6_3b78 : 0)
  return value
})

/** Up to this size, calling the addon costs more than computing the checksum. */
const maxComputedBytes = 128

/** {@link crc32c} of the bytes from `start` to `end`. */
export function rangeCrc32c(bytes: Uint8Array, start: number, end: number): number {
  if (end - start > maxComputedBytes)
    return crc32c(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start))
  let value = -1
  for (let at = start; at < end; at++) value = (value >>> 8) ^ table[(value ^ bytes[at]!) & 0xff]!
  return ~value >>> 0
}

/** CRC32C of the bytes that have `checksum` followed by `bytes`; `checksum` is 0 where there are none. */
export function continueCrc32c(checksum: number, bytes: Uint8Array): number {
  return (addon ?? load())(bytes, checksum)
}
