import type { ByteWriter } from '../schema/bytes/byte-writer.ts'

/** Most bytes of a number below 2^53. */
const maxBytes = 8

/** Writes a whole number below 2^53, seven bits a byte, the low ones first. */
export function writeVarint(out: ByteWriter, value: number): void {
  out.reserve(maxBytes)
  const { bytes } = out
  let { length } = out
  let rest = value
  for (; rest > 0x7fff_ffff; rest = Math.floor(rest / 0x80)) bytes[length++] = (rest & 0x7f) | 0x80
  // What fits into 32 bits is quicker to take apart.
  for (; rest >= 0x80; rest >>>= 7) bytes[length++] = (rest & 0x7f) | 0x80
  bytes[length++] = rest
  out.length = length
}

/** Reads what others wrote, and trusts none of it. */
export class VarintReader {
  readonly #bytes: Uint8Array
  #at: number

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes
    this.#at = at
  }

  /** Bytes that are left. */
  get left(): number {
    return this.#bytes.length - this.#at
  }

  /** @throws RangeError if it ends too early, or is 2^53 or more */
  varint(): number {
    let value = 0
    for (let count = 0, scale = 1; count < maxBytes; count++, scale *= 0x80) {
      const byte = this.#bytes[this.#at++]
      if (byte === undefined) throw new RangeError('the data ends within a number')
      value += (byte & 0x7f) * scale
      if (byte < 0x80) {
        if (Number.isSafeInteger(value)) return value
        break
      }
    }
    throw new RangeError('a number is 2^53 or more')
  }

  /** The next `count` bytes, not copied. @throws RangeError if there are fewer */
  take(count: number): Uint8Array {
    if (count > this.left) throw new RangeError(`expected ${count} bytes, but only ${this.left} are left`)
    this.#at += count
    return this.#bytes.subarray(this.#at - count, this.#at)
  }
}
