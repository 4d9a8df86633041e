import { type ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Check } from '../../schema/codecs/codec.ts'
import type { FieldsCodec } from '../../schema/codecs/fields.ts'
import { fieldsCodecOf } from '../../schema/codecs/schema.ts'
import { inside, ValueError } from '../../schema/codecs/value-error.ts'
import type { Declared } from '../../schema/definition/fields.ts'
import type { FieldNames, Key, KeyPart } from '../../schema/definition/parts.ts'
import type { Slot } from '../../schema/definition/plan.ts'
import { action, typeBytesOf } from '../../schema/record.ts'
import { PartTypes } from '../../schema/types/part-types.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { Shown } from './part-handler.ts'

/** The records of a table in one of its versions: 0 at first, and one more after each migration. */
export class RowRecords {
  readonly fields: FieldsCodec
  readonly types: PartTypes
  readonly keyNames: readonly string[]
  readonly version: number
  /** The action of a record that sets a row. */
  readonly setAction: number
  readonly #isCompound: boolean
  readonly #type: Uint8Array
  /** The elements before the fields. */
  readonly #head: number

  /** @throws ValueError */
  constructor(slot: Slot, declared: Declared, key: FieldNames, version: number) {
    this.keyNames = typeof key === 'string' ? [key] : key
    this.#isCompound = typeof key !== 'string'
    const unknown = this.keyNames.find((name) => !Object.hasOwn(declared.fields, name))
    // An unsuitable z.object() has no fields, and the better error.
    this.fields = fieldsCodecOf(declared, unknown === undefined ? this.keyNames : [])
    if (unknown !== undefined)
      throw inside(unknown, new ValueError('the key names it, but it is not a field'))
    this.types = new PartTypes(this.fields.fields)
    this.version = version
    this.setAction = action.setRow(this.keyNames.length)
    this.#type = typeBytesOf(slot)
    this.#head = version === 0 ? 2 : 4
  }

  /** Appends a record that sets or deletes a row. @throws ValueError */
  write(out: ByteWriter, record: Shown, check: Check): void {
    const keyFields = this.keyNames.length
    if ('delete' in record) {
      const start = this.begin(out, action.deleteRow(keyFields))
      this.#writeKey(out, record.delete)
      return this.end(out, start, keyFields)
    }
    const { set: row, isStored, replaced } = record as Extract<Shown, { set: unknown }>
    const start = this.begin(out, this.setAction)
    if (replaced !== undefined) out.isStored = (value) => contains(replaced(), value)
    let count: number
    try {
      count = this.fields.write(out, row, check, keyFields, isStored)
    } finally {
      if (replaced !== undefined) out.isStored = undefined
    }
    for (const name of this.keyNames) {
      // It would be a different key in the bytes, and the same one in the table.
      if (Object.is((row as AnyRow)[name], -0))
        throw inside(name, new ValueError('-0 is not allowed as a key'))
    }
    this.end(out, start, count)
  }

  /**
   * Opens a record. After a migration, its action follows `action.fold` and the version: a definition without that migration
   * stops at the record, and cannot misread it.
   */
  begin(out: ByteWriter, itsAction: number): number {
    const start = out.openArray()
    out.raw(this.#type)
    if (this.version > 0) {
      out.number(action.fold)
      out.number(this.version)
    }
    out.number(itsAction)
    return start
  }

  /** Closes the record that {@link begin} opened, after `count` values. */
  end(out: ByteWriter, start: number, count: number): void {
    out.closeArray(start, this.#head + count)
  }

  /** Reads the key of a record that deletes a row. @throws UnreadableBytesError */
  readKey(itsAction: number, count: number, from: ByteReader): Key {
    const { length } = this.keyNames
    if (itsAction === action.fold)
      throw new UnreadableBytesError(
        'a newer definition wrote it, probably after a migration that this one lacks',
      )
    if (itsAction !== action.deleteRow(length) || count !== length)
      throw new UnreadableBytesError(`action ${itsAction} does not fit a table with ${length} key fields`)
    const parts = this.keyNames.map((_, i) => this.fields.fields[i]?.codec.read(from) as KeyPart)
    return this.#isCompound ? Object.freeze(parts) : (parts[0] as KeyPart)
  }

  #writeKey(out: ByteWriter, key: unknown): void {
    const parts: readonly unknown[] = this.#isCompound ? (key as readonly unknown[]) : [key]
    for (const [i, name] of this.keyNames.entries()) {
      try {
        this.fields.fields[i]?.codec.write(out, parts[i], false)
      } catch (error) {
        throw inside(name, error)
      }
    }
  }
}

function contains(stored: unknown, value: unknown): boolean {
  if (stored === value) return true
  return (
    typeof stored === 'object' &&
    stored !== null &&
    Object.values(stored).some((each) => contains(each, value))
  )
}
