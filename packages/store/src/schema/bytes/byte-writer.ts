/** A growable buffer that writes MessagePack, each value in its shortest form. */
export class ByteWriter {
  /** The buffer; only the first `length` bytes are valid. It is replaced when it is full. */
  bytes: Buffer
  /** The number of bytes written. Reduce it to undo writes. */
  length = 0
  /** Whether a value is already in the stored row that is being written again. */
  isStored: ((value: unknown) => boolean) | undefined

  /** @param capacity the initial size in bytes */
  constructor(capacity = 1024) {
    this.bytes = Buffer.allocUnsafeSlow(capacity)
  }

  /** A view of the bytes written since `from`, valid until the next write. */
  written(from = 0): Uint8Array {
    return this.bytes.subarray(from, this.length)
  }

  /** A copy of the written bytes. */
  copy(): Uint8Array {
    const copy = Buffer.allocUnsafe(this.length)
    // A call into the runtime takes as long as this many bytes.
    if (this.length > 64) this.bytes.copy(copy)
    else for (let i = 0; i < this.length; i++) copy[i] = this.bytes[i]!
    return copy
  }

  /** Ensures that `count` more bytes fit. */
  reserve(count: number): void {
    if (this.length + count > this.bytes.length) this.#grow(count)
  }

  #grow(count: number): void {
    const larger = Buffer.allocUnsafeSlow(Math.max(this.bytes.length * 2, this.length + count))
    this.bytes.copy(larger, 0, 0, this.length)
    this.bytes = larger
  }

  /** Appends bytes that are already encoded. */
  raw(bytes: Uint8Array): void {
    // The type of nearly every record.
    if (bytes.length === 1) return this.#byte(bytes[0]!)
    this.reserve(bytes.length)
    this.bytes.set(bytes, this.length)
    this.length += bytes.length
  }

  nil(): void {
    this.#byte(0xc0)
  }

  /** Writes `undefined`, as msgpackr's extension type. */
  undefined(): void {
    this.#byte(0xd4)
    this.#byte(0)
    this.#byte(0)
  }

  boolean(value: boolean): void {
    this.#byte(value ? 0xc3 : 0xc2)
  }

  number(value: number): void {
    // The slow path is separate, so that this part is small enough to inline.
    if ((value & 0x7f) === value && !Object.is(value, -0)) this.#byte(value)
    else this.#longNumber(value)
  }

  #longNumber(value: number): void {
    this.reserve(9)
    const { bytes, length } = this
    if ((value | 0) === value && value !== 0) {
      if (value >= -32 && value < 0) {
        bytes[length] = value & 0xff
        this.length = length + 1
        return
      }
      const size =
        value >= 0 ? (value < 256 ? 1 : value < 65_536 ? 2 : 4) : value >= -128 ? 1 : value >= -32_768 ? 2 : 4
      const step = size === 1 ? 0 : size === 2 ? 1 : 2
      bytes[length] = (value >= 0 ? 0xcc : 0xd0) + step
      for (let i = size; i > 0; i--) bytes[length + i] = value >> (8 * (size - i))
      this.length = length + 1 + size
      return
    }
    if (value >= 0x8000_0000 && value <= 0xffff_ffff && Number.isInteger(value)) {
      bytes[length] = 0xce
      bytes.writeUInt32BE(value, length + 1)
      this.length = length + 5
      return
    }
    bytes[length] = 0xcb
    bytes.writeDoubleBE(value, length + 1)
    this.length = length + 9
  }

  /** Never encoded as a number, so that a reader without a schema gets a bigint back. */
  bigint(value: bigint): void {
    if (BigInt.asIntN(64, value) === value) {
      this.#byte(0xd3)
      this.reserve(8)
      this.bytes.writeBigInt64BE(value, this.length)
      this.length += 8
      return
    }
    const digits = (value < 0n ? -value : value).toString(16).length
    const size = Math.ceil((digits + 1) / 2)
    const hex = BigInt.asUintN(8 * size, value).toString(16)
    this.extension(0x42, Buffer.from(hex.padStart(2 * size, value < 0n ? 'f' : '0'), 'hex'))
  }

  /** @throws RangeError for an unpaired surrogate, which UTF-8 cannot encode */
  string(value: string): void {
    const { length } = value
    this.reserve(5 + 3 * length)
    if (length < 32 ? this.#shortAscii(value) : length < 256 && this.#longerAscii(value)) return
    if (!value.isWellFormed()) throw new RangeError('half of a surrogate pair')
    const size = Buffer.byteLength(value)
    if (size < 32) this.#byte(0xa0 | size)
    else this.#head(0xd9, size)
    this.length += this.bytes.write(value, this.length, size, 'utf8')
  }

  binary(value: Uint8Array): void {
    this.#head(0xc4, value.length)
    this.raw(value)
  }

  /** Whole milliseconds. */
  date(value: Date): void {
    const time = value.getTime()
    const seconds = Math.floor(time / 1000)
    const nanoseconds = (time - 1000 * seconds) * 1_000_000
    if (seconds >= 0 && seconds < 2 ** 34) {
      this.reserve(10)
      const start = this.bytes.writeUInt16BE(0xd7ff, this.length)
      this.bytes.writeUInt32BE(nanoseconds * 4 + Math.floor(seconds / 2 ** 32), start)
      this.length = this.bytes.writeUInt32BE(seconds % 2 ** 32, start + 4)
      return
    }
    const bytes = Buffer.allocUnsafe(12)
    bytes.writeUInt32BE(nanoseconds, 0)
    bytes.writeBigInt64BE(BigInt(seconds), 4)
    this.extension(-1, bytes)
  }

  extension(type: number, data: Uint8Array): void {
    if (data.length === 8) this.#byte(0xd7)
    else this.#head(0xc7, data.length)
    this.#byte(type & 0xff)
    this.raw(data)
  }

  /** `count` values follow. */
  array(count: number): void {
    if (count < 16) this.#byte(0x90 | count)
    else this.#longHead(0xdc, count)
  }

  /** `count` pairs of a key and a value follow. */
  map(count: number): void {
    if (count < 16) this.#byte(0x80 | count)
    else this.#longHead(0xde, count)
  }

  /** Begins an array whose length is not known yet. */
  openArray(): number {
    this.#byte(0x90)
    return this.length
  }

  /** Ends the array that {@link openArray} began at `start`. */
  closeArray(start: number, count: number): void {
    if (count < 16) {
      this.bytes[start - 1] = 0x90 | count
      return
    }
    const extra = count < 65_536 ? 2 : 4
    this.reserve(extra)
    this.bytes.copyWithin(start + extra, start, this.length)
    const end = this.length + extra
    this.length = start - 1
    this.array(count)
    this.length = end
  }

  #byte(byte: number): void {
    this.reserve(1)
    this.bytes[this.length++] = byte
  }

  #shortAscii(value: string): boolean {
    const { bytes, length: start } = this
    for (let i = 0; i < value.length; i++) {
      const unit = value.charCodeAt(i)
      if (unit > 127) return false
      bytes[start + 1 + i] = unit
    }
    bytes[start] = 0xa0 | value.length
    this.length = start + 1 + value.length
    return true
  }

  /** One call into the runtime, where to check and measure it first takes three. */
  #longerAscii(value: string): boolean {
    if (this.bytes.write(value, this.length + 2) !== value.length) return false
    this.#head(0xd9, value.length)
    this.length += value.length
    return true
  }

  /** `type` is the form with a one-byte size; the forms for two and four bytes follow it. */
  #head(type: number, size: number): void {
    if (size >= 256) {
      this.#longHead(type + 1, size)
      return
    }
    this.#byte(type)
    this.#byte(size)
  }

  #longHead(type: number, size: number): void {
    this.reserve(5)
    const isShort = size < 65_536
    this.bytes[this.length] = isShort ? type : type + 1
    this.length = isShort
      ? this.bytes.writeUInt16BE(size, this.length + 1)
      : this.bytes.writeUInt32BE(size, this.length + 1)
  }
}
