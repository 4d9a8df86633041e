import { isPlainObject } from '@quorate/base/internal'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import type { Migration } from '../../schema/definition/migration.ts'
import { writesOutput } from '../../schema/definition/writes.ts'
import { inferMigratedRow, type MigratedRow } from '../deprecated-inference/migrated-row.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { RowRecords } from '../parts/row-records.ts'

const sharedLength = 64
const scratch = new ByteWriter()
scratch.isStored = () => true
const reader = new ByteReader()
reader.isImage = true

/**
 * Runs one function of a migration on a row, and checks the result with the fields of the version `to`.
 *
 * @returns null if the function deletes the row
 * @throws ValueError, and what the function throws
 */
export function convertRow(
  row: AnyRow,
  migration: Migration,
  direction: 'up' | 'down',
  [from, to]: readonly [RowRecords, RowRecords],
): AnyRow | null {
  const convert = migration[direction] as Migration['up']
  const isOutput = writesOutput(migration)
  const { given, isStored }: MigratedRow = isOutput
    ? { given: to.fields.withMarksOnFields(convert(row as never)) }
    : inferMigratedRow(row, convert, from, to)
  if (given === null) return null
  if (!isPlainObject(given))
    throw new ValueError('the function must return a row, synchronously; `up` may return null to delete it')
  scratch.length = 0
  const count = to.fields.write(scratch, given, isOutput ? 'output' : true, 0, isStored)
  return sharing(row, to.fields.read(reader.reset(scratch.bytes, 0, scratch.length), count))
}

/** `converted` with the long strings of `row` in place of their copies, because a node holds both versions for a time. */
export function sharing(row: AnyRow, converted: AnyRow): AnyRow {
  const long = Object.values(row).filter((value) => typeof value === 'string' && value.length >= sharedLength)
  if (long.length === 0) return converted
  const shared: Record<string, unknown> = { ...converted }
  for (const [name, value] of Object.entries(converted))
    shared[name] = long.find((old) => old === value) ?? value
  return Object.freeze(shared)
}
