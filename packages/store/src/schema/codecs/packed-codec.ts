import { isInstance, isPlainObject } from '@quorate/base/internal'
// Unlike the main entry point, this one loads no native addon.
import { Packr } from 'msgpackr/pack'
import { ByteReader, maxDepth, maxElements, UnreadableBytesError } from '../bytes/byte-reader.ts'
import { ByteWriter } from '../bytes/byte-writer.ts'
import { immutableDate, immutableMap, immutableSet } from '../bytes/immutable.ts'
import { ownBuffer, rowBuffer } from '../bytes/row-buffers.ts'
import { Marked } from '../definition/marked.ts'
import type { Codec } from './codec.ts'
import { cannotStore, inside, protoFault, ValueError } from './value-error.ts'

/** The extension around a packed value. Inside it, an older release can skip and carry a value that it cannot read. */
export const packedExtension = 0x51

/** The first element of every array says what it is, so that the bytes are standard MessagePack. */
export const tag = { array: 0, set: 1, map: 2, negativeZero: 3, buffer: 4, stored: 5, input: 6 } as const

/** Where a value is going to or coming from. Only the input of a command may have `asStored` and `asInput` in it. */
type Use = 'image' | 'input' | 'other'

const packr = new Packr({
  useRecords: false,
  mapsAsObjects: false,
  int64AsType: 'bigint',
  useBigIntExtension: true,
})

/** A smaller value is cheap to pack again, and a larger one would retain too much memory. */
const rememberedBytes = { min: 256, max: 256 * 1024 } as const

/**
 * The last large field that was packed as input. The leader packs and unpacks it again after parsing, and a third time if the command
 * stores it. While the value stays equal, those steps reuse these results. `wire` never leaves this module.
 */
let lastInput: { readonly bytes: Buffer; unpacked?: Unpacked } | undefined

interface Unpacked {
  readonly wire: unknown
  readonly elements: number
}

/**
 * The general codec: msgpackr serializes any storable value, without a schema.
 *
 * @param kind - the kind of zod schema, for the outline
 * @param depth - the nesting level of the value, which counts toward `maxDepth`
 */
export function packedCodec(kind: string, depth = 0): Codec {
  const use = kind === 'input' ? kind : 'other'
  return {
    write: (out, value) => out.extension(packedExtension, pack(value, depth, use)),
    read(from) {
      const bytes = from.extensionData(packedExtension)
      const { wire, elements } =
        lastInput?.bytes.length === bytes.length && lastInput.bytes.equals(bytes)
          ? (lastInput.unpacked ??= unpack(lastInput.bytes))
          : unpack(bytes)
      from.addElements(elements)
      return fromWire(wire, depth, from.isImage && from.freezes ? 'image' : use)
    },
    accepts: (value) => value !== undefined || !['set', 'map', 'object'].includes(kind),
    composites: [],
    isPacked: true,
    shape: `packed ${kind}`,
  }
}

/** A value is certain to exceed the limit that {@link packWithin} was given. */
export class TooLargeError extends RangeError {
  override readonly name = 'TooLargeError'
}

/** The bytes that the value in `toWire` may still take. It counts no more than msgpackr will write. */
const packing = { room: Infinity }
/** Whether the last result of `toWire` has a date or bytes. */
let hasBuiltIn = false

/** Serializes one storable value outside a row. @throws ValueError */
export function packValue(value: unknown): Uint8Array {
  return new Uint8Array(pack(value, 0, 'other'))
}

/**
 * Like {@link packValue}, with bounded work for a value that is far larger than `maxBytes`, or that repeats one part. The caller still
 * checks the result's length. A small result is a view of Node's pool, so it suits only a value that is soon dropped.
 *
 * @throws ValueError, TooLargeError
 */
export function packWithin(value: unknown, maxBytes: number): Uint8Array {
  const { room } = packing
  packing.room = maxBytes
  try {
    return Buffer.from(pack(value, 0, 'other'))
  } finally {
    packing.room = room
  }
}

/** The inverse of {@link packValue}. Each element takes a byte, so the caller limits only the bytes. The result is frozen. @throws UnreadableBytesError */
export function unpackValue(bytes: Uint8Array): unknown {
  return fromWire(unpack(bytes, Infinity).wire, 0, 'other')
}

/** Counts the items, entries and fields of a packed value at every depth, and builds none. @throws UnreadableBytesError */
export function elementsIn(bytes: Uint8Array): number {
  guard.elementLimit = Infinity
  guard.reset(bytes)
  let elements = 0
  for (let left = 1; left > 0; left--) {
    if (isMapType(guard.next)) {
      const fields = guard.map()
      left += 2 * fields
      elements += fields
    } else if (isArrayType(guard.next)) {
      const length = guard.array()
      if (length === 0) throw damaged()
      left += length
      if (guard.next === tag.map) elements += length >> 1
      else if (guard.next !== tag.buffer || length !== 2) elements += length - 1
    } else guard.skip()
  }
  return elements
}

/** Whether a packed value comes next. */
export function isAtPacked(from: ByteReader): boolean {
  return from.extensionType === packedExtension
}

/** The result is valid until the next call. @throws ValueError */
function pack(value: unknown, depth: number, use: Use): Uint8Array {
  const last = use === 'input' ? undefined : lastInput
  if (last?.unpacked !== undefined && hasWire(value, last.unpacked.wire, depth)) return last.bytes
  hasBuiltIn = false
  const wire = toWire(value, depth, use)
  const bytes =
    hasBuiltIn && isExtended() ? packAroundExtensions(new ByteWriter(), wire).written() : packr.pack(wire)
  if (use === 'input' && bytes.length >= rememberedBytes.min && bytes.length <= rememberedBytes.max)
    lastInput = { bytes: Buffer.from(bytes) }
  return bytes
}

const probe = { wire: [new Date(0), new Uint8Array()], bytes: Buffer.from('92d6ff00000000c400', 'hex') }

/** msgpackr's `addExtension` applies to the whole process, and may be called at any time. */
function isExtended(): boolean {
  try {
    return !probe.bytes.equals(packr.pack(probe.wire))
  } catch {
    // Only an extension throws for these.
    return true
  }
}

/** The bytes of `packr.pack` in a process without extensions. */
function packAroundExtensions(out: ByteWriter, wire: unknown): ByteWriter {
  if (wire instanceof Uint8Array) out.binary(wire)
  else if (isInstance(wire, Date)) {
    const seconds = wire.getTime() / 1000
    if (seconds >>> 0 !== seconds) out.date(wire)
    else out.raw(Uint8Array.of(0xd6, 0xff, seconds >>> 24, seconds >>> 16, seconds >>> 8, seconds))
  } else if (Array.isArray(wire)) {
    out.array(wire.length)
    for (const item of wire) packAroundExtensions(out, item)
  } else if (isInstance(wire, Map)) {
    out.map(wire.size)
    for (const item of [...wire].flat()) packAroundExtensions(out, item)
  } else out.raw(packr.pack(wire))
  return out
}

/** Whether {@link toWire} would return `wire`. It recognizes only primitives, dates, arrays and plain objects. */
function hasWire(value: unknown, wire: unknown, depth: number): boolean {
  if (depth > maxDepth) return false
  if (typeof value !== 'object' || value === null) return Object.is(value, wire)
  if (Array.isArray(value)) {
    if (!Array.isArray(wire) || wire[0] !== tag.array || wire.length !== value.length + 1) return false
    for (let i = 0; i < value.length; i++)
      if (!(i in value) || !hasWire(value[i], wire[i + 1], depth + 1)) return false
    return true
  }
  if (!isPlainObject(value))
    return isInstance(value, Date) && isInstance(wire, Date) && value.getTime() === wire.getTime()
  if (!isInstance(wire, Map) || Symbol.iterator in value || Object.hasOwn(value, '__proto__')) return false
  const names = Object.keys(value)
  if (names.length !== wire.size) return false
  let index = 0
  for (const [name, item] of wire)
    if (name !== names[index++] || !hasWire(value[name as string], item, depth + 1)) return false
  return true
}

/** Tags what MessagePack has no type for, and refuses what msgpackr would change silently. @throws ValueError */
function toWire(value: unknown, depth: number, use: Use): unknown {
  if (depth > maxDepth) throw new ValueError(`it is nested more than ${maxDepth} deep, or holds itself`)
  take(1)
  if (typeof value === 'string') return wellFormed(value)
  if (typeof value === 'function' || typeof value === 'symbol') throw cannotStore(value)
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? [tag.negativeZero] : value
  if (Array.isArray(value)) {
    const wire: unknown[] = [tag.array]
    for (let i = 0; i < value.length; i++) {
      if (!(i in value)) throw inside(i, new ValueError('a hole in an array cannot be stored'))
      wire.push(nestedToWire(value[i], i, depth, use))
    }
    return wire
  }
  if (isPlainObject(value)) {
    if (Symbol.iterator in value) throw new ValueError('an iterator cannot be stored')
    if (Object.hasOwn(value, '__proto__')) throw inside('__proto__', new ValueError(protoFault))
    const wire = new Map<string, unknown>()
    for (const name of Object.keys(value))
      wire.set(wellFormed(name), nestedToWire(value[name], name, depth, use))
    return wire
  }
  return instanceToWire(value, depth, use)
}

function nestedToWire(item: unknown, step: string | number, depth: number, use: Use): unknown {
  try {
    return toWire(item, depth + 1, use)
  } catch (error) {
    throw inside(step, error)
  }
}

function instanceToWire(value: object, depth: number, use: Use): unknown {
  if (isInstance(value, Set))
    return [tag.set, ...[...value].map((item, i) => nestedToWire(item, i, depth, use))]
  if (isInstance(value, Map))
    return [tag.map, ...[...value].flat().map((item, i) => nestedToWire(item, i >> 1, depth, use))]
  // An extension may be for a subclass, so msgpackr gets only the classes that `isExtended` tests.
  hasBuiltIn = true
  if (value instanceof Uint8Array) {
    take(value.length)
    const bytes =
      value.constructor === Uint8Array ? value : new Uint8Array(value.buffer, value.byteOffset, value.length)
    return Buffer.isBuffer(value) ? [tag.buffer, bytes] : bytes
  }
  if (isInstance(value, Date) && !Number.isNaN(value.getTime())) return new Date(value.getTime())
  if (value instanceof Marked && use === 'input')
    return [tag[value.kind], toWire(value.value, depth + 1, use)]
  throw cannotStore(value)
}

function take(bytes: number): void {
  if ((packing.room -= bytes) < 0) throw new TooLargeError('it has more bytes than its limit')
}

function wellFormed(text: string): string {
  take(text.length)
  if (text.isWellFormed()) return text
  throw new ValueError('a string with half of a surrogate pair cannot be stored')
}

const guard = new ByteReader()
const markBytes = Buffer.from('\uFEFF')
const marked = '\uFEFF'.padEnd(65)
/** Found out on first use, when the other imports have had their chance to load the addon. */
let dropsMark: boolean | undefined

/** msgpackr trusts its input, so lengths and extension types are checked first. @throws UnreadableBytesError */
function unpack(bytes: Uint8Array, elementLimit = maxElements): Unpacked {
  guard.elementLimit = elementLimit
  guard.reset(bytes).skip({ standardOnly: true })
  const { elements } = guard
  try {
    const wire: unknown = mayLoseMark(bytes) ? unpackAroundStrings(guard.reset(bytes)) : packr.unpack(bytes)
    return { wire, elements }
  } catch (cause) {
    throw new UnreadableBytesError(`a packed value is damaged: ${String(cause)}`, { cause })
  }
}

/** Whether the bytes have a U+FEFF. Without its native addon, msgpackr drops one that begins a string of over 64 bytes. */
function mayLoseMark(bytes: Uint8Array): boolean {
  if (bytes.length <= 64) return false
  dropsMark ??= packr.unpack(packr.pack(marked)) !== marked
  return dropsMark && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(markBytes)
}

/** Like `packr.unpack`, but strings are read as in any other field. */
function unpackAroundStrings(from: ByteReader): unknown {
  const { at, next } = from
  const item = (): unknown => unpackAroundStrings(from)
  if (next >= 0xd9 && next <= 0xdb) return from.string()
  if (isArrayType(next)) return Array.from({ length: from.array() }, item)
  if (isMapType(next)) return new Map(Array.from({ length: from.map() }, () => [item(), item()]))
  from.skip()
  return packr.unpack(from.copy(at))
}

function isArrayType(byte: number): boolean {
  return byte >> 4 === 0x9 || byte === 0xdc || byte === 0xdd
}

function isMapType(byte: number): boolean {
  return byte >> 4 === 0x8 || byte === 0xde || byte === 0xdf
}

/** The inverse of {@link toWire}. The result is frozen, and shares no memory with the bytes. @throws UnreadableBytesError */
function fromWire(wire: unknown, depth: number, use: Use): unknown {
  if (typeof wire !== 'object' || wire === null) return wire
  if (depth > maxDepth) throw new UnreadableBytesError(`they are nested more than ${maxDepth} deep`)
  if (Array.isArray(wire)) return taggedFromWire(wire, depth, use)
  if (isInstance(wire, Map)) {
    const object: Record<string, unknown> = {}
    for (const [name, item] of wire) {
      if (typeof name !== 'string' || name === '__proto__') throw damaged()
      object[name] = fromWire(item, depth + 1, use)
    }
    return Object.freeze(object)
  }
  if (wire instanceof Uint8Array) return new Uint8Array(wire)
  if (!isInstance(wire, Date) || Number.isNaN(wire.getTime())) throw damaged()
  const date = new Date(wire.getTime())
  return use === 'image' ? immutableDate(date) : date
}

function taggedFromWire(wire: readonly unknown[], depth: number, use: Use): unknown {
  if (wire[0] === tag.buffer && wire[1] instanceof Uint8Array)
    return use === 'image' ? rowBuffer(wire[1]) : ownBuffer(wire[1])
  const items = wire.slice(1).map((item) => fromWire(item, depth + 1, use))
  switch (wire[0]) {
    case tag.array:
      return Object.freeze(items)
    case tag.set:
      return immutableSet(new Set(items))
    case tag.map: {
      const map = new Map<unknown, unknown>()
      for (let i = 0; i < items.length; i += 2) map.set(items[i], items[i + 1])
      return immutableMap(map)
    }
    case tag.negativeZero:
      return -0
    case tag.stored:
    case tag.input:
      if (use !== 'input' || items.length !== 1) throw damaged()
      return new Marked(items[0], wire[0] === tag.stored ? 'stored' : 'input')
    default:
      throw damaged()
  }
}

function damaged(): UnreadableBytesError {
  return new UnreadableBytesError('a packed value is damaged')
}
