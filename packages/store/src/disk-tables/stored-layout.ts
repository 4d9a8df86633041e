import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { TableShape } from '../schema/codecs/shape.ts'
import { latestFields, versionsOf } from '../schema/evolution/outline-changes.ts'
import { fieldProblems, losesDefault } from '../schema/evolution/shape-changes.ts'
import type { State } from '../state-machine/image/state.ts'
import type { Machine } from '../state-machine/machine.ts'
import type { Stage } from '../state-machine/migrations/pending-rows.ts'
import type { TableHandler } from '../state-machine/parts/table-handler.ts'
import type { Section } from './table-stack.ts'

/** What a checkpoint records about the contents of a table, beside its entries. */
export interface SavedTable {
  readonly size: number
  /** The total size of the rows' records. It does not count the rows that release 0.5 wrote. */
  readonly bytes?: number
  readonly hasCarried: boolean
  /** Present while the table's migration is incomplete. */
  readonly pending?: Stage & { readonly oldSize: number }
}

/** What decides the entries of one table. */
interface TableLayout {
  /** Its record id. */
  readonly id: string
  readonly name: string
  readonly shape: TableShape
  /** For each index, the positions of its fields. */
  readonly indexes: readonly {
    readonly fields: readonly number[]
    readonly isUnique: boolean
    readonly isCovering?: true
  }[]
}

/** The definition that a checkpoint was written with. */
interface StoredLayout {
  readonly version: number
  readonly tables: readonly (TableLayout & { readonly first: number })[]
  /**
   * How many sections have ever been used. No section is reused, because the files may still have entries of
   * a removed table.
   */
  readonly sections: number
  /** Every part, by record id. The value lists the parts that an event's `changes` use, and is otherwise null. */
  readonly parts: Readonly<Record<string, readonly string[] | null>>
  /** The checkpoint has records of parts that the definition did not know. */
  readonly hasUnknownRecords: boolean
}

/** What the header of a checkpoint has about the tables. docs/formats/tables.md describes it. */
export interface TablesHeader {
  /** Release 0.5 resumes a checkpoint only if this equals the fingerprint of its own definition. */
  readonly fingerprint?: string | undefined
  /** Absent in the checkpoints of release 0.5. */
  readonly layout?: StoredLayout
  readonly tables: readonly SavedTable[]
}

/** Where the disk tables of a definition are in a stack. */
export interface Placement {
  /** The first section of each disk table. */
  readonly firsts: readonly number[]
  readonly sections: readonly Section[]
}

/** Release 0.6 would leave stale rows in a covering index. It knows only `plain`, and builds other files again. */
const versions = { plain: 2, covering: 3 } as const
/** A key has two bytes for its section. */
const maxSections = 65_535
/** What a row costs on the heap beside its record, when the definition does not know its table. */
const heapBytesPerRow = 360

/** Leaves the tables of a checkpoint where they are, and puts the others after them. */
export function placementOf({ diskTables }: Machine, stored?: StoredLayout): Placement {
  const sections = Array.from({ length: stored?.sections ?? 1 }, (_, map): Section => ({
    map,
    filteredFields: 0,
  }))
  const place = ({ indexes }: TableLayout, first: number): number => {
    const ofIndexes = indexes.map(({ fields, isUnique }) => ({
      map: first,
      filteredFields: isUnique ? fields.length : 0,
    }))
    // Each table reserves two more maps for a migration.
    const next = first + 1 + indexes.length
    const all = [{ map: first }, ...ofIndexes, { map: next }, { map: next + 1 }]
    sections.splice(first, all.length, ...all)
    return first
  }
  const known = new Map(stored?.tables.map((table) => [table.id, place(table, table.first)]))
  const firsts = diskTables.map(layoutOf).map((table) => known.get(table.id) ?? place(table, sections.length))
  return { firsts, sections }
}

/** The header of a checkpoint of `state`. */
export function headerOf(
  engine: Machine,
  placement: Placement,
  state: State,
  tables: readonly SavedTable[],
): TablesHeader {
  const hasCovering = engine.diskTables.some((table) => table.layout.covering.length > 0)
  const layout: StoredLayout = {
    version: hasCovering ? versions.covering : versions.plain,
    tables: engine.diskTables.map((handler, i) =>
      Object.assign(layoutOf(handler), { first: placement.firsts[i]! }),
    ),
    sections: placement.sections.length,
    parts: partsOf(engine),
    hasUnknownRecords: state.carried.size > 0,
  }
  const fingerprint = isDeepStrictEqual(placement, placementOf(engine)) ? fingerprintOf(engine) : undefined
  return { fingerprint, layout, tables }
}

/**
 * What a checkpoint has of each disk table of `engine`, which may be another definition than the one that wrote it.
 *
 * @returns undefined if the files must be built again
 */
export function savedTablesFor(
  engine: Machine,
  header: TablesHeader,
): readonly (SavedTable | undefined)[] | undefined {
  const { layout, tables } = header
  if (layout === undefined) return header.fingerprint === fingerprintOf(engine) ? tables : undefined
  if (!isKnown(layout) || placementOf(engine, layout).sections.length > maxSections) return undefined
  // If an event's `changes` use other parts now, the files could differ from a replay from the snapshot,
  // which applies the new `changes` to earlier events.
  const hasOtherChanges = Object.entries(partsOf(engine)).some(
    ([id, uses]) => id in layout.parts && !isDeepStrictEqual(uses, layout.parts[id]),
  )
  if (hasOtherChanges || leavingDisk(engine, header).length > 0) return undefined
  const saved: (SavedTable | undefined)[] = []
  for (const now of engine.diskTables.map(layoutOf)) {
    const at = layout.tables.findIndex(({ id }) => id === now.id)
    const was = layout.tables[at]
    const table = tables[at]
    if (was === undefined || table === undefined) {
      // The checkpoint may hold this table's rows among the parts on the heap. Starting it empty on disk
      // would lose them.
      if (now.id in layout.parts || layout.hasUnknownRecords) return undefined
      saved.push(undefined)
    } else if (hasSameEntries(was, now)) {
      const hasNewerFields = latestFields(was.shape).length > latestFields(now.shape).length
      saved.push({ ...table, hasCarried: table.hasCarried || hasNewerFields })
    } else return undefined
  }
  return saved
}

/** The tables of a checkpoint that have rows, and that `engine` would keep on the heap, with an estimate of what they take there. */
export function leavingDisk(
  { diskTables }: Machine,
  { layout, tables }: TablesHeader,
): readonly { readonly name: string; readonly heapBytes: number }[] {
  if (layout === undefined || !isKnown(layout)) return []
  return layout.tables.flatMap(({ id, name }, i) => {
    const { size, bytes = 0, pending } = tables[i]!
    const rows = size + (pending?.oldSize ?? 0)
    // A migrated table is never empty, even without rows: a snapshot has a record for each completed migration.
    const isEmpty = rows === 0 && layout.tables[i]!.shape.migrated === undefined
    if (isEmpty || diskTables.some(({ slot }) => slot.ids.join('.') === id)) return []
    return [{ name, heapBytes: rows * heapBytesPerRow + Math.max(0, bytes) }]
  })
}

function isKnown({ version }: StoredLayout): boolean {
  return version === versions.plain || version === versions.covering
}

/** Whether `now` reads the stored rows, and derives the same index entries from them. It may lack their last fields. */
function hasSameEntries(was: TableLayout, now: TableLayout): boolean {
  const before = versionsOf(was.shape)
  const after = versionsOf(now.shape)
  if (was.shape.key !== now.shape.key || before.length !== after.length) return false
  if (!isDeepStrictEqual(was.indexes, now.indexes)) return false
  if (after.some((fields, i) => fieldProblems(before[i]!.slice(0, fields.length), fields).length > 0))
    return false
  // A key or index field must keep its default. A new one would change the rows that omit the field, but not
  // their stored entries.
  const old = latestFields(was.shape)
  const fields = latestFields(now.shape)
  const ordered = [...Array(now.shape.key).keys(), ...now.indexes.flatMap((index) => index.fields)]
  return !ordered.some((i) => losesDefault(fields[i]![1], old[i]![1]))
}

function layoutOf({ slot, shape, layout, fields }: TableHandler): TableLayout {
  const indexes = layout.indexes.map((index, order) => ({
    fields: index.map((name) => fields.fields.findIndex((field) => field.name === name)),
    isUnique: layout.unique.some((other) => String(other) === String(index)),
    ...(layout.covering.includes(order) && { isCovering: true as const }),
  }))
  return { id: slot.ids.join('.'), name: slot.name, shape, indexes }
}

function partsOf({ outline }: Machine): StoredLayout['parts'] {
  return Object.fromEntries(
    Object.entries(outline).map(([id, part]) => [
      id,
      part.kind === 'event' && part.changes ? (part.uses ?? []) : null,
    ]),
  )
}

function fingerprintOf({ diskTables, outline }: Machine): string {
  const tables = diskTables.map(({ slot, shape, layout }) => [
    slot.ids,
    shape,
    layout.indexes,
    layout.unique,
    ...layout.covering,
  ])
  const events = Object.entries(outline).flatMap(([id, part]) =>
    part.kind === 'event' && part.changes ? [[id, part.uses]] : [],
  )
  return hash('sha256', JSON.stringify([1, tables, events]))
}
