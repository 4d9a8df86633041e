import type { FieldNames, Key } from '../../schema/definition/parts.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import type { StoreError } from '../../errors.ts'
import { showRows } from '../image/inspect-rows.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { TableRows } from '../image/table-rows.ts'
import { type Conversion, type MigratingTable, RowConverter } from './row-converter.ts'
import type { OldRow, RowStorage, StoredRows } from './row-storage.ts'

/** How far the migration of a table is. */
export interface Stage {
  /** The last version whose migration is complete. */
  readonly version: number
  /** A later version has records, so rows can no longer be written in `version`. */
  readonly hasBegun: boolean
  /** Commands write in the latest version while the leader rewrites the other rows. */
  readonly isOnline: boolean
  /** An event changed the table under the new definition, so this node has rows that older members do not. */
  readonly isProvisional: boolean
}

/**
 * A table whose migration is not complete. It holds rows in their stored versions, and converts them only on demand, so
 * replaying old records runs no migration.
 */
export class PendingRows implements Ordered<Key, AnyRow> {
  static {
    showRows(this)
  }

  readonly contents: Stage & StoredRows
  readonly #table: MigratingTable
  readonly #storage: RowStorage
  /** Shared by the successive states of one table. The empty table belongs to the engine, and must not keep any rows alive. */
  readonly #converter: RowConverter | undefined
  #conversion: Conversion | undefined

  private constructor(
    contents: Stage & StoredRows,
    table: MigratingTable,
    storage: RowStorage,
    converter?: RowConverter,
  ) {
    this.contents = contents
    this.#table = table
    this.#storage = storage
    this.#converter = converter
  }

  /** @param contents - of a checkpoint @default it is empty */
  static in(storage: RowStorage, table: MigratingTable, contents?: Stage & StoredRows): PendingRows {
    if (contents !== undefined)
      return new PendingRows(contents, table, storage, new RowConverter(table, storage))
    const stage = { version: 0, hasBegun: false, isOnline: false, isProvisional: false }
    return new PendingRows({ ...storage.empty(), ...stage }, table, storage)
  }

  /** Sets a row of an earlier version, or a provisional one. */
  withOld(key: Key, row: OldRow, given: object, isProvisional: boolean): PendingRows {
    const { old, version } = this.contents
    return this.#with(given, (owner) => ({
      old: old.set(key, row, owner),
      ...(isProvisional ? { isProvisional } : row.version > version && { hasBegun: true }),
    }))
  }

  /** Sets a row that the leader wrote in the latest version. */
  withMigrated(key: Key, { row, record }: OldRow, given: object): PendingRows {
    const { old, migrated } = this.contents
    return this.#with(given, (owner) => ({
      old: old.delete(key, owner),
      migrated: migrated.set(key, row, owner, record),
      hasBegun: true,
    }))
  }

  without(key: Key, given: object, isProvisional: boolean): PendingRows {
    const { old, migrated } = this.contents
    return this.#with(given, (owner) => ({
      old: old.delete(key, owner),
      migrated: migrated.delete(key, owner),
      ...(isProvisional && { isProvisional }),
    }))
  }

  /** A marker has changed the stage of the migration. */
  withStage(stage: Partial<Stage>, given: object): PendingRows {
    return this.#with(given, () => stage)
  }

  get(key: Key): AnyRow | undefined {
    // Only the empty table lacks a converter.
    return this.#converter?.latestRow(this.contents, key)
  }

  /** Also true for a row that cannot be converted, so that a command can delete it. */
  has(key: Key): boolean {
    return this.contents.old.get(key) !== undefined || this.contents.migrated.get(key) !== undefined
  }

  /** Converts up to `maxRows` of the rows that are not converted yet. @returns undefined if more are left */
  convertSome(maxRows: number, hasRoom?: () => boolean): Conversion | undefined {
    if (this.#conversion !== undefined) return this.#conversion
    const converter = this.#converter ?? new RowConverter(this.#table, this.#storage)
    return (this.#conversion = converter.advance(this.contents, maxRows, hasRoom))
  }

  /** Why the migration cannot run, as far as the rows have been converted. */
  get failure(): StoreError | undefined {
    return this.#converter?.failure
  }

  /** The rows that can be converted, in the latest version and with their indexes. */
  get convertible(): TableRows {
    return (this.convertSome(Infinity) as Conversion).rows
  }

  /** All rows in the latest version. @throws STORE_MIGRATION_FAILED */
  get converted(): TableRows {
    const { rows, failed, failure } = this.convertSome(Infinity) as Conversion
    if (failed.size > 0) throw failure as StoreError
    return rows
  }

  get size(): number {
    return this.converted.size
  }
  where(fields: AnyRow): Iterable<AnyRow> {
    return this.converted.where(fields)
  }
  range(range: Range<Key>): Iterable<AnyRow> {
    return this.converted.range(range)
  }
  prefix(prefix: Key, text?: string): Iterable<AnyRow> {
    return this.converted.prefix(prefix, text)
  }
  first(): AnyRow | undefined {
    return this.converted.first()
  }
  last(): AnyRow | undefined {
    return this.converted.last()
  }
  by(index: FieldNames): Ordered<Key, AnyRow> {
    return this.converted.by(index)
  }
  [Symbol.iterator](): Iterator<AnyRow> {
    return this.converted[Symbol.iterator]()
  }

  #with(given: object, change: (owner: object) => Partial<Stage & StoredRows>): PendingRows {
    const converter = this.#converter ?? new RowConverter(this.#table, this.#storage)
    return new PendingRows(
      { ...this.contents, ...change(converter.ownerFor(given)) },
      this.#table,
      this.#storage,
      converter,
    )
  }
}
