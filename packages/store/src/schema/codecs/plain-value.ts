import { isInstance, isPlainObject } from '@quorate/base/internal'
import { type ByteReader, maxDepth, UnreadableBytesError } from '../bytes/byte-reader.ts'
import { ByteWriter } from '../bytes/byte-writer.ts'
import { cannotStore, inside, protoFault, ValueError } from './value-error.ts'

/** Writes anything that is not an array or an object. @throws ValueError */
export function writePrimitive(out: ByteWriter, value: unknown): void {
  switch (typeof value) {
    case 'string':
      return writeString(out, value)
    case 'number':
      return out.number(value)
    case 'boolean':
      return out.boolean(value)
    case 'bigint':
      return out.bigint(value)
    case 'undefined':
      return out.undefined()
  }
  if (value === null) return out.nil()
  if (value instanceof Uint8Array) return out.binary(value)
  if (isInstance(value, Date) && !Number.isNaN(value.getTime())) return out.date(value)
  throw cannotStore(value)
}

/** @throws ValueError: it holds half of a surrogate pair */
export function writeString(out: ByteWriter, value: string): void {
  try {
    out.string(value)
  } catch (error) {
    throw new ValueError('a string with half of a surrogate pair cannot be stored', { cause: error })
  }
}

/**
 * Writes plain data without a schema: what {@link writePrimitive} takes, arrays without holes, plain objects.
 *
 * @throws ValueError for everything that would come back different
 */
export function writePlain(out: ByteWriter, value: unknown, depth = 0): void {
  if (depth > maxDepth) throw new ValueError(`it is nested more than ${maxDepth} deep, or holds itself`)
  if (Array.isArray(value)) {
    out.array(value.length)
    for (let i = 0; i < value.length; i++) {
      try {
        if (!(i in value)) throw new ValueError('a hole in an array cannot be stored')
        writePlain(out, value[i], depth + 1)
      } catch (error) {
        throw inside(i, error)
      }
    }
  } else if (isPlainObject(value)) {
    // `range` and `prefix` return such objects. They would be stored as `{}`.
    if (Symbol.iterator in value) throw new ValueError('an iterator cannot be stored')
    const names = Object.keys(value)
    out.map(names.length)
    for (const name of names) {
      try {
        writeName(out, name)
        writePlain(out, value[name], depth + 1)
      } catch (error) {
        throw inside(name, error)
      }
    }
  } else writePrimitive(out, value)
}

/** Why {@link writePlain} would refuse `value`, if it would. */
export function plainFault(value: unknown): ValueError | undefined {
  try {
    return void writePlain(new ByteWriter(), value)
  } catch (error) {
    if (error instanceof ValueError) return error
    throw error
  }
}

/** Writes the name of a property. @throws ValueError */
export function writeName(out: ByteWriter, name: string): void {
  if (name === '__proto__') throw new ValueError(protoFault)
  writeString(out, name)
}

/** Reads what {@link writeName} wrote. */
export function readName(from: ByteReader): string {
  const name = from.string()
  if (name === '__proto__') throw new UnreadableBytesError(`they have a property called '__proto__'`)
  return name
}

/** Reads what {@link writePlain} wrote; arrays and objects are frozen. */
export function readPlain(from: ByteReader, depth = 0): unknown {
  if (depth > maxDepth) throw new UnreadableBytesError(`they are nested more than ${maxDepth} deep`)
  const { next } = from
  if (next < 0x80 || next >= 0xe0) return from.number()
  if (next < 0x90 || next === 0xde || next === 0xdf) {
    const value: Record<string, unknown> = {}
    for (let left = from.map(); left > 0; left--) value[readName(from)] = readPlain(from, depth + 1)
    return Object.freeze(value)
  }
  if (next < 0xa0 || next === 0xdc || next === 0xdd) {
    const value: unknown[] = []
    for (let left = from.array(); left > 0; left--) value.push(readPlain(from, depth + 1))
    return Object.freeze(value)
  }
  return readPrimitive(from)
}

/** Reads what {@link writePrimitive} wrote. */
export function readPrimitive(from: ByteReader): unknown {
  const { next } = from
  if (next === 0xc0) {
    from.skip()
    return null
  }
  if (next === 0xc2 || next === 0xc3) return from.boolean()
  if (next >= 0xc4 && next <= 0xc6) return from.binary()
  if ((next >= 0xc7 && next <= 0xc9) || (next >= 0xd4 && next <= 0xd8)) return from.extension()
  if (next === 0xd3) return from.bigint()
  if ((next >= 0xa0 && next < 0xc0) || (next >= 0xd9 && next <= 0xdb)) return from.string()
  return from.number()
}
