import { isPlainObject } from '@quorate/base/internal'
import { ByteReader } from '../bytes/byte-reader.ts'
import { ByteWriter } from '../bytes/byte-writer.ts'
import { type Codec, integerCodec, jsonOf, numberCodec, plainCodec, stringCodec } from './codec.ts'
import type { FieldsCodec } from './fields.ts'
import { readName, writeName } from './plain-value.ts'
import { notPlain } from './storable.ts'
import { expected, inside, ValueError } from './value-error.ts'

/** The bytes of `undefined`. */
const absent = new ByteWriter(3)
absent.undefined()
const nothing = { value: undefined, bytes: absent.written() }

export function optionalCodec(inner: Codec): Codec {
  return {
    write(out, value, check) {
      if (value === undefined) out.undefined()
      else inner.write(out, value, check)
    },
    read: (from) => (from.passes(nothing.bytes) ? undefined : inner.read(from)),
    accepts: (value) => value === undefined || inner.accepts(value),
    composites: inner.composites,
    missing: nothing,
    isPacked: inner.isPacked === true,
    shape: { optional: inner.shape },
  }
}

export function nullableCodec(inner: Codec): Codec {
  return {
    write(out, value, check) {
      if (value === null) out.nil()
      else inner.write(out, value, check)
    },
    read(from) {
      if (from.next !== 0xc0) return inner.read(from)
      from.skip()
      return null
    },
    accepts: (value) => value === null || inner.accepts(value),
    composites: inner.composites,
    ...(inner.missing && { missing: inner.missing }),
    isPacked: inner.isPacked === true,
    shape: { nullable: inner.shape },
  }
}

/**
 * A default that is the same on every call, so that records can omit it.
 *
 * @throws ValueError: the default does not have the type of the field
 */
export function defaultCodec(inner: Codec, make: () => unknown): Codec {
  const out = new ByteWriter(16)
  inner.write(out, make(), false)
  const bytes = out.written()
  const reader = new ByteReader().reset(bytes)
  // Rows share this value.
  reader.isImage = true
  const missing = { value: inner.read(reader), bytes }
  return {
    write(to, given, check) {
      if (given !== undefined) inner.write(to, given, check)
      else if (check === false) to.raw(missing.bytes)
      // It only looked constant if it reads a variable: the leader stores what it returns now.
      else inner.write(to, make(), false)
    },
    // The field may have been optional when this was written.
    read: (from) => (from.passes(nothing.bytes) ? missing.value : inner.read(from)),
    accepts: (given) => given === undefined || inner.accepts(given),
    composites: inner.composites,
    missing,
    isPlain: inner.isPlain === true,
    isPacked: inner.isPacked === true,
    shape: { default: jsonOf(missing.value), of: inner.shape },
  }
}

export function arrayCodec(element: Codec): Codec {
  const codec = arrayOf(element)
  if (element === stringCodec) return stringsCodec(codec)
  return element === integerCodec || element === numberCodec ? numbersCodec(codec) : codec
}

/** The same as `codec`, with a short way for strings: only if one of them cannot be written, it is looked for. */
function stringsCodec(codec: Codec): Codec {
  return {
    ...codec,
    write(out, value, check) {
      const start = out.length
      if (Array.isArray(value) && wroteStrings(out, value)) return
      out.length = start
      codec.write(out, value, check)
    },
  }
}

/** Appends strings. @returns whether it could; if not, what was appended is garbage */
function wroteStrings(out: ByteWriter, values: readonly unknown[]): boolean {
  out.array(values.length)
  try {
    for (let i = 0; i < values.length; i++) {
      const value = values[i]
      if (typeof value !== 'string') return false
      out.string(value)
    }
    return true
  } catch {
    return false
  }
}

/** The same as `codec`, with a short way for integers of up to 32 bits: most arrays of numbers hold nothing else. */
function numbersCodec(codec: Codec): Codec {
  return {
    ...codec,
    write(out, value, check) {
      if (!Array.isArray(value) || !areSmall(value)) return codec.write(out, value, check)
      out.array(value.length)
      for (let i = 0; i < value.length; i++) out.number(value[i] as number)
    },
    read(from) {
      const numbers = from.numbers()
      return from.freezes ? Object.freeze(numbers) : numbers
    },
  }
}

/** Whether all are integers of up to 32 bits. */
function areSmall(values: readonly unknown[]): boolean {
  // Not every(), which skips holes.
  for (let i = 0; i < values.length; i++) if (((values[i] as number) | 0) !== values[i]) return false
  return true
}

function arrayOf(element: Codec): Codec {
  return {
    write(out, value, check) {
      if (!Array.isArray(value)) throw expected('an array', value)
      out.array(value.length)
      for (let i = 0; i < value.length; i++) {
        try {
          if (value[i] === undefined && !(i in value))
            throw new ValueError('a hole in an array cannot be stored')
          element.write(out, value[i], check)
        } catch (error) {
          throw inside(i, error)
        }
      }
    },
    read(from) {
      const length = from.array()
      // oxlint-disable-next-line unicorn/no-new-array -- of its length from the start, or it takes room for more
      const array: unknown[] = new Array(length)
      for (let i = 0; i < length; i++) array[i] = element.read(from)
      return from.freezes ? Object.freeze(array) : array
    },
    accepts: Array.isArray,
    composites: [{ kind: 'array' }],
    isPlain: element.isPlain === true,
    shape: { array: element.shape },
  }
}

/** `rest` is the codec of any elements after `items`. */
export function tupleCodec(items: readonly Codec[], rest?: Codec): Codec {
  const codecAt = (i: number): Codec | undefined => items[i] ?? rest
  const fewest = items.findLastIndex(({ missing }) => missing === undefined) + 1
  return {
    write(out, value, check) {
      if (!Array.isArray(value)) throw expected('an array', value)
      if (value.length < fewest) throw new ValueError(`expected ${fewest} elements, not ${value.length}`)
      out.array(value.length)
      for (let i = 0; i < value.length; i++) {
        const codec = codecAt(i)
        if (codec === undefined)
          throw new ValueError(`expected ${items.length} elements, not ${value.length}`)
        try {
          codec.write(out, value[i], check)
        } catch (error) {
          throw inside(i, error)
        }
      }
    },
    read(from) {
      const array: unknown[] = []
      const length = from.array()
      for (let i = 0; i < length; i++) array.push((codecAt(i) ?? plainCodec).read(from))
      return Object.freeze(array)
    },
    accepts: Array.isArray,
    composites: [{ kind: 'array' }],
    shape: { tuple: items.map(({ shape }) => shape), ...(rest && { rest: rest.shape }) },
  }
}

/** Properties by name, all of one kind. */
export function recordCodec(element: Codec): Codec {
  return {
    write(out, value, check) {
      if (!isPlainObject(value)) throw notPlain(value)
      const names = Object.keys(value)
      out.map(names.length)
      for (const name of names) {
        try {
          writeName(out, name)
          element.write(out, value[name], check)
        } catch (error) {
          throw inside(name, error)
        }
      }
    },
    read(from) {
      const object: Record<string, unknown> = {}
      for (let left = from.map(); left > 0; left--) object[readName(from)] = element.read(from)
      return Object.freeze(object)
    },
    accepts: isPlainObject,
    composites: [{ kind: 'object' }],
    shape: { record: element.shape },
  }
}

export function objectCodec(fields: FieldsCodec): Codec {
  const tags = new Map(
    fields.fields.flatMap(({ name, codec }) => (codec.values ? [[name, codec.values]] : [])),
  )
  return {
    write(out, value, check) {
      const start = out.openArray()
      out.closeArray(start, fields.write(out, value, check))
    },
    read: (from) => fields.read(from, from.array()),
    accepts: (value) => isPlainObject(value) && [...tags].every(([name, values]) => values.has(value[name])),
    composites: [{ kind: 'object', tags }],
    shape: { fields: fields.shapes },
  }
}
