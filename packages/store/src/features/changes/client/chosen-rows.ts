import { inspect } from 'node:util'
import { StoreError } from '../../../errors.ts'
import { maxSelections, type Selected } from '../change-messages.ts'
import { ByteReader, UnreadableBytesError } from '../../../schema/bytes/byte-reader.ts'
import type { Key, KeyPart } from '../../../schema/definition/parts.ts'
import { TypeTable } from '../../../schema/record.ts'
import type { AnyRow } from '../../../state-machine/image/row-indexes.ts'
import { type FieldValue, migrationsOf, RowSelection, type TablePrefix } from '../row-selection.ts'
import { assertReadable } from '../../../state-machine/parts/part-handler.ts'
import type { TableHandler } from '../../../state-machine/parts/table-handler.ts'
import type { ChangedRow } from './client-change.ts'

/** The rows of one change so far. A table without any is absent. */
export type RowsByTable = Map<TableHandler, ChangedRow[]>

/** The rows that a client has chosen: how it requests them, and how its definition decodes them. */
export class ChosenRows {
  readonly selections: readonly Selected[]
  readonly #selection: RowSelection
  readonly #types = new TypeTable<TableHandler>()

  /** @param chosen - the option `tables` @throws STORE_QUERY_INVALID, STORE_TABLE_UNKNOWN */
  constructor(tables: readonly TableHandler[], chosen: unknown) {
    if (!Array.isArray(chosen) || chosen.length === 0 || chosen.length > maxSelections)
      throw new StoreError(
        'STORE_QUERY_INVALID',
        `changes: tables must be an array of 1 to ${maxSelections} selections`,
      )
    const given = Array.from(chosen, (each) => prefixOf(tables, each))
    this.#selection = new RowSelection(given)
    this.selections = given.map(({ table, prefix, where }) => {
      const id = table.slot.ids.join('.')
      if (where === undefined) return [id, prefix]
      return migrationsOf(table) > 0 ? [id, prefix, where, migrationsOf(table)] : [id, prefix, where]
    })
    for (const table of this.#selection.tables) this.#types.add(table.slot.ids, table)
  }

  /** Adds the rows of a page to `rows`. @throws STORE_RECORD_UNREADABLE, STORE_MIGRATION_FAILED, STORE_ANSWER_INVALID */
  read(records: Uint8Array, isReset: boolean, rows: RowsByTable): void {
    const from = new ByteReader().reset(records)
    let table: TableHandler | undefined
    try {
      while (!from.isAtEnd) {
        from.beginRecord()
        const count = from.array() - 2
        table = this.#types.read(from)
        const record = table?.show(from.number(), count, from)
        if (table === undefined || record === undefined || Array.isArray(record)) throw notChosen()
        const after = 'set' in record ? (record.set as AnyRow) : undefined
        if (after !== undefined) assertReadable(table, after)
        const key = Object.freeze(after ? table.keyOf(after) : (record as { readonly delete: Key }).delete)
        if (!this.#selection.has(table, key, after)) throw notChosen()
        // A migration of this definition has dropped the row.
        if (isReset && after === undefined) continue
        rows.getOrInsert(table, []).push({ key, after })
      }
    } catch (cause) {
      if (!(cause instanceof UnreadableBytesError)) throw cause
      const type = table?.slot.name
      const message = `changes: this client's definition cannot read a row of ${type ?? 'a table'}: ${cause.message}`
      throw new StoreError('STORE_RECORD_UNREADABLE', message, { type }, { cause })
    }
  }

  /** The rows of every chosen table, nested by scope. */
  byScope(rows: RowsByTable): object {
    const root: Record<string, unknown> = {}
    for (const table of this.#selection.tables) {
      const path = table.slot.name.split('.')
      let scope = root
      for (const name of path.slice(0, -1))
        scope = (Object.hasOwn(scope, name) ? scope[name] : (scope[name] = {})) as typeof scope
      scope[path.at(-1)!] = rows.get(table) ?? []
    }
    return root
  }
}

function prefixOf(tables: readonly TableHandler[], chosen: unknown): TablePrefix {
  const given = typeof chosen === 'string' ? { table: chosen } : (chosen ?? {})
  const { table: name, prefix = [], where, ...others } = given as Record<string, unknown>
  const fields = Object.entries(where ?? {})
  const isValid = where === undefined || (fields.length === 1 && typeof fields[0]![1] === 'string')
  if (typeof name !== 'string' || !isPrefix(prefix) || !isValid || Object.keys(others).length > 0) {
    const message = `changes: expected a table's name, { table, prefix } with an array of strings and numbers, or { table, where } with one string; got ${inspect(chosen)}`
    throw new StoreError('STORE_QUERY_INVALID', message)
  }
  const table = tables.find(({ slot }) => slot.name === name)
  if (table !== undefined) return { table, prefix: [...prefix], where: fields[0] as FieldValue | undefined }
  throw new StoreError('STORE_TABLE_UNKNOWN', `changes: the definition has no table ${JSON.stringify(name)}`)
}

function isPrefix(value: unknown): value is readonly KeyPart[] {
  return Array.isArray(value) && [...value].every((part) => typeof part === 'string' || Number.isFinite(part))
}

function notChosen(): StoreError {
  return new StoreError(
    'STORE_ANSWER_INVALID',
    'changes: a node responded with a record that was not requested',
  )
}
