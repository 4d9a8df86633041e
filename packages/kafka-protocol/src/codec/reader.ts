import { asBuffer } from '../bytes.ts'
import { KafkaProtocolError } from '../protocol-error.ts'

/** The version of a message, and whether it uses compact lengths and tagged fields (KIP-482). */
export interface Dialect {
  readonly version: number
  readonly isFlexible: boolean
}

/** The error for bytes that are not a valid message. */
export function malformed(problem: string): KafkaProtocolError {
  return new KafkaProtocolError('INVALID_REQUEST', `malformed message: ${problem}`)
}

/** A bounds-checked position in an untrusted message. */
export class Reader {
  readonly buffer: Buffer
  readonly dialect: Dialect
  readonly #maxElements: number
  readonly #maxTextBytes: number
  #position = 0
  #elements = 0
  #textBytes = 0

  constructor(bytes: Uint8Array, dialect: Dialect, maxElements: number, maxTextBytes = Infinity) {
    this.buffer = asBuffer(bytes)
    this.dialect = dialect
    this.#maxElements = maxElements
    this.#maxTextBytes = maxTextBytes
  }

  get position(): number {
    return this.#position
  }

  /** Consumes `length` bytes and returns the position of the first. */
  take(length: number): number {
    const start = this.#position
    const left = this.buffer.length - start
    if (length > left) throw malformed(`${length} bytes are needed at position ${start}, but ${left} remain`)
    this.#position += length
    return start
  }

  unsignedVarint(): number {
    let value = 0
    for (let scale = 1; scale <= 2 ** 28; scale *= 128) {
      const byte = this.buffer.readUInt8(this.take(1))
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value
    }
    throw malformed(`the varint before position ${this.#position} is too long`)
  }

  /** Reads a length, which is negative for null. `width` is its size in versions that are not flexible. */
  length(width: number): number {
    return this.dialect.isFlexible
      ? this.unsignedVarint() - 1
      : this.buffer.readIntBE(this.take(width), width)
  }

  /** Counts array elements against the message's limit, before they are allocated. */
  admit(elements: number): void {
    this.#elements += elements
    if (this.#elements > this.#maxElements) throw malformed(`more than ${this.#maxElements} array elements`)
  }

  /** Counts the bytes of a string against the message's limit, before it is allocated. */
  admitText(bytes: number): void {
    this.#textBytes += bytes
    if (this.#textBytes > this.#maxTextBytes)
      throw malformed(`more than ${this.#maxTextBytes} bytes of strings`)
  }

  /** Reads a section of tagged fields. `read` consumes a field that it knows and returns true; other fields are skipped. */
  taggedFields(read?: (tag: number) => boolean): void {
    const count = this.unsignedVarint()
    this.admit(count)
    for (let index = 0; index < count; index++) {
      const tag = this.unsignedVarint()
      const size = this.unsignedVarint()
      const end = this.#position + size
      if (read?.(tag) !== true) this.take(size)
      if (this.#position !== end) throw malformed(`tagged field ${tag} does not have its declared size`)
    }
  }
}
