import { readInt64, writeInt64 } from '../bytes.ts'
import { Field } from './field.ts'
import { malformed } from './reader.ts'

function fixed<Value>(
  size: number,
  zero: Value,
  read: (buffer: Buffer, position: number) => Value,
  write: (buffer: Buffer, position: number, value: Value) => unknown,
): Field<Value> {
  return new Field<Value>({
    zero,
    read: (reader) => read(reader.buffer, reader.take(size)),
    write(writer, value) {
      const position = writer.reserve(size)
      write(writer.buffer, position, value)
    },
  })
}

function signed(size: number): Field<number> {
  return fixed(
    size,
    0,
    (buffer, at) => buffer.readIntBE(at, size),
    (buffer, at, value) => buffer.writeIntBE(value, at, size),
  )
}

export const int8 = signed(1)
export const int16 = signed(2)
export const int32 = signed(4)
/** A JavaScript number: exact up to ±2^53. */
export const int64 = fixed(8, 0, readInt64, writeInt64)
export const uint16 = fixed(
  2,
  0,
  (buffer, at) => buffer.readUInt16BE(at),
  (buffer, at, value) => buffer.writeUInt16BE(value, at),
)
export const float64 = fixed(
  8,
  0,
  (buffer, at) => buffer.readDoubleBE(at),
  (buffer, at, value) => buffer.writeDoubleBE(value, at),
)
export const bool = fixed(
  1,
  false,
  (buffer, at) => buffer[at] !== 0,
  (buffer, at, value) => buffer.writeUInt8(Number(value), at),
)

/** The UUID that means "none". */
export const zeroUuid = 'A'.repeat(22)

/** Sixteen bytes, as 22 characters of base64url. */
export const uuid = fixed(
  16,
  zeroUuid,
  (buffer, at) => buffer.toString('base64url', at, at + 16),
  (buffer, at, value) => {
    if (value.length !== 22 || buffer.write(value, at, 16, 'base64url') !== 16)
      throw new RangeError(`"${value}" is not a UUID in base64url`)
  },
)

const maxStringBytes = 0x7fff

export const string = new Field<string>({
  zero: '',
  read(reader) {
    const length = reader.length(2)
    if (length < 0) return null
    reader.admitText(length)
    const text =
      length > maxStringBytes
        ? undefined
        : reader.buffer.toString('utf8', reader.take(length), reader.position)
    // Invalid UTF-8 grows when it is decoded, and every decoded string must fit a response.
    if (text !== undefined && (3 * length <= maxStringBytes || Buffer.byteLength(text) <= maxStringBytes))
      return text
    throw malformed(`a string is longer than ${maxStringBytes} bytes`)
  },
  write(writer, value) {
    const length = Buffer.byteLength(value)
    if (length > maxStringBytes) throw new RangeError(`a string of ${length} bytes exceeds ${maxStringBytes}`)
    writer.length(length, 2)
    const position = writer.reserve(length)
    writer.buffer.write(value, position)
  },
  writeNull: (writer) => writer.length(-1, 2),
})

/** Concatenated record batches. They can be encoded from a list, without being joined first. */
export const records = new Field<Uint8Array, Uint8Array | readonly Uint8Array[]>({
  zero: Buffer.alloc(0),
  read(reader) {
    const length = reader.length(4)
    return length < 0 ? null : reader.buffer.subarray(reader.take(length), reader.position)
  },
  write(writer, value) {
    const parts = value instanceof Uint8Array ? [value] : value
    writer.length(
      parts.reduce((sum, part) => sum + part.length, 0),
      4,
    )
    for (const part of joinAdjacent(parts)) writer.bytes(part)
  },
  writeNull: (writer) => writer.length(-1, 4),
})

/** Batches from one read lie back to back, and a socket takes one large piece faster than many small ones. */
function joinAdjacent(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  if (parts.length < 2) return parts
  const joined: Uint8Array[] = []
  for (let from = 0, to = 1; from < parts.length; from = to++) {
    const first = parts[from]!
    let end = first.byteOffset + first.length
    while (parts[to]?.byteOffset === end && parts[to]!.buffer === first.buffer) end += parts[to++]!.length
    const length = end - first.byteOffset
    joined.push(length === first.length ? first : new Uint8Array(first.buffer, first.byteOffset, length))
  }
  return joined
}

export const bytes = records as Field<Uint8Array>
