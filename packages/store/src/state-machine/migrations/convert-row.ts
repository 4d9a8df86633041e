import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { isPlainObject } from '../../schema/codecs/plain-value.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import { isReadable } from '../../schema/evolution/shape-changes.ts'
import { hasConversions } from '../../schema/zod/conversions.ts'
import { parse } from '../../schema/zod/parse.ts'
import { storedSchema } from '../../schema/zod/variants.ts'
import { convertOnce } from '../conversion/convert-once.ts'
import { Provenance } from '../conversion/provenance.ts'
import { type Read, reportReadsTo, trackRow, untracked } from '../conversion/tracked.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { RowRecords } from '../parts/row-records.ts'

const scratch = new ByteWriter()
const reader = new ByteReader()
reader.isImage = true

/**
 * Runs one function of a migration on a row, and parses the result with the fields of the version `to`.
 *
 * @returns null if the function deletes the row
 * @throws ValueError, and what the function throws
 */
export function convertRow(
  row: AnyRow,
  convert: (row: never) => unknown,
  from: RowRecords,
  to: RowRecords,
): AnyRow | null {
  const tracks = hasConversions(from.schema) && hasConversions(to.schema)
  const reads: Read[] = []
  const outer = reportReadsTo(reads)
  try {
    const given = convert((tracks ? trackRow(row, from.schema) : row) as never)
    reportReadsTo(undefined)
    if (given === null) return null
    if (!isPlainObject(given))
      throw new ValueError('the function must return a row, synchronously; `up` may return null to delete it')
    const isStored = to.fields.converts ? (name: string) => isPassedOn(name, row, given, from, to) : undefined
    const prepared = hasConversions(to.schema)
      ? convertOnce(given, to.schema, new Provenance([], reads), { isStored, isLenient: true })
      : given
    scratch.length = 0
    const count = to.fields.write(scratch, prepared, true, 0, isStored)
    return to.fields.read(reader.reset(scratch.bytes, 0, scratch.length), count)
  } finally {
    reportReadsTo(outer)
  }
}

/** A whole field that is passed on unchanged is validated and not parsed, even if its transform has changed. @throws ValueError */
function isPassedOn(name: string, row: AnyRow, given: AnyRow, from: RowRecords, to: RowRecords): boolean {
  const [before, after] = [from.fields.field(name), to.fields.field(name)]
  if (before?.codec.converts !== true || after?.codec.converts !== true || after.schema === undefined)
    return false
  if (given[name] === undefined || !Object.is(untracked(given[name]), row[name])) return false
  if (!isReadable(before.codec.shape, after.codec.shape)) return false
  parse(storedSchema(after.schema), given[name])
  return true
}
