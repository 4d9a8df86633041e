import { errorMessage, isInstance } from '@quorate/base/internal'
import { StoreError, upgradePending } from '../../errors.ts'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import type { Migration } from '../../schema/definition/migration.ts'
import type { AnyTable, Key } from '../../schema/definition/parts.ts'
import type { Slot } from '../../schema/definition/plan.ts'
import type { RowChange, Rows } from '../../schema/definition/rows.ts'
import { optionsFault } from '../../schema/definition/writes.ts'
import { action } from '../../schema/record.ts'
import { within } from '../../schema/zod/walk.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import { isSame } from '../image/same.ts'
import type { TableRows } from '../image/table-rows.ts'
import type { Folding, Shown } from '../parts/part-handler.ts'
import { RowRecords } from '../parts/row-records.ts'
import { TableHandler } from '../parts/table-handler.ts'
import { convertRow, sharing } from './convert-row.ts'
import { PendingRows } from './pending-rows.ts'
import { heapStorage, type OldRow } from './row-storage.ts'

/** The action of the record from which commands write in the new version, while the other rows are still rewritten. */
const onlineAction = action.setValue

/**
 * A table with migrations. Its image is a {@link PendingRows} until the record that completes the last migration, and
 * ordinary {@link TableRows} from then on.
 */
export class MigratingTableHandler extends TableHandler {
  /** By version. */
  readonly versions: readonly RowRecords[]
  readonly #migrations: readonly Migration[]

  /** @throws ValueError */
  constructor(slot: Slot, table: AnyTable, migrations: readonly Migration[]) {
    super(slot, table)
    this.#migrations = migrations
    const earlier = migrations.map((migration, version) =>
      within(`migrations.${version}`, () => {
        if (migration?.kind !== 'migration' || typeof migration.up !== 'function')
          throw new ValueError('expected migration(fields, up)')
        if (migration.down !== undefined && typeof migration.down !== 'function')
          throw new ValueError('`down` must be a function')
        const fault = optionsFault(migration)
        if (fault !== undefined) throw new ValueError(fault)
        return new RowRecords(slot, migration, table.key, version)
      }),
    )
    this.versions = [...earlier, this.records]
    const [fields, ...migrated] = this.versions.map((records) => records.fields.shapes)
    this.shape = { ...this.shape, fields: fields ?? [], migrated }
    // Only this class writes to it, and never as `Rows`.
    this.empty = PendingRows.in(heapStorage(this.layout), this) as unknown as Rows<Key, AnyRow>
  }

  override fold(outerAction: number, outerCount: number, from: ByteReader, folding: Folding): void {
    const { records, itsAction, count } = this.#readHead(outerAction, outerCount, from)
    const { images, owner, isFollowing } = folding
    const { index } = this.slot
    const rows = images[index]
    const isLatest = records === this.records
    if (!(rows instanceof PendingRows)) {
      if (isLatest) return super.fold(itsAction, count, from, folding)
      throw new UnreadableBytesError(`it has version ${records.version}, after the table was migrated`)
    }
    if (folding.isExecuting && isFollowing && !this.acceptsWrites(rows)) throw this.#closed(rows)
    if (itsAction === action.tell) {
      const stage = { version: records.version, hasBegun: false, isProvisional: false }
      images[index] = isLatest ? rows.contents.migrated : rows.withStage(stage, owner)
      // Until here, nodes hashed the effects of events under different versions of the table.
      folding.resetEffectsHash()
    } else if (itsAction === onlineAction)
      images[index] = rows.withStage({ hasBegun: true, isOnline: isLatest }, owner)
    else if (itsAction === records.setAction) {
      const { version } = records
      const row = records.fields.read(from, count)
      const key = this.keyOf(row)
      // A snapshot in progress keeps the rows that the rewrite replaces.
      const replaced = isLatest && !this.isOnDisk ? rows.contents.old.get(key) : undefined
      const entry: OldRow = this.isOnDisk
        ? { version, row, record: from.latin1(folding.recordStart) }
        : { version, row: replaced === undefined ? row : sharing(replaced.row, row) }
      if (folding.isExecuting && this.hasConstraints) {
        entry.upgraded = this.upgrade(key, entry)
        const indexed = this.layout.unique.length > 0 ? rows.convertible : undefined
        if (entry.upgraded !== null) this.assertConstraints(indexed, key, entry.upgraded)
      }
      // Each node derives the effects of an event from its own conversion of the row, so the leader rewrites those too.
      images[index] =
        isLatest && !isFollowing
          ? rows.withMigrated(key, entry, owner)
          : rows.withOld(key, entry, owner, isFollowing)
    } else images[index] = rows.without(records.readKey(itsAction, count, from), owner, isFollowing)
  }

  /** Whether commands can write before the migration is complete: in the latest version, or through `down` in the stored one. */
  acceptsWrites({ contents: { isOnline, hasBegun, version } }: PendingRows): boolean {
    return (
      isOnline || (!hasBegun && this.#migrations.every(({ down }, i) => i < version || down !== undefined))
    )
  }

  /** Until the rewrite begins, a command's record is replaced by one of the stored version, which every member reads. */
  adapt(out: ByteWriter, start: number, rows: unknown): void {
    if (!(rows instanceof PendingRows) || rows.contents.isOnline) return
    const from = new ByteReader().reset(out.bytes, start, out.length)
    const count = from.array() - 2
    from.skip()
    const record = this.show(from.number(), count, from) as Shown
    out.length = start
    // Deleting the rows that fail lets the migration run.
    const isRepair = 'delete' in record && !rows.contents.hasBegun && rows.failure !== undefined
    if (!isRepair && !this.acceptsWrites(rows)) throw this.#closed(rows)
    const stored = 'set' in record ? { set: this.#downgrade(record.set as AnyRow, rows) } : record
    this.versions[rows.contents.version]?.write(out, stored, false)
  }

  /** Reads the rest of a record. @returns the row that it sets, in its stored version */
  storedRow(outerAction: number, outerCount: number, from: ByteReader): OldRow | undefined {
    const { records, itsAction, count } = this.#readHead(outerAction, outerCount, from)
    if (itsAction !== records.setAction) return undefined
    return { version: records.version, row: records.fields.read(from, count) }
  }

  /** Shows the rows of earlier versions as the migrations convert them. */
  override show(outerAction: number, outerCount: number, from: ByteReader): Shown | undefined {
    const { records, itsAction, count } = this.#readHead(outerAction, outerCount, from)
    if (itsAction === action.tell || itsAction === onlineAction) return undefined
    if (itsAction !== records.setAction) return { delete: records.readKey(itsAction, count, from) }
    const row = records.fields.read(from, count)
    const key = this.keyOf(row)
    const set = this.upgrade(key, { version: records.version, row })
    return set === null ? { delete: key } : { set }
  }

  /** @throws STORE_UPGRADE_PENDING: the rows are provisional, and an older member could not load them */
  override *snapshot(out: ByteWriter, image: unknown): Generator<void, void, undefined> {
    if (!(image instanceof PendingRows)) {
      yield this.writeCompletion(out)
      return yield* super.snapshot(out, image)
    }
    const { old, migrated, version, isOnline, isProvisional } = image.contents
    if (isProvisional) throw migrationPending(this.slot.name)
    if (version > 0) yield this.writeCompletion(out, version)
    if (isOnline) yield this.writeOnlineMarker(out)
    for (const [, entry] of old.entries())
      yield this.versions[entry.version]?.write(out, { set: entry.row }, false)
    yield* super.snapshot(out, migrated)
  }

  override changes(older: unknown, newer: unknown): Iterable<RowChange<Key, AnyRow>> {
    const rowsOf = (image: unknown): TableRows =>
      image instanceof PendingRows ? image.converted : (image as TableRows)
    if (older === newer) return []
    return { [Symbol.iterator]: () => rowsOf(newer).since(rowsOf(older))[Symbol.iterator]() }
  }

  /** Appends the record that says that every row has been rewritten in `version`. */
  writeCompletion(out: ByteWriter, version = this.records.version): void {
    const records = this.versions[version] as RowRecords
    records.end(out, records.begin(out, action.tell), 0)
  }

  /** Appends the record from which commands write in the latest version. Releases that would misread their deletions stop at it. */
  writeOnlineMarker(out: ByteWriter): void {
    this.records.end(out, this.records.begin(out, onlineAction), 0)
  }

  /** Runs the remaining migrations on a row. @returns null if one deletes it @throws STORE_MIGRATION_FAILED */
  upgrade(key: Key, old: OldRow): AnyRow | null {
    let row: AnyRow | null = old.row
    for (let { version } = old; row !== null && version < this.records.version; version++) {
      try {
        const [from, to] = this.versions.slice(version) as [RowRecords, RowRecords]
        row = convertRow(row, this.#migrations[version] as Migration, 'up', [from, to])
        if (row !== null && !isSame(this.keyOf(row), key))
          throw new ValueError(
            'a migration cannot change the key; copy the rows to a new table with a command',
          )
        const problem = row && to.types.check?.(row)
        if (problem) throw new ValueError(problem.slice(1))
      } catch (cause) {
        throw this.failure(key, describe(cause), version, cause)
      }
    }
    return row
  }

  /** @param version - the version that the failed migration starts from */
  failure(key: Key, problem: string, version = this.records.version - 1, cause?: unknown): StoreError {
    const part = this.slot.name
    const message = `${part}.migrations[${version}] failed on row ${JSON.stringify(key)}: ${problem}`
    return new StoreError('STORE_MIGRATION_FAILED', message, { part, key }, { cause })
  }

  #closed(rows: PendingRows): StoreError {
    return rows.failure ?? migrationPending(this.slot.name)
  }

  /** A row in the stored version. @throws STORE_UPGRADE_PENDING: that version cannot hold it */
  #downgrade(row: AnyRow, rows: PendingRows): AnyRow {
    const { version } = rows.contents
    const key = this.keyOf(row)
    try {
      let old: AnyRow | null = row
      for (let i = this.#migrations.length - 1; i >= version; i--) {
        const [to, from] = this.versions.slice(i) as [RowRecords, RowRecords]
        old = convertRow(old, this.#migrations[i] as Migration, 'down', [from, to])
        if (old === null || !isSame(this.keyOf(old), key))
          throw new ValueError('`down` must return a row with the same key')
      }
      const back = this.upgrade(key, { version, row: old })
      const lost = this.fields.fields.find(
        ({ name }) => !isSame(back?.[name], row[name]) && !this.#isBackfill(name, row, rows),
      )
      if (lost !== undefined) throw new ValueError(`\`down\` and then \`up\` would change its ${lost.name}`)
      return old
    } catch (cause) {
      const part = this.slot.name
      const problem = `row ${JSON.stringify(key)} of ${part} does not fit the previous version: ${describe(cause)}`
      const message = `${problem}; retry when all members are upgraded`
      throw upgradePending('older-definition', message, { part, key }, { cause })
    }
  }

  /** Whether a field has the random or time-dependent value that `up` gave it. That value is provisional in any case. */
  #isBackfill(name: string, row: AnyRow, rows: PendingRows): boolean {
    const key = this.keyOf(row)
    const entry = rows.contents.old.get(key)
    if (entry === undefined || !isSame(rows.get(key)?.[name], row[name])) return false
    return !isSame(this.upgrade(key, entry)?.[name], row[name])
  }

  #readHead(
    itsAction: number,
    count: number,
    from: ByteReader,
  ): { readonly records: RowRecords; readonly itsAction: number; readonly count: number } {
    if (itsAction !== action.fold) return { records: this.versions[0] as RowRecords, itsAction, count }
    const version = from.number()
    const records = this.versions[version]
    if (records === undefined)
      throw new UnreadableBytesError(`it was written after migration ${version}, which this definition lacks`)
    return { records, itsAction: from.number(), count: count - 2 }
  }
}

function describe(cause: unknown): string {
  const path = isInstance(cause, ValueError) && cause.path.length > 0 ? `${cause.path.join('.')}: ` : ''
  return path + errorMessage(cause)
}

/** The table cannot be written until its migration has run. */
export function migrationPending(part: string): StoreError {
  const message = `${part} has a migration that has not run yet; retry when all members are upgraded`
  return upgradePending('migration-pending', message, { part })
}
