const two32 = 2 ** 32

/** A Buffer over the same memory. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/** Reads a signed big-endian int64. Values beyond ±2^53 are rounded. */
export function readInt64(buffer: Buffer, position: number): number {
  const high = buffer.readInt32BE(position)
  const low = buffer.readInt32BE(position + 4)
  // V8 boxes the result of the multiplication, and from then on every field that has held one.
  return high === low >> 31 ? low : high * two32 + (low >>> 0)
}

/** Writes a signed big-endian int64. 2^63, which is how the largest int64 is read, is written as the largest int64. */
export function writeInt64(buffer: Buffer, position: number, value: number): void {
  const high = Math.min(Math.floor(value / two32), 0x7fff_ffff)
  buffer.writeInt32BE(high, position)
  buffer.writeUInt32BE(Math.min(value - high * two32, 0xffff_ffff), position + 4)
}
