import { isInstance } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { type ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import type { Migration } from '../../schema/definition/migration.ts'
import type { AnyTable, Key } from '../../schema/definition/parts.ts'
import type { Slot } from '../../schema/definition/plan.ts'
import type { RowChange, Rows } from '../../schema/definition/rows.ts'
import { action } from '../../schema/record.ts'
import { within } from '../../schema/zod/walk.ts'
import { type AnyRow, RowMap } from '../image/row-map.ts'
import { isSame } from '../image/same.ts'
import type { Folding, Shown } from '../parts/part-handler.ts'
import { RowRecords } from '../parts/row-records.ts'
import { TableHandler } from '../parts/table-handler.ts'
import { convertRow } from './convert-row.ts'
import { type OldRow, PendingRows } from './pending-rows.ts'

/**
 * A table with migrations. Its image is a {@link PendingRows} until the record that completes the last migration, and an
 * ordinary {@link RowMap} from then on.
 */
export class MigratingTableHandler extends TableHandler {
  /** By version. */
  readonly #versions: readonly RowRecords[]
  readonly #migrations: readonly Migration[]

  /** @throws ValueError */
  constructor(slot: Slot, table: AnyTable, migrations: readonly Migration[]) {
    super(slot, table)
    this.#migrations = migrations
    const earlier = migrations.map((migration, version) =>
      within(`migrations.${version}`, () => {
        if (migration?.kind !== 'migration' || typeof migration.up !== 'function')
          throw new ValueError('expected migration(fields, up)')
        return new RowRecords(slot, migration, table.key, version)
      }),
    )
    this.#versions = [...earlier, this.records]
    const [fields, ...migrated] = this.#versions.map((records) => records.fields.shapes)
    this.shape = { ...this.shape, fields: fields ?? [], migrated }
    // Only this class writes to it, and never as `Rows`.
    this.empty = PendingRows.empty(this.layout, (key, old) => this.upgrade(key, old)) as unknown as Rows<
      Key,
      AnyRow
    >
  }

  override fold(outerAction: number, outerCount: number, from: ByteReader, folding: Folding): void {
    const { records, itsAction, count } = this.#readHead(outerAction, outerCount, from)
    const { images, owner, isFollowing } = folding
    const { index, name } = this.slot
    const rows = images[index]
    const isLatest = records === this.records
    if (!(rows instanceof PendingRows)) {
      if (isLatest) return super.fold(itsAction, count, from, folding)
      throw new UnreadableBytesError(`it has version ${records.version}, after the table was migrated`)
    }
    if (folding.isExecuting) throw migrationPending(name)
    if (itsAction === action.tell) {
      images[index] = isLatest ? rows.contents.migrated : rows.withVersion(records.version)
      // Until here, nodes hashed the effects of events under different versions of the table.
      folding.resetEffectsHash()
    } else if (itsAction === records.setAction) {
      const row = records.fields.read(from, count)
      const key = this.keyOf(row)
      images[index] =
        isLatest && !isFollowing
          ? rows.withMigrated(key, row, owner)
          : rows.withOld(key, { version: records.version, row }, owner, isFollowing)
    } else
      images[index] = rows.withOld(records.readKey(itsAction, count, from), undefined, owner, isFollowing)
  }

  /** Shows the rows of earlier versions as the migrations convert them. */
  override show(outerAction: number, outerCount: number, from: ByteReader): Shown | undefined {
    const { records, itsAction, count } = this.#readHead(outerAction, outerCount, from)
    if (itsAction === action.tell) return undefined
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
    const { old, migrated, version, isProvisional } = image.contents
    if (isProvisional) throw migrationPending(this.slot.name)
    if (version > 0) yield this.writeCompletion(out, version)
    for (const entry of old.values())
      yield this.#versions[entry.version]?.write(out, { set: entry.row }, false)
    yield* super.snapshot(out, migrated)
  }

  override changes(older: unknown, newer: unknown): Iterable<RowChange<Key, AnyRow>> {
    const rowsOf = (image: unknown): RowMap =>
      image instanceof PendingRows ? image.converted : (image as RowMap)
    if (older === newer) return []
    return { [Symbol.iterator]: () => rowsOf(newer).since(rowsOf(older))[Symbol.iterator]() }
  }

  /** Appends the record that says that every row has been rewritten in `version`. */
  writeCompletion(out: ByteWriter, version = this.records.version): void {
    const records = this.#versions[version] as RowRecords
    records.end(out, records.begin(out, action.tell), 0)
  }

  /** Runs the remaining migrations on a row. @returns null if one deletes it @throws STORE_MIGRATION_FAILED */
  upgrade(key: Key, old: OldRow): AnyRow | null {
    let row: AnyRow | null = old.row
    for (let { version } = old; row !== null && version < this.records.version; version++) {
      try {
        const [from, to] = this.#versions.slice(version) as [RowRecords, RowRecords]
        row = convertRow(row, (this.#migrations[version] as Migration).up, from, to)
        if (row !== null && !isSame(this.keyOf(row), key))
          throw new ValueError(
            'a migration cannot change the key; copy the rows to a new table with a command',
          )
      } catch (cause) {
        const path = cause instanceof ValueError && cause.path.length > 0 ? `${cause.path.join('.')}: ` : ''
        const problem = isInstance(cause, Error) ? cause.message : String(cause)
        throw this.failure(key, path + problem, version, cause)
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

  #readHead(
    itsAction: number,
    count: number,
    from: ByteReader,
  ): { readonly records: RowRecords; readonly itsAction: number; readonly count: number } {
    if (itsAction !== action.fold) return { records: this.#versions[0] as RowRecords, itsAction, count }
    const version = from.number()
    const records = this.#versions[version]
    if (records === undefined)
      throw new UnreadableBytesError(`it was written after migration ${version}, which this definition lacks`)
    return { records, itsAction: from.number(), count: count - 2 }
  }
}

/** The table cannot be written until its migration has run. */
export function migrationPending(part: string): StoreError {
  const message = `${part} has a migration that has not run yet; retry when all members are upgraded`
  return new StoreError('STORE_UPGRADE_PENDING', message, { part })
}
