import { type ByteReader, UnreadableBytesError } from '../bytes/byte-reader.ts'
import {
  bigintCodec,
  booleanCodec,
  bytesCodec,
  type Codec,
  dateCodec,
  jsonOf,
  numberCodec,
  plainCodec,
  stringCodec,
  valuesCodec,
} from '../codecs/codec.ts'
import {
  arrayCodec,
  nullableCodec,
  objectCodec,
  optionalCodec,
  recordCodec,
  tupleCodec,
} from '../codecs/composite-codecs.ts'
import { declaredCodec, undeclaredCodec } from '../codecs/declared-codec.ts'
import { FieldsCodec } from '../codecs/fields.ts'
import { packedCodec } from '../codecs/packed-codec.ts'
import { readPrimitive } from '../codecs/plain-value.ts'
import { action } from '../record.ts'
import type { FieldShapes, Outline, Shape, TableShape } from '../codecs/shape.ts'
import { unionCodec } from '../codecs/union-codec.ts'
import { recordCheckOf } from '../types/part-types.ts'
import { checkOf, omittedDefault } from '../types/value-check.ts'
import type { TypeTable } from '../types/value-type.ts'

/** Output types by record id, version and position, as in `10.3/0/2`. */
export type AnnouncedTypes = Readonly<Record<string, TypeTable>>

/** Reads the rest of a record. @returns whether it has the member's types @throws UnreadableBytesError */
type Reader = (from: ByteReader, count: number) => boolean

/** The definition of another member, as far as its announcement describes it. */
export class PeerSchema {
  readonly #outline: Outline
  readonly #types: AnnouncedTypes | undefined
  /** By record id and version. */
  readonly #readers = new Map<string, Reader>()

  /** @param types - undefined for a member of release 0.13 */
  constructor(outline: Outline, types?: AnnouncedTypes) {
    this.#outline = outline
    this.#types = types
  }

  /**
   * Whether that definition folds the next record as this one does.
   *
   * It preserves unknown tables, values and fields. It cannot derive the effects of an unknown record, or read a value of an
   * unexpected type.
   */
  canFold(ids: readonly number[], from: ByteReader, mustBeKnown: boolean = false): boolean {
    const id = ids.join('.')
    const part = this.#outline[id]
    const count = from.array() - 2
    from.skip()
    const itsAction = from.number()
    if (part === undefined) return itsAction !== action.fold && !mustBeKnown
    if (itsAction === action.fold && part.kind === 'table')
      return this.#canFoldMigrated(id, part, count, from)
    if (itsAction === action.fold && 'fields' in part && count > part.fields.length) return false
    if (itsAction === action.fold && part.kind === 'event' && !part.changes) return false
    if (part.kind === 'table' && itsAction === action.deleteRow(part.key)) return true
    return this.#reads(`${id}/0`, part.kind === 'value' ? [['', part.value]] : part.fields, from, count)
  }

  /** How many migrations its definition of a table has. */
  versionOf(ids: readonly number[]): number {
    const part = this.#outline[ids.join('.')]
    return part?.kind === 'table' ? (part.migrated?.length ?? 0) : 0
  }

  #canFoldMigrated(id: string, table: TableShape, count: number, from: ByteReader): boolean {
    const version = from.number()
    const fields = table.migrated?.[version - 1]
    if (fields === undefined) return false
    return (
      from.number() !== action.setRow(table.key) || this.#reads(`${id}/${version}`, fields, from, count - 2)
    )
  }

  #reads(key: string, fields: FieldShapes, from: ByteReader, count: number): boolean {
    try {
      return this.#readers.getOrInsertComputed(key, () => this.#readerOf(key, fields))(from, count)
    } catch (error) {
      if (error instanceof UnreadableBytesError) return false
      throw error
    }
  }

  #readerOf(key: string, fields: FieldShapes): Reader {
    const types = this.#types
    // The only field of a value has no name.
    const named = fields.map(([name, shape]) => [name || 'value', shape] as const)
    const codec = fieldsOf(named, types === undefined ? codecOf : currentCodecOf)
    const check = recordCheckOf(
      named.flatMap(([name], position) => {
        const type = types?.[`${key}/${position}`]
        return type === undefined ? [] : [[name, checkOf(type)]]
      }),
    )
    return (from, count) => {
      const record = codec.read(from, count)
      return check?.(record) === undefined
    }
  }
}

const simple: Readonly<Record<string, Codec>> = {
  string: stringCodec,
  number: numberCodec,
  boolean: booleanCodec,
  bigint: bigintCodec,
  bytes: bytesCodec,
  date: dateCodec,
  anything: plainCodec,
}

/** A codec equivalent to that of the schema which `shape` describes. It leaves out the fields that have their default. */
function codecOf(shape: Shape, inner: (nested: Shape) => Codec = (nested) => codecOf(nested)): Codec {
  const all = (shapes: readonly Shape[]): Codec[] => shapes.map((nested) => inner(nested))
  if (typeof shape === 'string') return simple[shape] ?? packedCodec(shape)
  if ('one' in shape) return knownValuesCodec(shape.one)
  if ('optional' in shape) return optionalCodec(inner(shape.optional))
  if ('default' in shape) return optionalCodec(inner(shape.of))
  if ('nullable' in shape) return nullableCodec(inner(shape.nullable))
  if ('array' in shape) return arrayCodec(inner(shape.array))
  if ('tuple' in shape)
    return tupleCodec(all(shape.tuple), shape.rest === undefined ? undefined : inner(shape.rest))
  if ('record' in shape) return recordCodec(inner(shape.record))
  if ('union' in shape) return unionCodec(all(shape.union))
  return objectCodec(fieldsOf(shape.fields, inner))
}

/** The same for a member that announces types. It has started, so wherever the leader packs an output, it has a transform or a pipe. */
function currentCodecOf(shape: Shape): Codec {
  if (shape === 'packed transform') return undeclaredCodec
  const codec = declaredCodec(codecOf(shape, currentCodecOf))
  if (typeof shape === 'string' || !('default' in shape)) return codec
  const read: Codec['read'] = (from) => {
    const value = codec.read(from)
    return value === undefined ? omittedDefault : value
  }
  return { ...codec, read, missing: { ...codec.missing!, value: omittedDefault } }
}

/** That definition could decode other values too, but cannot interpret them. */
function knownValuesCodec(values: readonly unknown[]): Codec {
  return {
    ...valuesCodec(new Set(values)),
    read(from) {
      const value = readPrimitive(from)
      if (values.includes(jsonOf(value))) return value
      throw new UnreadableBytesError('they have a value that only a newer definition knows')
    },
  }
}

/** A codec that reads these fields. It leaves out those that have their default. */
export function fieldsOf(fields: FieldShapes, make: (shape: Shape) => Codec = codecOf): FieldsCodec {
  return new FieldsCodec(fields.map(([name, shape]) => ({ name, codec: make(shape) })))
}
