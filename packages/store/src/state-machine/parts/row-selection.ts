import { StoreError } from '../../errors.ts'
import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import { listOf } from '../image/key-order.ts'
import type { TableHandler } from './table-handler.ts'

/** The rows of a table whose keys begin with `prefix`. */
export interface TablePrefix {
  readonly table: TableHandler
  readonly prefix: readonly KeyPart[]
}

/** A text for each prefix of `key`, from the empty one to the whole key. Two texts are equal only if their tables and prefixes are. */
export function prefixIds(table: TableHandler, key: Key): string[] {
  let id = `${table.slot.index};`
  const ids = [id]
  for (const part of listOf(key))
    ids.push((id += typeof part === 'string' ? `${part.length}:${part}` : `${part};`))
  return ids
}

/** A set of rows, given by tables and key prefixes. */
export class RowSelection {
  /** The prefixes as they were requested. */
  readonly given: readonly TablePrefix[]
  /** By id, those that no other one contains. Each selected row matches exactly one. */
  readonly disjoint: ReadonlyMap<string, TablePrefix>
  readonly tables: ReadonlySet<TableHandler>

  /** @throws STORE_QUERY_INVALID if a prefix is longer than the key of its table */
  constructor(given: readonly TablePrefix[]) {
    const disjoint = new Map<string, TablePrefix>()
    for (const each of given.toSorted((a, b) => a.prefix.length - b.prefix.length)) {
      const { table, prefix } = each
      const { keyNames } = table.records
      if (prefix.length > keyNames.length) {
        const message = `changes: a prefix of ${table.slot.name} has ${prefix.length} fields, and its key only ${keyNames.join(', ')}`
        throw new StoreError('STORE_QUERY_INVALID', message)
      }
      const ids = prefixIds(table, prefix)
      if (!ids.some((id) => disjoint.has(id))) disjoint.set(ids.at(-1)!, each)
    }
    this.given = given
    this.disjoint = disjoint
    this.tables = new Set(given.map(({ table }) => table))
  }

  has(table: TableHandler, key: Key): boolean {
    return prefixIds(table, key).some((id) => this.disjoint.has(id))
  }
}
