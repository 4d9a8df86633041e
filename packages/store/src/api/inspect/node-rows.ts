import { StoreError } from '../../errors.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import {
  type InspectionOf,
  parsedJson,
  type RowsPage,
  type TableDescription,
} from '../../protocol/inspection.ts'
import type { AnyTable, Key, KeyPart } from '../../schema/definition/parts.ts'
import type { Slot } from '../../schema/definition/plan.ts'
import type { Ordered } from '../../schema/definition/tables.ts'
import { compareKeys, listOf } from '../../state-machine/image/key-order.ts'
import type { AnyRow } from '../../state-machine/image/row-indexes.ts'
import { toJson } from '../transfer/event-json.ts'

/** The store or one of its projections, at one offset. */
interface Owner {
  readonly engine: { readonly slots: readonly Slot[] }
  readonly image: object
  readonly offset: number
}

type TableView = Iterable<AnyRow> &
  Partial<Ordered<Key, AnyRow>> & { readonly size: number; get(key: Key): AnyRow | undefined }

/** A page ends with the row that passes this many bytes of JSON. */
const maxPageBytes = 1_048_576

/** The tables and values of a node, and those of the projections that run on it. */
export function tablesOf(node: StoreNode<any>): TableDescription[] {
  const describe = (owner: Owner, projection?: string): TableDescription[] =>
    shownSlots(owner).map((slot) => descriptionOf(owner, slot, projection))
  return [
    describe(node),
    ...Array.from(node.projections.running, ([name, running]) => describe(running, name)),
  ].flat()
}

function descriptionOf(owner: Owner, slot: Slot, projection: string | undefined): TableDescription {
  const table = slot.part.kind === 'table' ? (slot.part as AnyTable) : undefined
  return {
    name: slot.name,
    projection,
    storage: table?.storage ?? 'memory',
    rows: table ? (viewOf(owner, slot) as TableView).size : 1,
    ...namesOf(table),
    indexes: [...(table?.index ?? []), ...(table?.unique ?? [])].map((fields) => [fields].flat()),
  }
}

/** Some rows in the order of their keys: one, and as many more as fit into `maxBytes`. @throws STORE_TABLE_UNKNOWN, STORE_QUERY_INVALID */
export function rowsOf(node: StoreNode<any>, request: InspectionOf<'rows'>, maxBytes: number): RowsPage {
  const { table: name, projection, key: texts, after, limit } = request
  const owner = projection === undefined ? node : node.projections.running.get(projection)
  const slot = owner && shownSlots(owner).find((each) => each.name === name)
  if (owner === undefined || slot === undefined) {
    const missing = owner ? `no table ${JSON.stringify(name)}` : `no projection ${JSON.stringify(projection)}`
    throw new StoreError(
      'STORE_TABLE_UNKNOWN',
      `${projection !== undefined && owner ? 'the projection' : 'this node'} has ${missing}`,
    )
  }
  const table = slot.part.kind === 'table' ? (slot.part as AnyTable) : undefined
  const { key, fields } = namesOf(table)
  const view = viewOf(owner, slot)
  const { offset } = owner
  if (Math.max(texts.length, after?.length ?? 0) > key.length)
    throw new StoreError(
      'STORE_QUERY_INVALID',
      `the key of ${name} has ${key.length} fields: ${key.join(', ')}`,
    )
  if (table === undefined) return { offset, fields, rows: [{ value: toJson(view) }], hasMore: false }
  const rows: RowsPage['rows'] = []
  const keyOf = (row: AnyRow): KeyPart[] => key.map((field) => row[field] as KeyPart)
  let bytes = jsonBytes(fields)
  let last: AnyRow | undefined
  for (const row of matching(view as TableView, table, request)) {
    // A row is no value of its own, so a field may be called `$date`.
    const present = Object.entries(row).filter(([, value]) => value !== undefined)
    const json = Object.fromEntries(present.map(([field, value]) => [field, toJson(value)]))
    const isFull = rows.length >= limit || bytes >= maxPageBytes
    bytes += jsonBytes(json) + 1
    if (last !== undefined && (isFull || bytes + jsonBytes(keyOf(row)) > maxBytes))
      return { offset, fields, rows, hasMore: true, ...(table.rows === undefined && { next: keyOf(last) }) }
    rows.push(json)
    last = row
  }
  return { offset, fields, rows, hasMore: false }
}

function jsonBytes(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value))
}

function* matching(
  view: TableView,
  table: AnyTable,
  { key: texts, after: given }: InspectionOf<'rows'>,
): Generator<AnyRow, void, undefined> {
  const { key } = namesOf(table)
  const asKey = (parts: readonly KeyPart[]): Key => (typeof table.key === 'string' ? parts[0]! : parts)
  const after = given && asKey(given)
  if (texts.length === 0) return yield* view.range?.({ after }) ?? view
  if (view.range === undefined && texts.length < key.length)
    throw new StoreError(
      'STORE_QUERY_INVALID',
      `a table with custom rows needs the whole key: ${key.join(', ')}`,
    )
  for (const from of keysPrintedAs(texts).map(asKey)) {
    const isResumed = after !== undefined && compareKeys(after, from) >= 0
    for (const row of view.range?.(isResumed ? { after } : { from }) ?? [view.get(from)]) {
      if (row === undefined || listOf(from).some((part, index) => row[key[index]!] !== part)) break
      yield row
    }
  }
}

/** A field is given as it is printed, in JSON, or as bare text. So `7` and `"a"` are two keys each, which come in their order. */
function keysPrintedAs([text, ...rest]: readonly string[]): KeyPart[][] {
  if (text === undefined) return [[]]
  const value = parsedJson(text)
  const isPrinted = typeof value === 'string' || (typeof value === 'number' && String(value) === text)
  return (isPrinted ? [value, text].toSorted(compareKeys) : [text]).flatMap((part) =>
    keysPrintedAs(rest).map((others) => [part].concat(others)),
  )
}

function shownSlots({ engine }: Owner): Slot[] {
  return engine.slots.filter(({ part }) => part.kind === 'table' || part.kind === 'value')
}

function viewOf({ image }: Owner, { name }: Slot): unknown {
  return name.split('.').reduce<unknown>((scope, part) => (scope as Record<string, unknown>)[part], image)
}

/** @param table - undefined for a value */
function namesOf(table: AnyTable | undefined): Pick<TableDescription, 'key' | 'fields'> {
  if (table === undefined) return { key: [], fields: ['value'] }
  const key = [table.key].flat()
  return { key, fields: [...new Set([...key, ...Object.keys(table.fields)])] }
}
