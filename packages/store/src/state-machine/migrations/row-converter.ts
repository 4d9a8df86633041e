import { StoreError } from '../../errors.ts'
import type { Key } from '../../schema/definition/parts.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import { isSame } from '../image/same.ts'
import { describeDuplicate } from '../image/unique-values.ts'
import {
  changedKeys,
  type ConversionPlace,
  type ConvertedRows,
  type KeyedValues,
  type OldRow,
  type RowStorage,
  type StoredRows,
} from './row-storage.ts'

/** What converting needs of a table. */
export interface MigratingTable {
  readonly slot: { readonly name: string }
  /** Converts a row to the latest version. @throws STORE_MIGRATION_FAILED */
  upgrade(key: Key, old: OldRow): AnyRow | null
  failure(key: Key, problem: string): StoreError
}

/** All rows in the latest version, with their indexes. */
export interface Conversion extends ConvertedRows {
  readonly of: StoredRows
  /** The first reason why the migration cannot run. */
  readonly failure: StoreError | undefined
}

/** Converts the successive states of one table, in steps. Each state costs its difference from the one before. */
export class RowConverter {
  readonly #table: MigratingTable
  readonly #storage: RowStorage
  readonly #place: ConversionPlace
  #done: Conversion
  /** What the pass in progress has so far. */
  #latest: ConvertedRows
  #pass: Generator<void, void, undefined> | undefined
  /** Stands in for the applier's owner, and is replaced when a pass takes hold of the maps. */
  #owners: { readonly given: object; readonly own: object } | undefined

  constructor(table: MigratingTable, storage: RowStorage) {
    this.#table = table
    this.#storage = storage
    this.#place = storage.newConversion()
    this.#latest = this.#place.empty
    this.#done = { ...this.#latest, of: storage.empty(), failure: undefined }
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

  /** Converts up to `maxRows` rows on the way to `target`, while `hasRoom` allows. @returns undefined if more are left */
  advance(target: StoredRows, maxRows: number, hasRoom?: () => boolean): Conversion | undefined {
    const isPaused = !this.#place.keep(this.#latest) && maxRows < Infinity
    for (let left = maxRows; left > 0; left--) {
      if (this.#pass === undefined && this.#done.of === target) return this.#done
      if (isPaused) break
      if (this.#pass === undefined) {
        this.#owners = undefined
        this.#pass = this.#convert(target)
      }
      if (this.#pass.next().done === true) this.#pass = undefined
      else if (hasRoom?.() === false) break
    }
    return undefined
  }

  /** A row in the latest version. @throws STORE_MIGRATION_FAILED */
  latestRow({ old, migrated }: StoredRows, key: Key): AnyRow | undefined {
    const entry = old.get(key)
    if (entry === undefined) return migrated.get(key)
    if (entry.upgraded === undefined)
      entry.upgraded = this.#convertedBefore(key, entry) ?? this.#table.upgrade(key, entry)
    return entry.upgraded ?? undefined
  }

  /** `up` may be random, and the rewrite must write the value that was served and checked for uniqueness. */
  #convertedBefore(key: Key, { version, row }: OldRow): AnyRow | undefined {
    const earlier = this.#storage.copiesRows ? this.#done.of.old.get(key) : undefined
    return earlier?.version === version && isSame(earlier.row, row) ? this.#done.rows.get(key) : undefined
  }

  *#convert(target: StoredRows): Generator<void, void, undefined> {
    const table = this.#table
    const { of: before } = this.#done
    let { rows, failed, duplicates } = this.#done
    const owner = {}
    for (const changes of [changedKeys(before.old, target.old), target.migrated.since(before.migrated)]) {
      for (const { key } of changes) {
        let row: AnyRow | undefined
        try {
          row = this.latestRow(target, key)
          if (failed.size > 0) failed = failed.delete(key, owner)
        } catch (error) {
          failed = failed.set(key, (error as Error).message, owner)
        }
        if (row === undefined) rows = rows.delete(key, owner)
        else if (rows.get(key) !== row) {
          if (rows.conflictWith(key, row) !== undefined) duplicates = duplicates.set(key, true, owner)
          rows = rows.set(key, row, owner)
        }
        this.#latest = { rows, failed, duplicates }
        yield
      }
    }
    // A row that could not be read has not failed its migration.
    target.migrated.assertIntact?.()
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
    this.#latest = this.#done
  }
}

function firstFailure(part: string, failed: KeyedValues<string>): StoreError | undefined {
  for (const [key, message] of failed.entries())
    return new StoreError('STORE_MIGRATION_FAILED', message, { part, key, rows: failed.size })
  return undefined
}
