/**
 * Reads the rows of a table as they are stored. During a migration each row keeps its version, and the client converts it. So a node
 * converts nothing for a client, and a client without the migration works until the rewrite begins.
 */
import type { ByteWriter } from '../../../schema/bytes/byte-writer.ts'
import type { Key } from '../../../schema/definition/parts.ts'
import type { Rows } from '../../../schema/definition/rows.ts'
import { begins } from '../../../state-machine/image/key-order.ts'
import type { AnyRow } from '../../../state-machine/image/row-indexes.ts'
import type { State } from '../../../state-machine/image/state.ts'
import { TableRows } from '../../../state-machine/image/table-rows.ts'
import type { MigratingTableHandler } from '../../../state-machine/migrations/migrating-table-handler.ts'
import { PendingRows } from '../../../state-machine/migrations/pending-rows.ts'
import {
  changedKeys,
  entriesWithPrefix,
  type KeyedValues,
  type OldRow,
} from '../../../state-machine/migrations/row-storage.ts'
import { prefixIds, type RowSelection, type TablePrefix, valueIds } from '../row-selection.ts'
import type { TableHandler } from '../../../state-machine/parts/table-handler.ts'

/** A row that differs between two states. */
export interface ChangedKey {
  readonly table: TableHandler
  readonly key: Key
  /** Whether the older state has the row. */
  readonly existed: boolean
  /** The `valueIds` of the row in the older and in the newer state. */
  readonly oldIds?: readonly string[]
  readonly newIds?: readonly string[]
}

interface Stored {
  /** Undefined unless a migration is pending. Its rows hide those in `latest`. */
  readonly old: KeyedValues<OldRow> | undefined
  readonly latest: Rows<Key, AnyRow>
}

/** The rows that differ, at a cost in proportion to their number. During a migration, a key may come twice. */
export function* keysBetween(table: TableHandler, older: State, newer: State): Generator<ChangedKey> {
  if (older.images[table.slot.index] === newer.images[table.slot.index]) return
  const was = storedIn(older, table)
  const is = storedIn(newer, table)
  for (const { key, before, after } of is.latest.since(was.latest)) {
    const existed = before !== undefined || was.old?.get(key) !== undefined
    yield { table, key, existed, oldIds: valueIds(table, before), newIds: valueIds(table, after) }
  }
  if (was.old === undefined) return
  if (is.old === undefined) for (const [key] of was.old.entries()) yield { table, key, existed: true }
  else
    for (const { key } of changedKeys(was.old, is.old))
      yield { table, key, existed: (was.old.get(key) ?? was.latest.get(key)) !== undefined }
}

/** Appends the record that sets or deletes a row. A row that has left the selection counts as deleted. It appends nothing for one that has come and gone. */
export function writeChanged(
  out: ByteWriter,
  state: State,
  selection: RowSelection,
  changed: ChangedKey,
): void {
  const { table, key, existed, oldIds = [] } = changed
  const { old, latest } = storedIn(state, table)
  const earlier = old?.get(key)
  if (earlier !== undefined) return writeOld(out, table, earlier)
  const row = latest.get(key)
  if (row !== undefined && selection.has(table, key, row)) table.records.write(out, { set: row }, false)
  // No migration changes a key, and every definition reads the first version.
  else if (existed && selection.hasAny([...oldIds, ...prefixIds(table, key)]))
    recordsOf(table, 0).write(out, { delete: key }, false)
}

/** Appends a record for each row with a prefix, and yields after each. */
export function* writePrefix(out: ByteWriter, state: State, selected: TablePrefix): Generator<void> {
  const { table, prefix } = selected
  const { old, latest } = storedIn(state, table)
  if (old !== undefined) for (const [, row] of entriesWithPrefix(old, prefix)) yield writeOld(out, table, row)
  for (const row of candidates(latest, selected)) {
    const key = table.keyOf(row)
    if (begins(key, prefix) && old?.get(key) === undefined) table.records.write(out, { set: row }, false)
    yield
  }
}

function candidates(rows: Rows<Key, AnyRow>, { table, prefix, where }: TablePrefix): Iterable<AnyRow> {
  const { keyNames } = table.records
  if (where !== undefined) return rows.where({ [where[0]]: where[1] })
  if (prefix.length === 0) return rows
  if (prefix.length < keyNames.length)
    return rows instanceof TableRows
      ? rows.prefix(prefix)
      : rows.where(Object.fromEntries(prefix.map((part, index) => [keyNames[index], part])))
  const row = rows.get(typeof table.key === 'string' ? prefix[0]! : prefix)
  return row === undefined ? [] : [row]
}

/** Whether the table may have rows of an earlier version, whose values in the latest one a node cannot tell. */
export function isMigrating(state: State, table: TableHandler): boolean {
  return state.images[table.slot.index] instanceof PendingRows
}

function storedIn({ images }: State, { slot }: TableHandler): Stored {
  const image = images[slot.index]
  return image instanceof PendingRows
    ? { old: image.contents.old, latest: image.contents.migrated }
    : { old: undefined, latest: image as Rows<Key, AnyRow> }
}

function writeOld(out: ByteWriter, table: TableHandler, { version, row }: OldRow): void {
  recordsOf(table, version).write(out, { set: row }, false)
}

function recordsOf(table: TableHandler, version: number): TableHandler['records'] {
  return (table as Partial<MigratingTableHandler>).versions?.[version] ?? table.records
}
