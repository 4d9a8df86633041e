/**
 * The first 48 bits of HalfSipHash-2-4 (Aumasson and Bernstein), as a little-endian number. Each of the `units` from `start` to before
 * `end` counts as two bytes, as in UTF-16LE. A call of `node:crypto` takes ten times as long for a tag.
 */
export function keyedHash(
  key: readonly [number, number],
  units: Uint8Array | Uint16Array,
  start: number,
  end: number,
): number {
  const key0 = key[0]
  const key1 = key[1]
  const length = end - start
  let v0 = key0 | 0
  let v1 = key1 ^ 0xee
  let v2 = key0 ^ 0x6c79_6765
  let v3 = key1 ^ 0x7465_6462
  let low = 0
  const words = (length >>> 1) + 1
  // The two steps after the last word each produce 32 bits.
  for (let step = 0; step < words + 2; step++) {
    const at = start + 2 * step
    let word = 0
    if (step < words - 1) word = units[at]! | (units[at + 1]! << 16)
    else if (step < words) word = (length << 25) | (length & 1 ? units[at]! : 0)
    else if (step === words) v2 ^= 0xee
    else {
      low = v1 ^ v3
      v1 ^= 0xdd
    }
    v3 ^= word
    for (let rounds = step < words ? 2 : 4; rounds > 0; rounds--) {
      v0 = (v0 + v1) | 0
      v1 = rotated(v1, 5) ^ v0
      v2 = (v2 + v3) | 0
      v3 = rotated(v3, 8) ^ v2
      v0 = (rotated(v0, 16) + v3) | 0
      v3 = rotated(v3, 7) ^ v0
      v2 = (v2 + v1) | 0
      v1 = rotated(v1, 13) ^ v2
      v2 = rotated(v2, 16)
    }
    v0 ^= word
  }
  return (low >>> 0) + ((v1 ^ v3) & 0xffff) * 2 ** 32
}

function rotated(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits))
}
