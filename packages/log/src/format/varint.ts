/** Reads varints and byte strings from unverified bytes. Every method throws a RangeError past the end. */
export class ByteReader {
  readonly #bytes: Buffer
  #position = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  }

  get position(): number {
    return this.#position
  }

  get atEnd(): boolean {
    return this.#position >= this.#bytes.length
  }

  /** The next byte. @throws RangeError */
  byte(): number {
    const byte = this.#bytes[this.#position]
    if (byte === undefined) throw new RangeError('the data is truncated')
    this.#position += 1
    return byte
  }

  /** A number in groups of 7 bits, least significant first. @throws RangeError at the end, or above 2^53 */
  varint(): number {
    let value = 0
    for (let scale = 1; scale < 2 ** 63; scale *= 128) {
      const byte = this.byte()
      value += (byte & 0x7f) * scale
      if (byte >= 0x80) continue
      if (!Number.isSafeInteger(value)) throw new RangeError('a number is above 2^53')
      return value
    }
    throw new RangeError('a varint is not terminated')
  }

  /** The next `length` bytes, as a view. @throws RangeError */
  take(length: number): Uint8Array {
    this.skip(length)
    return this.#bytes.subarray(this.#position - length, this.#position)
  }

  /** Moves past the next `length` bytes. @throws RangeError */
  skip(length: number): void {
    if (length > this.#bytes.length - this.#position) throw new RangeError('the data is truncated')
    this.#position += length
  }

  /** Bytes prefixed with their length, as a view. @throws RangeError */
  lengthPrefixed(): Uint8Array {
    return this.take(this.varint())
  }
}

/** Writes what {@link ByteReader} reads, into a buffer that grows. */
export class ByteWriter {
  #bytes = Buffer.allocUnsafe(256)
  #position = 0

  /** A view of what was written. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#position)
  }

  /** An integer from 0 to 2^53-1. */
  varint(value: number): void {
    this.#reserve(8)
    let rest = value
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#bytes[this.#position++] = (rest % 0x80) | 0x80
    this.#bytes[this.#position++] = rest
  }

  lengthPrefixed(bytes: Uint8Array): void {
    this.varint(bytes.byteLength)
    this.#reserve(bytes.byteLength)
    this.#bytes.set(bytes, this.#position)
    this.#position += bytes.byteLength
  }

  #reserve(byteLength: number): void {
    if (this.#position + byteLength <= this.#bytes.length) return
    const larger = Buffer.allocUnsafe(2 * (this.#position + byteLength))
    larger.set(this.bytes)
    this.#bytes = larger
  }
}
