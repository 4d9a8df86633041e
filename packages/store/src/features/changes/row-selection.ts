import { StoreError } from '../../errors.ts'
import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import { listOf } from '../../state-machine/image/key-order.ts'
import type { AnyRow } from '../../state-machine/image/row-indexes.ts'
import { MigratingTableHandler } from '../../state-machine/migrations/migrating-table-handler.ts'
import type { TableHandler } from '../../state-machine/parts/table-handler.ts'

/** The rows of a table whose keys begin with `prefix`. */
export interface TablePrefix {
  readonly table: TableHandler
  readonly prefix: readonly KeyPart[]
  /** Only the rows with this value in an indexed field. `prefix` is then empty. */
  readonly where?: FieldValue | undefined
}

export type FieldValue = readonly [field: string, value: string]

const noIds: readonly string[] = []

/** A text for each value by which `row` can be selected. None equals the text of a prefix. */
export function valueIds(table: TableHandler, row: AnyRow | undefined): readonly string[] {
  if (row === undefined || table.layout.indexes.length === 0) return noIds
  return selectableFields(table).flatMap((field) => {
    const value = row[field]
    return typeof value === 'string' ? [valueId(table, [field, value])] : []
  })
}

function valueId(table: TableHandler, [field, value]: FieldValue): string {
  return `${table.slot.index}=${field.length}:${field}${value}`
}

/** A migration can change the values of a field, so a `where` holds only between definitions with as many. */
export function migrationsOf(table: TableHandler): number {
  return table instanceof MigratingTableHandler ? table.versions.length - 1 : 0
}

function selectableFields(table: TableHandler): readonly string[] {
  return table.layout.indexes.flatMap((fields) => (fields.length === 1 ? fields : []))
}

/** A text for each prefix of `key`, from the empty one to the whole key. Two texts are equal only if their tables and prefixes are. */
export function prefixIds(table: TableHandler, key: Key): string[] {
  let id = `${table.slot.index};`
  const ids = [id]
  for (const part of listOf(key))
    ids.push((id += typeof part === 'string' ? `${part.length}:${part}` : `${part};`))
  return ids
}

/** A prefix of another type would match nothing, in silence. @throws STORE_QUERY_INVALID */
function assertKeyTypes({ table, prefix }: TablePrefix): void {
  for (const [index, part] of prefix.entries()) {
    const [field, type] = table.fields.shapes.find(([name]) => name === table.records.keyNames[index])!
    if ((type !== 'string' && type !== 'number') || typeof part === type) continue
    const message = `changes: the key field ${field} of ${table.slot.name} is a ${type}, and the prefix has a ${typeof part}`
    throw new StoreError('STORE_QUERY_INVALID', message)
  }
}

/** A set of rows, given by tables and key prefixes. */
export class RowSelection {
  /** The prefixes as they were requested. */
  readonly given: readonly TablePrefix[]
  /** By id, those that no other one contains. Each selected row matches exactly one. */
  readonly disjoint: ReadonlyMap<string, TablePrefix>
  readonly tables: ReadonlySet<TableHandler>
  /** By table, the field of its `where`s; undefined if it has prefixes. */
  readonly #fields = new Map<TableHandler, string | undefined>()

  /** @throws STORE_QUERY_INVALID if a prefix is longer than the key of its table, or a `where` cannot be served */
  constructor(given: readonly TablePrefix[]) {
    const disjoint = new Map<string, TablePrefix>()
    for (const each of given.toSorted((a, b) => a.prefix.length - b.prefix.length)) {
      const { table, prefix, where } = each
      this.#addField(each)
      const { keyNames } = table.records
      if (prefix.length > keyNames.length) {
        const message = `changes: a prefix of ${table.slot.name} has ${prefix.length} fields, and its key only ${keyNames.join(', ')}`
        throw new StoreError('STORE_QUERY_INVALID', message)
      }
      assertKeyTypes(each)
      const ids = where ? [valueId(table, where)] : prefixIds(table, prefix)
      if (!ids.some((id) => disjoint.has(id))) disjoint.set(ids.at(-1)!, each)
    }
    this.given = given
    this.disjoint = disjoint
    this.tables = new Set(given.map(({ table }) => table))
  }

  /** Whether a row is selected; without `row`, whether one with this key can be. */
  has(table: TableHandler, key: Key, row: AnyRow | undefined): boolean {
    if (!this.isByValue(table)) return this.hasAny(prefixIds(table, key))
    return row === undefined || this.hasAny(valueIds(table, row))
  }

  /** Whether the rows of `table` are selected with `where`. */
  isByValue(table: TableHandler): boolean {
    return this.#fields.get(table) !== undefined
  }

  hasAny(ids: readonly string[]): boolean {
    return ids.some((id) => this.disjoint.has(id))
  }

  #addField({ table, prefix, where }: TablePrefix): void {
    const field = where?.[0]
    const { name } = table.slot
    if (field !== undefined && (prefix.length > 0 || !selectableFields(table).includes(field))) {
      const message = `changes: a where of ${name} needs a field with an index of its own, and no prefix`
      throw new StoreError('STORE_QUERY_INVALID', message)
    }
    // Otherwise two selections could overlap, and a reset would have a row twice.
    if (this.#fields.has(table) && this.#fields.get(table) !== field) {
      const message = `changes: select the rows of ${name} either by prefixes, or by values of one field`
      throw new StoreError('STORE_QUERY_INVALID', message)
    }
    this.#fields.set(table, field)
  }
}
