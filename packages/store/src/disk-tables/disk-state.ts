import type { TableRows } from '../state-machine/image/table-rows.ts'
import type { State } from '../state-machine/image/state.ts'
import type { Machine } from '../state-machine/machine.ts'
import { MigratingTableHandler } from '../state-machine/migrations/migrating-table-handler.ts'
import { PendingRows } from '../state-machine/migrations/pending-rows.ts'
import type { ConversionPlace, RowStorage, StoredRows } from '../state-machine/migrations/row-storage.ts'
import type { TableHandler } from '../state-machine/parts/table-handler.ts'
import { DiskRows, type RowFormat } from './disk-rows.ts'
import { DiskValues, jsonCodec, oldRowCodec } from './disk-values.ts'
import type { Health, LayeredMap } from './layered-map.ts'
import { RowCodec } from './row-codec.ts'
import { headerOf, type Placement, type SavedTable } from './stored-layout.ts'
import type { Checkpoint, TableStack } from './table-stack.ts'

/** Dependencies of a {@link DiskState}. */
export interface DiskStateOptions {
  readonly engine: Machine
  readonly placement: Placement
  readonly stack: TableStack
  readonly health: Health
  /** Its files have no names, and go with the last image that uses them. */
  readonly isScratch: boolean
  /** Makes such a stack, whose failures count as those of `stack`. */
  readonly newScratch: () => TableStack
  /** Closes the stacks, and deletes their files. */
  readonly discard: () => Promise<void>
}

/** A table, and the first sections of its maps. */
interface PlacedTable extends RowFormat {
  readonly handler: TableHandler
  readonly rows: number
  /** A migration has a map here, and its converter two. */
  readonly values: number
}

const byHealth = new WeakMap<Health, DiskState>()

/** Keeps the disk tables of a line of states in one {@link TableStack}. */
export class DiskState {
  readonly stack: TableStack
  readonly health: Health
  readonly isScratch: boolean
  readonly discard: () => Promise<void>
  readonly #options: DiskStateOptions
  readonly #tables: readonly PlacedTable[]

  constructor(options: DiskStateOptions) {
    const { engine } = options
    ;({ stack: this.stack, health: this.health, isScratch: this.isScratch, discard: this.discard } = options)
    this.#options = options
    this.#tables = engine.diskTables.map((handler, i) => {
      const { layout } = handler
      const codec = new RowCodec(
        handler instanceof MigratingTableHandler ? handler.versions : [handler.records],
      )
      const rows = options.placement.firsts[i]!
      return { handler, layout, codec, rows, values: rows + 1 + layout.indexes.length }
    })
    byHealth.set(options.health, this)
  }

  /** The state before the first record. It is made on each call, because an image that is kept holds files. */
  get empty(): State {
    return this.#with(this.#options.engine.empty, (table) => this.#emptyOf(table))
  }

  /** Undefined if `state` has all its tables on the heap. */
  static of({ diskTables: [table] }: Pick<Machine, 'diskTables'>, { images }: State): DiskState | undefined {
    const rows = table && rowsIn(images[table.slot.index])
    return rows instanceof DiskRows ? byHealth.get(DiskRows.mapOf(rows).lineage.health) : undefined
  }

  /** The maps among the images of a state. */
  mapsIn(images: readonly unknown[]): readonly LayeredMap[] {
    return this.#tables.flatMap(({ handler }) => {
      const image = images[handler.slot.index]
      const rows = DiskRows.mapOf(rowsIn(image) as DiskRows)
      return image instanceof PendingRows ? [rows, (image.contents.old as DiskValues<unknown>).map] : [rows]
    })
  }

  /** Begins to write the latest images if they have changed enough, without a checkpoint. @throws STORE_TABLE_DAMAGED */
  offer(images: readonly unknown[]): void {
    const maps = this.mapsIn(images)
    if (this.stack.measure(maps)) void this.stack.commit(maps)
  }

  /** Like {@link offer}, and waits until the caller may write more. @throws STORE_DISK_FULL, STORE_TABLE_DAMAGED */
  async spill(images: readonly unknown[]): Promise<void> {
    this.offer(images)
    const pause = this.stack.ready()
    if (pause !== undefined) await pause
    if (this.stack.writeFailure !== undefined) throw this.stack.writeFailure
    if (pause !== undefined) this.offer(images)
  }

  /** Whether a subscriber may {@link spill} these images. Several may share scratch files, and one that has fallen behind may not. */
  maySpill(images: readonly unknown[]): boolean {
    return this.isScratch && this.mapsIn(images).every(({ isOnNewestBase }) => isOnNewestBase)
  }

  /** Tries to write the latest images if they have over `maxBytes` on the heap. They stay readable if that fails. @throws STORE_TABLE_DAMAGED */
  async save(images: readonly unknown[], maxBytes: number): Promise<void> {
    const { stack } = this
    const maps = this.mapsIn(images)
    if (maps.every(({ unsavedBytes }) => unsavedBytes <= maxBytes)) return
    if (stack.writing !== undefined) await stack.attempted
    if (stack.writing === undefined) await Promise.race([stack.attempted, stack.commit(maps)])
  }

  /**
   * The checkpoint of `state`: `header` with what {@link attach} needs, and the pieces `head` and then a snapshot of the parts on
   * the heap. Undefined for a state that a snapshot cannot hold.
   */
  checkpointOf(state: State, header: object, head: readonly Uint8Array[] = []): Checkpoint | undefined {
    const { engine, placement } = this.#options
    if (engine.migrations.isProvisional(state)) return undefined
    const tables = this.#tables.map(({ handler }): SavedTable => {
      const image = state.images[handler.slot.index]
      const rows = rowsIn(image) as DiskRows
      const saved = { size: rows.size, bytes: DiskRows.bytesOf(rows), hasCarried: handler.fields.hasCarried }
      if (!(image instanceof PendingRows)) return saved
      const { old, migrated: _, ...stage } = image.contents
      return { ...saved, pending: { ...stage, oldSize: old.size } }
    })
    const rest = engine.heapPart(state)
    return {
      header: { ...header, ...headerOf(engine, placement, state, tables) },
      *pieces() {
        yield* head
        yield* engine.snapshot(rest)
      },
    }
  }

  /** Adds the tables of the last commit to the state that was loaded from its pieces. @param saved - undefined for a new table */
  attach(state: State, saved: readonly (SavedTable | undefined)[]): State {
    return this.#with(state, (table, i) => {
      if (saved[i] === undefined) return this.#emptyOf(table)
      const { size, bytes, hasCarried, pending } = saved[i]
      const { handler } = table
      // Otherwise a write would drop the fields of a newer definition, until such a row happened to be read.
      handler.fields.hasCarried ||= hasCarried
      const migrated = new DiskRows(table, this.stack.stored(table.rows), size, bytes)
      if (pending === undefined) return migrated
      const { oldSize, ...stage } = pending
      const old = new DiskValues(oldRowCodec(table), this.stack.stored(table.values), oldSize)
      return PendingRows.in(this.#storageOf(table), handler as MigratingTableHandler, {
        ...stage,
        old,
        migrated,
      })
    })
  }

  #emptyOf(table: PlacedTable): unknown {
    return table.handler instanceof MigratingTableHandler
      ? PendingRows.in(this.#storageOf(table), table.handler)
      : new DiskRows(table, this.stack.empty(table.rows), 0)
  }

  #with(state: State, imageOf: (table: PlacedTable, i: number) => unknown): State {
    const images = state.images.slice()
    for (const [i, table] of this.#tables.entries()) images[table.handler.slot.index] = imageOf(table, i)
    return state.withImages(images)
  }

  #storageOf(table: PlacedTable): RowStorage {
    const empty = (): StoredRows => ({
      old: new DiskValues(oldRowCodec(table), this.stack.empty(table.values), 0),
      migrated: new DiskRows(table, this.stack.empty(table.rows), 0),
    })
    return { empty, copiesRows: true, newConversion: () => this.#newConversion(table) }
  }

  #newConversion(table: PlacedTable): ConversionPlace {
    const stack = this.#options.newScratch()
    return {
      empty: {
        rows: new DiskRows(table, stack.empty(table.rows), 0),
        failed: new DiskValues(jsonCodec(), stack.empty(table.values), 0),
        duplicates: new DiskValues(jsonCodec(), stack.empty(table.values + 1), 0),
      },
      keep({ rows, failed, duplicates }) {
        const maps = [
          DiskRows.mapOf(rows as DiskRows),
          ...[failed, duplicates].map((values) => (values as DiskValues<unknown>).map),
        ]
        if (stack.measure(maps)) void stack.commit(maps)
        return stack.ready() === undefined
      },
    }
  }
}

function rowsIn(image: unknown): TableRows {
  return image instanceof PendingRows ? image.contents.migrated : (image as TableRows)
}
