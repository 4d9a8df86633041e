import { isInstance } from '@quorate/base/internal'
import { immutableDateAt } from './immutable.ts'
import { decodeString } from './string-cache.ts'
import type { TextWindow } from './text-window.ts'

/** The bytes are not MessagePack, are truncated, or exceed a limit. */
export class UnreadableBytesError extends Error {
  override readonly name = 'UnreadableBytesError'
}

/** How deep values may be nested. */
export const maxDepth = 64
/** How many elements, pairs and objects one record may have in all. */
export const maxElements = 1_000_000

/** The bytes exceed {@link maxElements}, under any definition. */
export class TooManyElementsError extends UnreadableBytesError {
  constructor() {
    super(`they have more than ${maxElements} elements`)
  }
}

const standardExtensions: ReadonlySet<number> = new Set([0, 0x42, 0xff])

const nothing: Buffer = Buffer.alloc(0)

/**
 * Reads what `ByteWriter` writes. Whatever the bytes are, it ends, stays inside them, and makes no more than
 * {@link maxElements} of anything.
 */
export class ByteReader {
  #bytes = nothing
  #end = 0
  #elements = 0
  readonly #window: TextWindow | undefined
  /** Where the next value begins. */
  at = 0
  /**
   * Whether decoded arrays and objects are frozen. Freezing takes a tenth of a fold, so it is skipped for values that are not
   * retained.
   */
  freezes = true
  /** Whether the values become part of an image. Their dates are read-only then. */
  isImage = false
  /** Bytes that are not a record have another limit, or none. */
  elementLimit = maxElements
  /** Counts the objects that had fields of a newer definition. */
  newerObjects = 0

  /** @param window - makes the strings, for values that the store itself does not retain */
  constructor(window?: TextWindow) {
    this.#window = window
  }

  /** Switches to other bytes, from `start` up to `end`. */
  reset(bytes: Uint8Array, start = 0, end = bytes.length): this {
    this.#bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    this.at = start
    this.#end = end
    this.#window?.close()
    this.#elements = 0
    return this
  }

  /** The elements counted since the record began. */
  get elements(): number {
    return this.#elements
  }

  get isAtEnd(): boolean {
    return this.at >= this.#end
  }

  get isAtString(): boolean {
    const byte = this.next
    return (byte & 0xe0) === 0xa0 || (byte >= 0xd9 && byte <= 0xdb)
  }

  /** The type byte of the next value. */
  get next(): number {
    if (this.at >= this.#end) throw new UnreadableBytesError('they end too early')
    return this.#bytes[this.at] as number
  }

  /** Resets the element count. */
  beginRecord(): void {
    this.#elements = 0
    this.freezes = true
  }

  /** Counts elements that are made without bytes of their own: defaults. */
  addElements(count: number): void {
    this.#elements += count
    if (this.#elements > maxElements) throw new TooManyElementsError()
  }

  /** Bytes that were read, copied. */
  copy(start: number, end = this.at): Uint8Array {
    return new Uint8Array(this.#bytes.subarray(start, end))
  }

  /** Bytes that were read, as a Latin-1 string. */
  latin1(start: number): string {
    return this.#bytes.toString('latin1', start, this.at)
  }

  /** Skips `bytes` if they come next. */
  passes(bytes: Uint8Array): boolean {
    const { length } = bytes
    if (this.at + length > this.#end) return false
    for (let i = 0; i < length; i++) if (this.#bytes[this.at + i] !== bytes[i]) return false
    this.at += length
    return true
  }

  boolean(): boolean {
    const byte = this.next
    if (byte !== 0xc2 && byte !== 0xc3) throw unexpected('a boolean', byte)
    this.at++
    return byte === 0xc3
  }

  number(): number {
    const byte = this.next
    this.at++
    // The slow path is separate, so that this part is small enough to inline.
    return byte < 0x80 ? byte : this.#longNumber(byte)
  }

  #longNumber(byte: number): number {
    if (byte >= 0xe0) return byte - 256
    switch (byte) {
      case 0xcc:
        return this.#bytes[this.#take(1)] as number
      case 0xcd:
        return this.#bytes.readUInt16BE(this.#take(2))
      case 0xce:
        return this.#bytes.readUInt32BE(this.#take(4))
      case 0xd0:
        return this.#bytes.readInt8(this.#take(1))
      case 0xd1:
        return this.#bytes.readInt16BE(this.#take(2))
      case 0xd2:
        return this.#bytes.readInt32BE(this.#take(4))
      case 0xcb:
        return this.#bytes.readDoubleBE(this.#take(8))
      default:
        throw unexpected('a number', byte)
    }
  }

  bigint(): bigint {
    const byte = this.next
    if (byte === 0xd3) {
      this.at++
      return this.#bytes.readBigInt64BE(this.#take(8))
    }
    const value = this.extension()
    if (typeof value !== 'bigint') throw unexpected('a bigint', byte)
    return value
  }

  date(): Date {
    const byte = this.next
    const value = this.extension()
    if (!isInstance(value, Date)) throw unexpected('a date', byte)
    return value
  }

  /** What MessagePack has no form of its own for: a date, a bigint of more than 64 bits, or `undefined`. */
  extension(): Date | bigint | undefined {
    const byte = this.next
    const { type, start, size } = this.#extension()
    if (type === 0 && size === 1) return undefined
    if (type === 0x42 && size > 0) {
      return BigInt.asIntN(8 * size, BigInt(`0x${this.#bytes.toString('hex', start, start + size)}`))
    }
    if (type !== 0xff || (size !== 8 && size !== 12)) throw unexpected('a value that is known', byte)
    const head = this.#bytes.readUInt32BE(start)
    const [nanoseconds, seconds] =
      size === 12
        ? [head, Number(this.#bytes.readBigInt64BE(start + 4))]
        : [head >>> 2, (head & 3) * 2 ** 32 + this.#bytes.readUInt32BE(start + 4)]
    const timeMs = seconds * 1000 + Math.floor(nanoseconds / 1_000_000)
    const date = this.isImage && this.freezes ? immutableDateAt(timeMs) : new Date(timeMs)
    if (Number.isNaN(date.getTime())) throw new UnreadableBytesError('they have an invalid date')
    return date
  }

  /** The type of the extension that comes next, if one does. */
  get extensionType(): number | undefined {
    const { at, next } = this
    if (!((next >= 0xc7 && next <= 0xc9) || (next >= 0xd4 && next <= 0xd8))) return undefined
    const { type } = this.#extension()
    this.at = at
    return type
  }

  /** The data of an extension of this type, not copied. */
  extensionData(wanted: number): Uint8Array {
    const byte = this.next
    const { type, start, size } = this.#extension()
    if (type !== wanted) throw unexpected('a packed value', byte)
    return this.#bytes.subarray(start, start + size)
  }

  string(): string {
    const size = this.#stringSize()
    const start = this.#take(size)
    return this.#window?.cut(this.#bytes, start, size, this.#end) ?? decodeString(this.#bytes, start, size)
  }

  #stringSize(): number {
    const byte = this.next
    this.at++
    return (byte & 0xe0) === 0xa0 ? byte & 0x1f : this.#size(0xd9, byte, 'a string')
  }

  /** A copy, because the bytes belong to a log or a connection. */
  binary(): Uint8Array {
    const byte = this.next
    this.at++
    const start = this.#take(this.#size(0xc4, byte, 'bytes'))
    return this.copy(start)
  }

  /** How many values follow. */
  array(): number {
    const byte = this.next
    this.at++
    return this.#counted((byte & 0xf0) === 0x90 ? byte & 0x0f : this.#longSize(0xdc, byte, 'an array'))
  }

  /** An array of nothing but numbers. */
  numbers(): number[] {
    const length = this.array()
    // oxlint-disable-next-line unicorn/no-new-array -- of its length from the start, or it takes room for more
    const values: number[] = new Array(length)
    for (let i = 0; i < length; i++) values[i] = this.number()
    return values
  }

  /** How many pairs of a key and a value follow. */
  map(): number {
    const byte = this.next
    this.at++
    return this.#counted((byte & 0xf0) === 0x80 ? byte & 0x0f : this.#longSize(0xde, byte, 'a map'))
  }

  /** Skips the next value. With `standardOnly`, it rejects extensions other than dates, bigints and `undefined`. */
  skip(options?: { readonly standardOnly: boolean }): void {
    for (let left = 1; left > 0; left--) {
      const byte = this.next
      if (byte < 0x80 || byte >= 0xe0 || (byte >= 0xc0 && byte <= 0xc3)) this.at++
      else if (byte < 0x90 || byte === 0xde || byte === 0xdf) left += 2 * this.map()
      else if (byte < 0xa0 || byte === 0xdc || byte === 0xdd) left += this.array()
      else if (byte < 0xc0 || (byte >= 0xd9 && byte <= 0xdb)) {
        this.at++
        this.#take(byte < 0xc0 ? byte & 0x1f : this.#size(0xd9, byte, 'a string'))
      } else if (byte >= 0xc4 && byte <= 0xc6) {
        this.at++
        this.#take(this.#size(0xc4, byte, 'bytes'))
      } else if (byte === 0xd3 || byte === 0xcf) {
        this.at++
        this.#take(8)
      } else if (byte >= 0xca && byte <= 0xd2) this.number()
      else if (!standardExtensions.has(this.#extension().type) && options?.standardOnly === true)
        throw unexpected('a value that is known', byte)
    }
  }

  /** Consumes `size` bytes, and returns their position. */
  #take(size: number): number {
    const start = this.at
    if (start + size > this.#end) throw new UnreadableBytesError('they end too early')
    this.at = start + size
    return start
  }

  /** The size that follows `byte`, which is `first` for a one-byte size, and the next two types for two and four bytes. */
  #size(first: number, byte: number, expected: string): number {
    return byte === first ? (this.#bytes[this.#take(1)] as number) : this.#longSize(first + 1, byte, expected)
  }

  #longSize(first: number, byte: number, expected: string): number {
    if (byte === first) return this.#bytes.readUInt16BE(this.#take(2))
    if (byte === first + 1) return this.#bytes.readUInt32BE(this.#take(4))
    throw unexpected(expected, byte)
  }

  #counted(count: number): number {
    this.#elements += count
    // Each takes a byte at least, so nothing is made room for that cannot be there.
    if (count > this.#end - this.at) throw new UnreadableBytesError('they end too early')
    if (this.#elements > this.elementLimit) throw new TooManyElementsError()
    return count
  }

  #extension(): { readonly type: number; readonly start: number; readonly size: number } {
    const byte = this.next
    this.at++
    // Extensions of 1, 2, 4, 8 and 16 bytes have a type of their own.
    const size =
      byte >= 0xd4 && byte <= 0xd8 ? 1 << (byte - 0xd4) : this.#size(0xc7, byte, 'a value that is known')
    const type = this.#bytes[this.#take(1)] as number
    return { type, start: this.#take(size), size }
  }
}

function unexpected(expected: string, byte: number): UnreadableBytesError {
  return new UnreadableBytesError(`expected ${expected}, not 0x${byte.toString(16)}`)
}
