import type { FieldNames, Key, KeyPart } from '../../schema/definition/parts.ts'
import { buildOrderedBy } from './bulk-build.ts'
import { differences } from './differences.ts'
import { compareKeys, indexPart } from './key-order.ts'
import { orderedBy, type OrderedMap } from './ordered-map.ts'
import { keysPerStep } from './sort-by-key.ts'
import type { DerivedKey } from './tree-node.ts'

/** A row, when its fields are not known to the compiler. */
export type AnyRow = Readonly<Record<string, unknown>>

/** By which fields rows are found. */
export interface Layout {
  readonly key: FieldNames
  /** An index is a list of fields; the key follows, so that every row has a place of its own. */
  readonly indexes: readonly (readonly string[])[]
  /** By index: {@link indexKeyOf} its fields. */
  readonly indexKeys: readonly DerivedKey<AnyRow>[]
  /** The indexes among them that are unique. */
  readonly unique: readonly (readonly string[])[]
  /** The positions of those that hold their rows on disk, in ascending order. */
  readonly covering: readonly number[]
}

/** For each index of a layout: the rows, in its order. */
export type Indexes = readonly OrderedMap<AnyRow>[]

/** One version of a table's rows, with its indexes. */
export interface IndexedRows {
  readonly rows: OrderedMap<AnyRow>
  readonly indexes: Indexes
}

/** The rows that are reindexed in one step: a few milliseconds of work. */
const changesPerStep = 128

/** The key of a row. */
export function keyOf({ key }: Pick<Layout, 'key'>, row: AnyRow): Key {
  return typeof key === 'string' ? (row[key] as KeyPart) : key.map((name) => row[name] as KeyPart)
}

export function emptyIndexes(layout: Layout): Indexes {
  return layout.indexKeys.map(({ keyOf }) => orderedBy(keyOf))
}

/** The indexes after one row was added, replaced or deleted. */
export function reindexed(
  keys: readonly DerivedKey<AnyRow>[],
  indexes: Indexes,
  before: AnyRow | undefined,
  after: AnyRow | undefined,
  owner: object,
): Indexes {
  return indexes.map((rows, i) => {
    const { keyOf } = keys[i]!
    const from = before && keyOf(before)
    const to = after && keyOf(after)
    const hasMoved = from !== undefined && (to === undefined || compareKeys(from, to) !== 0)
    const left = hasMoved ? rows.delete(from, owner) : rows
    return to === undefined ? left : left.set(to, after as AnyRow, owner)
  })
}

/** Builds the indexes of `rows` in short steps: from those of an `other` version if there is one, and otherwise in bulk. */
export function* buildIndexes(
  { indexKeys }: Layout,
  rows: OrderedMap<AnyRow>,
  other: IndexedRows | undefined,
): Generator<void, Indexes, undefined> {
  if (other !== undefined) return yield* deriveIndexes(indexKeys, rows, other)
  const all: AnyRow[] = []
  for (const row of rows.values()) if (all.push(row) % keysPerStep === 0) yield
  const indexes: OrderedMap<AnyRow>[] = []
  for (const key of indexKeys) indexes.push(yield* buildOrderedBy(all, key))
  return indexes
}

function* deriveIndexes(
  keys: readonly DerivedKey<AnyRow>[],
  rows: OrderedMap<AnyRow>,
  other: IndexedRows,
): Generator<void, Indexes, undefined> {
  const owner = {}
  let { indexes } = other
  let count = 0
  // A row that was replaced by an equal one counts too: an index must hold the same object as the table.
  for (const { before, after } of differences(other.rows, rows, Object.is)) {
    indexes = reindexed(keys, indexes, before, after, owner)
    if (++count % changesPerStep === 0) yield
  }
  return indexes
}

/** The key of an index: its fields, and then those of the table's key. */
export function indexKeyOf(key: FieldNames, fields: readonly string[]): DerivedKey<AnyRow> {
  const names = fields.concat(key)
  const partOf = (row: AnyRow, field: number): KeyPart | undefined => {
    if (field >= names.length) return undefined
    const value = row[names[field]!]
    return field < fields.length ? indexPart(value) : (value as KeyPart)
  }
  const keyOf = (row: AnyRow): Key => {
    // oxlint-disable-next-line unicorn/no-new-array -- of its length from the start, or it takes room for more
    const parts: KeyPart[] = new Array(names.length)
    for (let i = 0; i < names.length; i++) parts[i] = partOf(row, i)!
    return parts
  }
  return { keyOf, partOf }
}
