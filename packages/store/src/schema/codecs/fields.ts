import { isPlainObject } from '@quorate/base/internal'
import { ByteReader, UnreadableBytesError } from '../bytes/byte-reader.ts'
import type { ByteWriter } from '../bytes/byte-writer.ts'
import { Marked } from '../definition/marked.ts'
import { unset } from '../definition/unset.ts'
import { parse } from '../zod/parse.ts'
import type { Schema } from '../zod/walk.ts'
import type { Check, Field } from './codec.ts'
import { type ObjectReader, objectReaderOf, type ObjectWriter, objectWriterOf } from './object-functions.ts'
import type { FieldShapes } from './shape.ts'
import { notPlain } from './storable.ts'
import { inside, ValueError } from './value-error.ts'

/**
 * The property that holds the fields which only newer definitions know, still encoded. It is an ordinary property, so copies of
 * the object have it too, and an older definition preserves those fields.
 */
export const carried = Symbol('fields of newer definitions')

/** Whether a decoded value has {@link carried} fields, at any depth. */
export function hasCarried(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false
  const inner = Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.values(value)
  return carried in value || inner.some(hasCarried)
}

/** Whether a field of a row that is being written holds its stored value. */
export type IsStored = (name: string) => boolean

interface Carried {
  readonly count: number
  readonly bytes: Uint8Array
}

/**
 * The fields of an object by position. Trailing fields that are absent or equal to their default are omitted, so adding a field
 * changes no bytes until it is used.
 */
export class FieldsCodec {
  readonly fields: readonly Field[]
  /** Whether an object with fields of newer definitions was read. */
  hasCarried = false
  /** Whether the object that was written last had a value for each field. */
  wasComplete = false
  /** Fields that are always written. */
  readonly least: number
  /** Whether any field has limits, refinements or conversions. */
  readonly hasChecks: boolean
  /** Whether any field must be parsed exactly once. */
  readonly converts: boolean
  /** The checks of the `z.object(...)` that the fields were declared as. */
  readonly refinement: Schema | undefined
  readonly #names: ReadonlyMap<string, Field>
  /** Made when it is first needed: most objects of a definition are never read in a process. */
  #reader: ObjectReader | undefined
  #writer: ObjectWriter | undefined
  /** Where the fields of an object end that is being written: none holds another with the same codec. */
  readonly #ends: number[] = []

  constructor(fields: readonly Field[], refinement?: Schema) {
    this.fields = fields
    this.refinement = refinement
    this.hasChecks = fields.some(({ codec }) => codec.hasChecks)
    this.converts = fields.some(({ codec }) => codec.converts)
    this.#names = new Map(fields.map((field) => [field.name, field]))
    this.least = fields.findLastIndex(({ codec }) => codec.missing === undefined) + 1
  }

  has(name: string): boolean {
    return this.#names.has(name)
  }

  field(name: string): Field | undefined {
    return this.#names.get(name)
  }

  /** For the outline. */
  get shapes(): FieldShapes {
    return this.fields.map(({ name, codec, formerNames }) =>
      formerNames?.length ? [name, codec.shape, formerNames] : [name, codec.shape],
    )
  }

  /**
   * `object` with `asInput` and `asStored` only on fields that convert. One around the whole object moves to each of those.
   */
  withMarksOnFields(object: unknown): unknown {
    const whole = object instanceof Marked ? object : undefined
    const given = whole === undefined ? object : whole.value
    if (!isPlainObject(given)) return given
    let result: Record<string, unknown> | undefined
    for (const { name, codec } of this.fields) {
      const value = given[name]
      if (value instanceof Marked) {
        if (codec.converts !== true) (result ??= { ...given })[name] = value.value
      } else if (whole && codec.converts === true && value !== unset && value !== undefined)
        (result ??= { ...given })[name] = new Marked(value, whole.kind)
    }
    return result ?? given
  }

  /**
   * Appends the fields of `object`, the first `least` in any case.
   *
   * @param isStored - which fields hold stored values, which are not parsed again
   * @returns how many there are
   * @throws ValueError
   */
  write(out: ByteWriter, object: unknown, check: Check, least = 0, isStored?: IsStored): number {
    if (this.refinement === undefined || check === false)
      return this.#write(out, object, check, least, isStored)
    const begin = out.length
    const count = this.#write(out, object, check, least, isStored)
    parse(this.refinement, this.read(new ByteReader().reset(out.bytes, begin, out.length), count))
    return count
  }

  #write(
    out: ByteWriter,
    object: unknown,
    check: Check,
    least: number,
    isStored: IsStored | undefined,
  ): number {
    if (!isPlainObject(object)) throw notPlain(object)
    const { fields } = this
    const begin = out.length
    const ends = this.#ends
    let there: number
    try {
      there =
        this.converts || (isStored !== undefined && this.hasChecks)
          ? this.#writeEach(out, object, check, isStored)
          : (this.#writer ??= objectWriterOf(fields))(out, object, check, ends)
    } catch (error) {
      this.#refuseUnknown(object)
      // The generated writer does not say which field failed.
      if (!this.converts) this.#writeEach(out, object, check, isStored)
      throw error
    }
    // Names are counted first, since to look up each one takes as long as to write it.
    if (there !== countOf(object)) this.#refuseUnknown(object)
    this.wasComplete = there === fields.length
    const rest = (object as { readonly [carried]?: Carried })[carried]
    if (rest !== undefined) {
      out.raw(rest.bytes)
      return fields.length + rest.count
    }
    let count = fields.length
    for (; count > least; count--) {
      const bytes = fields[count - 1]?.codec.missing?.bytes
      if (bytes === undefined || !isAt(out, ends[count - 2] ?? begin, bytes)) break
      out.length = ends[count - 2] ?? begin
    }
    return count
  }

  #refuseUnknown(object: Readonly<Record<string, unknown>>): void {
    for (const name in object)
      if (!this.#names.has(name)) throw inside(name, new ValueError('there is no such field'))
  }

  /** The generated writer as a loop, with the path in its errors. */
  #writeEach(
    out: ByteWriter,
    object: Readonly<Record<string, unknown>>,
    check: Check,
    isStored: IsStored | undefined,
  ): number {
    let there = 0
    for (const [i, { name, codec }] of this.fields.entries()) {
      const value = object[name]
      if (value !== undefined) there++
      try {
        codec.write(out, value, isStored?.(name) === true ? false : check)
      } catch (error) {
        const isMissing = value === undefined && codec.missing === undefined && codec.converts !== true
        throw inside(name, isMissing ? new ValueError('it is missing') : error)
      }
      this.#ends[i] = out.length
    }
    return there
  }

  /** Reads `count` fields. @throws UnreadableBytesError */
  read(from: ByteReader, count: number): Readonly<Record<string, unknown>> {
    const { fields } = this
    if (count < fields.length) {
      from.addElements(fields.length - count)
      const lacking =
        count < this.least ? fields.find(({ codec }, i) => i >= count && !codec.missing) : undefined
      if (lacking !== undefined) throw new UnreadableBytesError(`they have no '${lacking.name}'`)
    }
    const object = (this.#reader ??= objectReaderOf(fields))(from, count)
    if (count > fields.length) {
      const start = from.at
      for (let i = fields.length; i < count; i++) from.skip()
      this.hasCarried = true
      from.newerObjects += 1
      object[carried] = { count: count - fields.length, bytes: from.copy(start) } satisfies Carried
    }
    return from.freezes ? Object.freeze(object) : object
  }
}

function countOf(object: Readonly<Record<string, unknown>>): number {
  let count = 0
  // oxlint-disable-next-line guard-for-in -- what is inherited is looked at as well
  for (const _ in object) count++
  return count
}

/** Whether what was written from `start` on is these bytes. */
function isAt(out: ByteWriter, start: number, bytes: Uint8Array): boolean {
  if (out.length - start !== bytes.length) return false
  for (let i = 0; i < bytes.length; i++) if (out.bytes[start + i] !== bytes[i]) return false
  return true
}
