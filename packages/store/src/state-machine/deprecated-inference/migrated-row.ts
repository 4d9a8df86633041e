import { isPlainObject } from '@quorate/base/internal'
import type { IsStored } from '../../schema/codecs/fields.ts'
import { isReadable } from '../../schema/evolution/shape-changes.ts'
import { hasConversions } from '../../schema/zod/conversions.ts'
import { parse } from '../../schema/zod/parse.ts'
import { storedSchema } from '../../schema/zod/variants.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { RowRecords } from '../parts/row-records.ts'
import { convertOnce } from './convert-once.ts'
import { Provenance } from './provenance.ts'
import { type Read, reportReadsTo, untracked } from './tracked.ts'

/** What a function of a migration has returned, ready to be written. */
export interface MigratedRow {
  readonly given: unknown
  readonly isStored?: IsStored | undefined
}

/** Runs a function of a migration without `writes: 'output'`. @throws ValueError, and what the function throws */
export function inferMigratedRow(
  row: AnyRow,
  convert: (row: never) => unknown,
  from: RowRecords,
  to: RowRecords,
): MigratedRow {
  const reads: Read[] = []
  const provenance = hasConversions(to.schema) ? new Provenance([], reads) : undefined
  const outer = reportReadsTo(reads)
  try {
    const given = convert((provenance?.tracker.track(row, [from.schema]).value ?? row) as never)
    reportReadsTo(undefined)
    if (!isPlainObject(given)) return { given }
    const isStored = to.fields.converts ? (name: string) => isPassedOn(name, row, given, from, to) : undefined
    if (provenance === undefined) return { given, isStored }
    return { given: convertOnce(given, to.schema, provenance, { isStored, isLenient: true }), isStored }
  } finally {
    reportReadsTo(outer)
  }
}

/** A whole field that is passed on unchanged is validated and not parsed, even if its transform has changed. @throws ValueError */
function isPassedOn(name: string, row: AnyRow, given: AnyRow, from: RowRecords, to: RowRecords): boolean {
  const before = from.fields.field(name)
  const after = to.fields.field(name)
  if (before?.codec.converts !== true || after?.codec.converts !== true || after.schema === undefined)
    return false
  if (given[name] === undefined || !Object.is(untracked(given[name]), row[name])) return false
  if (!isReadable(before.codec.shape, after.codec.shape)) return false
  parse(storedSchema(after.schema), given[name])
  return true
}
