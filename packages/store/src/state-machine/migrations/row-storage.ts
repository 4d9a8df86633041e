import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import { differences } from '../image/differences.ts'
import { spanOfPrefix } from '../image/key-order.ts'
import { OrderedMap, orderedMap } from '../image/ordered-map.ts'
import type { AnyRow, Layout } from '../image/row-indexes.ts'
import { RowMap } from '../image/row-map.ts'
import type { TableRows } from '../image/table-rows.ts'

/** A row that the leader has not rewritten yet. */
export interface OldRow {
  readonly version: number
  readonly row: AnyRow
  /** See `TableRows.set`. */
  readonly record?: string
  /** The row in the latest version, once it has been read. Null: the migration deletes it. */
  upgraded?: AnyRow | null
}

/** Values by the key of a row: an `OrderedMap`, or its equivalent on disk. */
export interface KeyedValues<V> {
  readonly size: number
  get(key: Key): V | undefined
  set(key: Key, value: V, owner: object): KeyedValues<V>
  delete(key: Key, owner: object): KeyedValues<V>
  entries(): Iterable<readonly [Key, V]>
  /** The entries whose keys begin with these fields. An `OrderedMap` takes a span instead. */
  withPrefix?(prefix: readonly KeyPart[]): Iterable<readonly [Key, V]>
  /** The keys whose values differ. An `OrderedMap` has `differences` instead. */
  since?(older: KeyedValues<V>): Iterable<{ readonly key: Key }>
}

/** The rows of a table whose migration is not complete. If a key is in both maps, the old row is the newer one. */
export interface StoredRows {
  readonly old: KeyedValues<OldRow>
  /** The rows that the leader has written in the latest version. */
  readonly migrated: TableRows
}

/** What converting derives from the stored rows. */
export interface ConvertedRows {
  /** Without those that cannot be converted. */
  readonly rows: TableRows
  /** The messages for the rows that cannot be converted. */
  readonly failed: KeyedValues<string>
  /** Keys whose rows broke a unique index when they were converted. */
  readonly duplicates: KeyedValues<true>
}

/** Where a table keeps its rows during a migration. */
export interface RowStorage {
  empty(): StoredRows
  /** Whether each read makes a new object, which lacks `upgraded`. */
  readonly copiesRows: boolean
  /** The place of one converter. */
  newConversion(): ConversionPlace
}

export interface ConversionPlace {
  readonly empty: ConvertedRows
  /** Takes note of the latest result. @returns false if the converter should pause */
  keep(converted: ConvertedRows): boolean
}

/** Keeps everything on the heap. */
export function heapStorage(layout: Layout): RowStorage {
  const rows = new RowMap(layout)
  return {
    empty: () => ({ old: orderedMap(), migrated: rows }),
    copiesRows: false,
    newConversion: () => ({
      empty: { rows, failed: orderedMap(), duplicates: orderedMap() },
      keep: () => true,
    }),
  }
}

/** The entries whose keys begin with the fields in `prefix`. */
export function entriesWithPrefix<V>(
  values: KeyedValues<V>,
  prefix: readonly KeyPart[],
): Iterable<readonly [Key, V]> {
  return values instanceof OrderedMap ? values.entries(spanOfPrefix(prefix)) : values.withPrefix!(prefix)
}

/** The keys of the values that were set or deleted between two versions of a map. */
export function changedKeys<V>(
  older: KeyedValues<V>,
  newer: KeyedValues<V>,
): Iterable<{ readonly key: Key }> {
  return newer instanceof OrderedMap
    ? differences(older as OrderedMap<V>, newer, Object.is)
    : newer.since!(older)
}
