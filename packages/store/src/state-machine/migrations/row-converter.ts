import { StoreError } from '../../errors.ts'
import type { Key } from '../../schema/definition/parts.ts'
import { differences } from '../image/differences.ts'
import { type OrderedMap, orderedMap } from '../image/ordered-map.ts'
import type { AnyRow, Layout } from '../image/row-indexes.ts'
import { RowMap } from '../image/row-map.ts'
import { describeDuplicate } from '../image/unique-values.ts'

/** A row that the leader has not rewritten yet. */
export interface OldRow {
  readonly version: number
  readonly row: AnyRow
  /** The row in the latest version, once it has been read. Null: the migration deletes it. */
  upgraded?: AnyRow | null
}

/** The rows of a table whose migration is not complete. If a key is in both maps, the old row is the newer one. */
export interface StoredRows {
  readonly old: OrderedMap<OldRow>
  /** The rows that the leader has written in the latest version. */
  readonly migrated: RowMap
}

/** What converting needs of a table. */
export interface MigratingTable {
  readonly slot: { readonly name: string }
  readonly layout: Layout
  /** Converts a row to the latest version. @throws STORE_MIGRATION_FAILED */
  upgrade(key: Key, old: OldRow): AnyRow | null
  failure(key: Key, problem: string): StoreError
}

/** All rows in the latest version, with their indexes. */
export interface Conversion {
  readonly of: StoredRows
  /** Without those that cannot be converted. */
  readonly rows: RowMap
  /** The messages for the rows that cannot be converted. */
  readonly failed: OrderedMap<string>
  /** Keys whose rows broke a unique index when they were converted. */
  readonly duplicates: OrderedMap<true>
  /** The first reason why the migration cannot run. */
  readonly failure: StoreError | undefined
}

/** Converts the successive states of one table, in steps. Each state costs its difference from the one before. */
export class RowConverter {
  readonly #table: MigratingTable
  #done: Conversion
  #pass: Generator<void, void, undefined> | undefined
  /** Stands in for the applier's owner, and is replaced when a pass takes hold of the maps. */
  #owners: { readonly given: object; readonly own: object } | undefined

  constructor(table: MigratingTable, empty: StoredRows) {
    const rows = new RowMap(table.layout)
    this.#table = table
    this.#done = {
      of: empty,
      rows,
      failed: orderedMap(),
      duplicates: orderedMap(),
      failure: undefined,
    }
  }

  /** Why the migration cannot run, according to the last complete pass. */
  get failure(): StoreError | undefined {
    return this.#done.failure
  }

  /** The owner under which the stored maps may be changed in place. */
  ownerFor(given: object): object {
    if (this.#owners?.given !== given) this.#owners = { given, own: {} }
    return this.#owners.own
  }

  /** Converts up to `maxRows` rows on the way to `target`. @returns undefined if more are left */
  advance(target: StoredRows, maxRows: number): Conversion | undefined {
    for (let left = maxRows; left > 0; left--) {
      if (this.#pass === undefined) {
        if (this.#done.of === target) return this.#done
        this.#owners = undefined
        this.#pass = this.#convert(target)
      }
      if (this.#pass.next().done === true) this.#pass = undefined
    }
    return undefined
  }

  *#convert(target: StoredRows): Generator<void, void, undefined> {
    const table = this.#table
    const { of: before } = this.#done
    let { rows, failed, duplicates } = this.#done
    const owner = {}
    for (const changes of [
      differences(before.old, target.old, Object.is),
      target.migrated.since(before.migrated),
    ]) {
      for (const { key } of changes) {
        let row: AnyRow | undefined
        try {
          row = latestRow(table, target, key)
          if (failed.size > 0) failed = failed.delete(key, owner)
        } catch (error) {
          failed = failed.set(key, (error as Error).message, owner)
        }
        if (row === undefined) rows = rows.delete(key, owner)
        else if (rows.get(key) !== row) {
          if (rows.conflictWith(key, row) !== undefined) duplicates = duplicates.set(key, true, owner)
          rows = rows.set(key, row, owner)
        }
        yield
      }
    }
    // Two rows that swap their values collide only until both are converted.
    let failure = firstFailure(table.slot.name, failed)
    const resolved: Key[] = []
    for (const [key] of duplicates.entries()) {
      const row = rows.get(key)
      const other = row && rows.duplicateOf(key, row)
      if (row === undefined || other === undefined) resolved.push(key)
      else {
        failure ??= table.failure(key, describeDuplicate(other, row))
        break
      }
    }
    for (const key of resolved) duplicates = duplicates.delete(key, owner)
    this.#done = { of: target, rows, failed, duplicates, failure }
  }
}

/** A row in the latest version. @throws STORE_MIGRATION_FAILED */
export function latestRow(
  table: MigratingTable,
  { old, migrated }: StoredRows,
  key: Key,
): AnyRow | undefined {
  const entry = old.get(key)
  if (entry === undefined) return migrated.get(key)
  if (entry.upgraded === undefined) entry.upgraded = table.upgrade(key, entry)
  return entry.upgraded ?? undefined
}

function firstFailure(part: string, failed: OrderedMap<string>): StoreError | undefined {
  for (const [key, message] of failed.entries())
    return new StoreError('STORE_MIGRATION_FAILED', message, { part, key, rows: failed.size })
  return undefined
}
