import type { ByteWriter } from './byte-writer.ts'
import { decodeString } from './string-cache.ts'

/** Most bytes of a number below 2^53. */
const maxBytes = 8
/** The length of a text up to this size takes one byte. */
const maxShortText = 127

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

/** Writes the length of `bytes` and then them. */
export function writeBytes(out: ByteWriter, bytes: Uint8Array): void {
  writeVarint(out, bytes.length)
  out.reserve(bytes.length)
  out.bytes.set(bytes, out.length)
  out.length += bytes.length
}

/** The same for UTF-8. */
export function writeText(out: ByteWriter, text: string): void {
  out.reserve(1 + 3 * maxShortText)
  const size = text.length > maxShortText ? Infinity : out.bytes.write(text, out.length + 1)
  if (size > maxShortText) return writeBytes(out, Buffer.from(text))
  out.bytes[out.length] = size
  out.length += 1 + size
}

/** Reads what others wrote, and trusts none of it. */
export class VarintReader {
  readonly #bytes: Uint8Array
  #buffer: Buffer | undefined
  #at: number

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes
    this.#at = at
  }

  get at(): number {
    return this.#at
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
    return this.#bytes.subarray(this.skip(count), this.#at)
  }

  /**
   * What {@link writeBytes} wrote, not copied.
   *
   * @param likely - is returned if it has the same bytes, which costs less than a new view
   * @throws RangeError
   */
  bytes(likely?: Uint8Array): Uint8Array {
    const count = this.varint()
    if (likely?.length !== count) return this.take(count)
    for (let i = 0; i < count; i++) if (this.#bytes[this.#at + i] !== likely[i]) return this.take(count)
    this.#at += count
    return likely
  }

  /** @throws RangeError */
  text(): string {
    const bytes = this.#bytes
    const count = this.varint()
    this.#buffer ??= Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    return decodeString(this.#buffer, this.skip(count), count)
  }

  /** Reads a count, and then that many items. The available bytes bound it, whatever the count claims. @throws RangeError */
  list<Item>(read: () => Item, maxCount: number = Infinity): Item[] {
    const count = this.varint()
    if (count > maxCount) throw new RangeError(`a list has ${count} items; the limit is ${maxCount}`)
    const items: Item[] = []
    while (items.length < count) items.push(read())
    return items
  }

  /** The bytes that were read from position `start` on, not copied. */
  since(start: number): Uint8Array {
    return this.#bytes.subarray(start, this.#at)
  }

  /** @returns where the skipped bytes start @throws RangeError */
  skip(count: number): number {
    if (count > this.left) throw new RangeError(`expected ${count} bytes, but only ${this.left} are left`)
    return (this.#at += count) - count
  }
}
