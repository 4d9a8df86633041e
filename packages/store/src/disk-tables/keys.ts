import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import type { Key } from '../schema/definition/parts.ts'
import { indexPart, listOf } from '../state-machine/image/key-order.ts'
import type { Selection } from '../state-machine/image/table-rows.ts'

/*
 * The keys of disk tables, whose bytes sort as `compareKeys` does. docs/formats/tables.md describes them. On the heap, bytes are
 * Latin-1 strings: those take a third of the memory of a Buffer, and compare natively.
 */

/** Bytes as a Latin-1 string. */
export type Bytes = string

/** The keys from `from` up to before `to`, in one of two directions. */
export interface KeyRange {
  readonly from: Bytes
  readonly to: Bytes
  readonly isReverse: boolean
}

/** A key starts with the number of its section: the rows of one table, or one of its indexes. */
const sectionBytes = 2

const tags = { number: 0x10, string: 0x20, bigint: 0xf0 } as const
/** Sorts after every further field, but before the rest of a bigint. */
const afterFields = '\xe0'
const afterText = '\xff'

const out = new ByteWriter()
const double = new DataView(new ArrayBuffer(8))

/** The key of these values in `section`, followed by the fields of the key `suffix`. */
export function keyIn(section: number, values: readonly unknown[], suffix: Bytes = ''): Bytes {
  out.bytes[0] = section >>> 8
  out.bytes[1] = section
  out.length = sectionBytes
  for (const value of values) writePart(indexPart(value))
  out.reserve(suffix.length)
  const { bytes } = out
  let { length } = out
  for (let i = sectionBytes; i < suffix.length; i++) bytes[length++] = suffix.charCodeAt(i)
  return bytes.toString('latin1', 0, length)
}

export function sectionAt(bytes: Uint8Array, keyStart: number): number {
  return (bytes[keyStart]! << 8) | bytes[keyStart + 1]!
}

/** Where the first `count` fields of a key end. */
export function endOfFields(bytes: Uint8Array, keyStart: number, keyEnd: number, count: number): number {
  let at = keyStart + sectionBytes
  for (let left = count; left > 0; left--) {
    if (bytes[at++] === tags.string) while (bytes[at++] !== 0);
    else if ((at += 8) < keyEnd && bytes[at] === tags.bigint) at += 5 + lengthAt(bytes, at + 1)
  }
  return at
}

/** The keys of a section that `selection` speaks of. */
export function rangeOf(section: number, selection: Selection): KeyRange {
  const bytesOf = (key: Key): Bytes => keyIn(section, listOf(key))
  if ('prefix' in selection) {
    const { prefix, text } = selection
    if (text === undefined && typeof prefix !== 'string') {
      const from = bytesOf(prefix)
      return { from, to: from + afterFields, isReverse: false }
    }
    const from = bytesOf(text === undefined ? prefix : [...listOf(prefix), text]).slice(0, -1)
    return { from, to: from + afterText, isReverse: false }
  }
  const isReverse = Boolean(selection.reverse)
  let from = bytesOf(selection.from ?? [])
  let to = selection.to === undefined ? keyIn(section + 1, []) : bytesOf(selection.to)
  if (selection.after !== undefined) {
    const after = bytesOf(selection.after)
    if (isReverse && after < to) to = after
    if (!isReverse && after >= from) from = `${after}\0`
  }
  return { from, to, isReverse }
}

function writePart(part: string | number | bigint): void {
  if (typeof part === 'string') writeString(part)
  else if (typeof part === 'number') writeNumber(part)
  else writeBigint(part)
}

/** UTF-8 of each UTF-16 code unit by itself, with 0 and 1 escaped, and then a 0. */
function writeString(text: string): void {
  out.reserve(3 * text.length + 2)
  const { bytes } = out
  let at = out.length
  bytes[at++] = tags.string
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    if (unit > 1 && unit < 0x80) bytes[at++] = unit
    else if (unit <= 1) {
      bytes[at++] = 1
      bytes[at++] = unit + 1
    } else {
      if (unit < 0x800) bytes[at++] = 0xc0 | (unit >> 6)
      else {
        bytes[at++] = 0xe0 | (unit >> 12)
        bytes[at++] = 0x80 | ((unit >> 6) & 0x3f)
      }
      bytes[at++] = 0x80 | (unit & 0x3f)
    }
  }
  bytes[at++] = 0
  out.length = at
}

function writeNumber(value: number): void {
  // Adding 0 turns -0 into 0, which is the same key.
  double.setFloat64(0, value + 0)
  const sign = double.getInt32(0) >> 31
  out.reserve(9)
  out.bytes[out.length] = tags.number
  out.bytes.writeInt32BE(double.getInt32(0) ^ (sign | (1 << 31)), out.length + 1)
  out.length = out.bytes.writeInt32BE(double.getInt32(4) ^ sign, out.length + 5)
}

/** The largest double below it, and then the rest. */
function writeBigint(value: bigint): void {
  const nearest = Math.max(-Number.MAX_VALUE, Math.min(Number(value), Number.MAX_VALUE))
  double.setFloat64(0, nearest)
  if (nearest > value && nearest > -Number.MAX_VALUE)
    double.setBigInt64(0, double.getBigInt64(0) + (nearest > 0 ? -1n : 1n))
  const floor = double.getFloat64(0)
  writeNumber(floor)
  // Only below the smallest double is the rest negative. A longer one then sorts first.
  const rest = value - BigInt(floor)
  const size = Math.ceil((rest < 0n ? -rest : rest).toString(16).length / 2)
  const digits = BigInt.asUintN(8 * size, rest).toString(16)
  out.reserve(5)
  out.bytes[out.length] = tags.bigint
  out.length = out.bytes.writeUInt32BE(2 ** 31 + (rest < 0n ? -size : size), out.length + 1)
  out.raw(Buffer.from(digits.padStart(2 * size, '0'), 'hex'))
}

function lengthAt(bytes: Uint8Array, at: number): number {
  return Math.abs(new DataView(bytes.buffer, bytes.byteOffset + at, 4).getUint32(0) - 2 ** 31)
}
