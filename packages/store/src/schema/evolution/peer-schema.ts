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
import { FieldsCodec } from '../codecs/fields.ts'
import { packedCodec } from '../codecs/packed-codec.ts'
import { readPrimitive } from '../codecs/plain-value.ts'
import { action } from '../record.ts'
import type { FieldShapes, Outline, Shape, TableShape } from '../codecs/shape.ts'
import { unionCodec } from '../codecs/union-codec.ts'

/** The definition of another member, as far as its outline describes it. */
export class PeerSchema {
  readonly #outline: Outline
  readonly #codecs = new Map<FieldShapes, FieldsCodec>()

  constructor(outline: Outline) {
    this.#outline = outline
  }

  /**
   * Whether that definition folds the next record as this one does.
   *
   * It preserves unknown tables, values and fields. It cannot derive the effects of an unknown record, or read a value of an
   * unexpected type.
   */
  canFold(ids: readonly number[], from: ByteReader, mustBeKnown: boolean = false): boolean {
    const part = this.#outline[ids.join('.')]
    const count = from.array() - 2
    from.skip()
    const itsAction = from.number()
    if (part === undefined) return itsAction !== action.fold && !mustBeKnown
    if (itsAction === action.fold && part.kind === 'table') return this.#canFoldMigrated(part, count, from)
    if (itsAction === action.fold && 'fields' in part && count > part.fields.length) return false
    if (itsAction === action.fold && part.kind === 'event' && !part.changes) return false
    if (part.kind === 'table' && itsAction === action.deleteRow(part.key)) return true
    return reads(() =>
      part.kind === 'value' ? codecOf(part.value).read(from) : this.#fieldsOf(part.fields).read(from, count),
    )
  }

  /** How many migrations its definition of a table has. */
  versionOf(ids: readonly number[]): number {
    const part = this.#outline[ids.join('.')]
    return part?.kind === 'table' ? (part.migrated?.length ?? 0) : 0
  }

  #canFoldMigrated(table: TableShape, count: number, from: ByteReader): boolean {
    const fields = table.migrated?.[from.number() - 1]
    if (fields === undefined) return false
    return (
      from.number() !== action.setRow(table.key) || reads(() => this.#fieldsOf(fields).read(from, count - 2))
    )
  }

  #fieldsOf(fields: FieldShapes): FieldsCodec {
    return this.#codecs.getOrInsertComputed(fields, () => fieldsOf(fields))
  }
}

function reads(read: () => unknown): boolean {
  try {
    read()
    return true
  } catch (error) {
    if (error instanceof UnreadableBytesError) return false
    throw error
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

/** A codec equivalent to that of the schema which `shape` describes. */
function codecOf(shape: Shape): Codec {
  if (typeof shape === 'string') return simple[shape] ?? packedCodec(shape)
  if ('one' in shape) return knownValuesCodec(shape.one)
  if ('optional' in shape) return optionalCodec(codecOf(shape.optional))
  if ('default' in shape) return optionalCodec(codecOf(shape.of))
  if ('nullable' in shape) return nullableCodec(codecOf(shape.nullable))
  if ('array' in shape) return arrayCodec(codecOf(shape.array))
  if ('tuple' in shape)
    return tupleCodec(shape.tuple.map(codecOf), shape.rest === undefined ? undefined : codecOf(shape.rest))
  if ('record' in shape) return recordCodec(codecOf(shape.record))
  if ('union' in shape) return unionCodec(shape.union.map(codecOf))
  return objectCodec(fieldsOf(shape.fields))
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
export function fieldsOf(fields: FieldShapes): FieldsCodec {
  return new FieldsCodec(fields.map(([name, shape]) => ({ name, codec: codecOf(shape) })))
}
