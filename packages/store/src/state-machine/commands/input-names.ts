/**
 * An input travels by position, so its caller also sends a checksum of the names at the positions that it has written. A field or
 * an option that the call does not use is left out, so a deployment can add one. docs/formats/store-messages.md describes the bytes.
 */
import { crc32 } from 'node:zlib'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { FieldShapes, Shape } from '../../schema/codecs/shape.ts'

/** Reads one value, and adds the objects in it to a checksum. */
type Summer = (from: ByteReader, sum: number) => number

const version = 1
const reader = new ByteReader()
const skip: Summer = (from, sum) => (from.skip(), sum)

/** The names in one command's input. */
export class InputNames {
  /** For the present names and, if a field is renamed, for the first ones. */
  readonly #summers: readonly Summer[]

  constructor(shape: Shape) {
    const renamed: string[] = []
    const first = summerOf(shape, ([name, , former]) =>
      former ? (renamed.push(name), former.at(-1)!) : name,
    )
    this.#summers = renamed.length === 0 ? [first] : [summerOf(shape, ([name]) => name), first]
  }

  /** What a caller sends with the input at the start of `bytes`. @throws UnreadableBytesError */
  of(bytes: Uint8Array): Uint8Array {
    const names = Buffer.allocUnsafe(1 + 4 * this.#summers.length)
    let at = names.writeUInt8(version)
    for (const summer of this.#summers) at = names.writeInt32BE(summer(reader.reset(bytes), 0), at)
    return names
  }

  /** Whether a caller that has sent `sent` has these names. A caller of release 0.13 sends none. @throws UnreadableBytesError */
  match(bytes: Uint8Array, sent: Uint8Array): boolean {
    if (sent.length === 0) return true
    if (sent[0] !== version || (sent.length !== 5 && sent.length !== 9))
      throw new UnreadableBytesError('they have names of an unknown version')
    return this.#summers.some((summer) => {
      const sum = summer(reader.reset(bytes), 0)
      return sum === int32At(sent, 1) || sum === int32At(sent, sent.length - 4)
    })
  }
}

function int32At(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!
}

function summerOf(root: Shape, nameOf: (field: FieldShapes[number]) => string): Summer {
  const of = (shape: Shape): Summer => {
    if (typeof shape === 'string' || 'one' in shape) return skip
    if ('optional' in shape) return of(shape.optional)
    if ('nullable' in shape) return of(shape.nullable)
    if ('default' in shape) return of(shape.of)
    if ('array' in shape) return ofItems([], of(shape.array))
    if ('tuple' in shape) return ofItems(shape.tuple.map(of), of(shape.rest ?? 'anything'))
    if ('record' in shape) return ofRecord(of(shape.record))
    if ('union' in shape) return ofUnion(shape.union.map(of))
    return ofObject(
      shape.fields.map(nameOf),
      shape.fields.map(([, field]) => of(field)),
    )
  }
  return of(root)
}

function ofObject(names: readonly string[], fields: readonly Summer[]): Summer {
  const checksums = [0]
  for (const name of names) checksums.push(crc32(Buffer.from(JSON.stringify(name)), checksums.at(-1)))
  return ifArray((from, before) => {
    const count = from.array()
    let sum = (Math.imul(before, 31) + checksums[count]!) | 0
    for (let i = 0; i < count; i++) sum = fields[i]!(from, sum)
    return sum
  })
}

function ofItems(items: readonly Summer[], rest: Summer): Summer {
  if ([...items, rest].every((item) => item === skip)) return skip
  return ifArray((from, sum) => {
    for (let i = 0, count = from.array(); i < count; i++) sum = (items[i] ?? rest)(from, sum)
    return sum
  })
}

function ofUnion(options: readonly Summer[]): Summer {
  if (options.every((option) => option === skip)) return skip
  return ifArray((from, sum) => (from.array(), (options[from.number()] ?? skip)(from, sum)))
}

function ofRecord(value: Summer): Summer {
  if (value === skip) return skip
  return (from, sum) => {
    if (!beginsWith(from, 0x80, 0xde)) return skip(from, sum)
    for (let left = from.map(); left > 0; left--) sum = value(from, skip(from, sum))
    return sum
  }
}

/** An absent or a packed value can stand in the place of an array. */
function ifArray(summer: Summer): Summer {
  return (from, sum) => (beginsWith(from, 0x90, 0xdc) ? summer : skip)(from, sum)
}

/** Whether the next value has one of MessagePack's three forms of an array or a map. */
function beginsWith({ next }: ByteReader, short: number, long: number): boolean {
  return (next & 0xf0) === short || (next & 0xfe) === long
}
