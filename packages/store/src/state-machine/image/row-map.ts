import type { FieldNames, Key, KeyPart } from '../../schema/definition/parts.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import type { RowChange, Rows } from '../../schema/definition/rows.ts'
import { buildOrderedBy } from './bulk-build.ts'
import { differences } from './differences.ts'
import {
  compareKeys,
  indexBound,
  indexPart,
  listOf,
  type Span,
  spanOfPrefix,
  spanOfRange,
} from './key-order.ts'
import { mayHavePrefix, orderedBy, type OrderedMap, orderedMap } from './ordered-map.ts'
import { isSame } from './same.ts'
import { keysPerStep } from './sort-by-key.ts'
import type { KeyOf } from './tree-node.ts'
import { type Duplicate, hasAll } from './unique-values.ts'

/** A row, when its fields are not known to the compiler. */
export type AnyRow = Readonly<Record<string, unknown>>

/** By which fields rows are found. */
export interface Layout {
  readonly key: FieldNames
  /** An index is a list of fields; the key follows, so that every row has a place of its own. */
  readonly indexes: readonly (readonly string[])[]
  /** The indexes among them that are unique. */
  readonly unique: readonly (readonly string[])[]
}

/** A way to find rows: by the known first fields of the key, or of an index. */
interface Path {
  readonly index?: OrderedMap<AnyRow> | undefined
  readonly known: readonly KeyPart[]
  readonly isInKeyOrder: boolean
}

/** Rows in the order of their keys, with their indexes. Immutable, but for the owner that is making it. */
export class RowMap implements Rows<Key, AnyRow>, Ordered<Key, AnyRow> {
  readonly #layout: Layout
  readonly #rows: OrderedMap<AnyRow>
  /** By index: the same rows, in its order. */
  readonly #indexes: readonly OrderedMap<AnyRow>[]

  constructor(
    layout: Layout,
    rows = emptyRows(layout),
    indexes: readonly OrderedMap<AnyRow>[] = layout.indexes.map((fields) =>
      orderedBy(indexKeyOf(layout, fields)),
    ),
  ) {
    this.#layout = layout
    this.#rows = rows
    this.#indexes = indexes
  }

  get size(): number {
    return this.#rows.size
  }

  get(key: Key): AnyRow | undefined {
    return this.#rows.get(key)
  }

  set(key: Key, row: AnyRow, owner: object): RowMap {
    const indexes = this.#indexes.length === 0 ? this.#indexes : this.#reindexed(key, row, owner)
    return this.#with(this.#rows.set(key, row, owner), indexes)
  }

  delete(key: Key, owner: object): RowMap {
    const indexes = this.#indexes.length === 0 ? this.#indexes : this.#reindexed(key, undefined, owner)
    return this.#with(this.#rows.delete(key, owner), indexes)
  }

  /** The same rows, to add many more. Only `set`, `delete` and {@link withIndexes} may be called on the result. */
  withoutIndexes(): RowMap {
    return this.#indexes.length === 0 ? this : new RowMap(this.#layout, this.#rows, [])
  }

  /** Builds the missing indexes, in short steps. */
  *withIndexes(): Generator<void, RowMap, undefined> {
    const layout = this.#layout
    if (this.#indexes.length === layout.indexes.length) return this
    const rows: AnyRow[] = []
    for (const row of this) if (rows.push(row) % keysPerStep === 0) yield
    const indexes: OrderedMap<AnyRow>[] = []
    for (const fields of layout.indexes) indexes.push(yield* buildOrderedBy(rows, indexKeyOf(layout, fields)))
    return new RowMap(layout, this.#rows, indexes)
  }

  *where(fields: AnyRow): Generator<AnyRow, void, undefined> {
    const wanted = Object.keys(fields)
    for (const row of this.#candidates(fields)) {
      if (wanted.every((name) => isSame(row[name], fields[name]))) yield row
    }
  }

  range(range: Range<Key>): Iterable<AnyRow> {
    return limited(() => this.#rows.values(spanOfRange(range)), range.limit)
  }
  prefix(prefix: Key, text?: string): Iterable<AnyRow> {
    return limited(() => this.#rows.values(spanOfPrefix(prefix, text)))
  }
  first(): AnyRow | undefined {
    return firstOf(this.range({}))
  }
  last(): AnyRow | undefined {
    return firstOf(this.range({ reverse: true }))
  }
  [Symbol.iterator](): Generator<AnyRow, void, undefined> {
    return this.#rows.values()
  }

  /** @throws TypeError: there is no such index */
  by(index: FieldNames): Ordered<Key, AnyRow> {
    const rows = this.#index(index)
    return {
      range: (range) => limited(() => rows.values(spanOfRange(indexRange(range))), range.limit),
      prefix: (prefix, text) => limited(() => rows.values(spanOfPrefix(indexBound(prefix), text))),
      first: () => firstOf(rows.values({})),
      last: () => firstOf(rows.values({ reverse: true })),
      [Symbol.iterator]: () => rows.values({}),
    }
  }

  since(older: RowMap): Iterable<RowChange<Key, AnyRow>> {
    return { [Symbol.iterator]: () => withFrozenKeys(differences(older.#rows, this.#rows, isSame)) }
  }

  /** Another row that has the values of `row` in a unique index. Values that `key` has already are not checked again. */
  conflictWith(key: Key, row: AnyRow): Duplicate | undefined {
    const { unique } = this.#layout
    const old = unique.length === 0 ? undefined : this.#rows.get(key)
    const changed = old && unique.filter((fields) => !fields.every((name) => isSame(old[name], row[name])))
    return this.duplicateOf(key, row, changed)
  }

  /** The first other row that has the values of `row` in one of these unique indexes. */
  duplicateOf(key: Key, row: AnyRow, unique = this.#layout.unique): Duplicate | undefined {
    for (const fields of unique) {
      if (!hasAll(fields, row)) continue
      const index = this.#index(fields)
      const values = fields.map((name) => indexPart(row[name]))
      if (!mayHavePrefix(index, values)) continue
      for (const other of index.values(spanOfPrefix(values))) {
        const otherKey = Object.freeze(keyOf(this.#layout, other))
        if (compareKeys(otherKey, key) !== 0) return { fields, key: otherKey }
      }
    }
    return undefined
  }

  #index(index: FieldNames): OrderedMap<AnyRow> {
    const { indexes } = this.#layout
    // Every write to a unique index comes here with the layout's own array.
    const known = indexes.indexOf(index as readonly string[])
    const rows =
      this.#indexes[known >= 0 ? known : indexes.findIndex((fields) => String(fields) === String(index))]
    if (rows === undefined)
      throw new TypeError(`there is no index by ${String(index)}; add it to the table's index option`)
    return rows
  }

  /**
   * A superset of the rows with the values of `fields`. The longest known prefix sets their order, which the `changes` of old
   * events may depend on. Another index is used if it has fewer rows and cannot change that order.
   */
  #candidates(fields: AnyRow): Iterable<AnyRow> {
    const { key, indexes } = this.#layout
    const ofKey = knownOf(typeof key === 'string' ? [key] : key, fields)
    const paths: Path[] = ofKey.length === 0 ? [] : [{ known: ofKey, isInKeyOrder: true }]
    for (const [place, index] of indexes.entries()) {
      const known = indexedOf(index, fields)
      if (known.length > 0)
        paths.push({ index: this.#indexes[place], known, isInKeyOrder: known.length === index.length })
    }
    if (paths.length === 0) return this
    // The key follows the fields of an index.
    const spanOf = ({ index, known, isInKeyOrder }: Path): Span =>
      spanOfPrefix(index !== undefined && isInKeyOrder ? [...known, ...ofKey] : known)
    const longest = paths.reduce((best, path) => (path.known.length > best.known.length ? path : best))
    let [best, fewest] = [longest, Infinity]
    for (const path of paths.length > 1 ? paths : []) {
      const count = (path.index ?? this.#rows).count(spanOf(path))
      const keepsOrder = path === longest || count <= 1 || (path.isInKeyOrder && longest.isInKeyOrder)
      if (keepsOrder && count < fewest) [best, fewest] = [path, count]
    }
    return (best.index ?? this.#rows).values(spanOf(best))
  }

  #reindexed(key: Key, row: AnyRow | undefined, owner: object): readonly OrderedMap<AnyRow>[] {
    const old = this.#rows.get(key)
    return this.#indexes.map((rows, i) => {
      const fields = this.#layout.indexes[i] as readonly string[]
      const from = old && indexKey(fields, old, key)
      const to = row && indexKey(fields, row, key)
      const hasMoved = from !== undefined && (to === undefined || compareKeys(from, to) !== 0)
      const left = hasMoved ? rows.delete(from, owner) : rows
      return to === undefined ? left : left.set(to, row as AnyRow, owner)
    })
  }

  #with(rows: OrderedMap<AnyRow>, indexes: readonly OrderedMap<AnyRow>[]): RowMap {
    return rows === this.#rows && indexes === this.#indexes ? this : new RowMap(this.#layout, rows, indexes)
  }
}

/** The values that `fields` has of the first of `names`. */
function knownOf(names: readonly string[], fields: AnyRow): readonly KeyPart[] {
  const known: KeyPart[] = []
  for (const name of names) {
    const value = fields[name]
    if (typeof value !== 'string' && typeof value !== 'number') break
    known.push(value)
  }
  return known
}

/** The same for an index, which also holds dates, booleans and absent values. */
function indexedOf(names: readonly string[], fields: AnyRow): readonly KeyPart[] {
  const end = names.findIndex((name) => !Object.hasOwn(fields, name))
  return names.slice(0, end === -1 ? undefined : end).map((name) => indexPart(fields[name]))
}

function indexRange({ from, to, after, reverse }: Range<unknown>): Range<Key> {
  const bound = (value: unknown): Key | undefined => (value === undefined ? undefined : indexBound(value))
  return { from: bound(from), to: bound(to), after: bound(after), reverse }
}

/** The key of a row. */
export function keyOf({ key }: Pick<Layout, 'key'>, row: AnyRow): Key {
  return typeof key === 'string' ? (row[key] as KeyPart) : key.map((name) => row[name] as KeyPart)
}

function indexKey(fields: readonly string[], row: AnyRow, key: Key): Key {
  const rest = listOf(key)
  // oxlint-disable-next-line unicorn/no-new-array -- of its length from the start, or it takes room for more
  const parts: KeyPart[] = new Array(fields.length + rest.length)
  for (let i = 0; i < fields.length; i++) parts[i] = indexPart(row[fields[i]!])
  for (let i = 0; i < rest.length; i++) parts[fields.length + i] = rest[i]!
  return parts
}

/** A compound key would take an array for each row, so it is derived. */
function emptyRows(layout: Layout): OrderedMap<AnyRow> {
  return typeof layout.key === 'string' ? orderedMap() : orderedBy((row) => keyOf(layout, row))
}

function indexKeyOf(layout: Layout, fields: readonly string[]): KeyOf<AnyRow> {
  return (row) => indexKey(fields, row, keyOf(layout, row))
}

function* withFrozenKeys<R>(
  changes: Iterable<RowChange<Key, R>>,
): Generator<RowChange<Key, R>, void, undefined> {
  for (const change of changes) {
    Object.freeze(change.key)
    yield change
  }
}

function limited<R>(rows: () => Generator<R, void, undefined>, limit = Infinity): Iterable<R> {
  return {
    *[Symbol.iterator]() {
      let left = limit
      if (left <= 0) return
      for (const row of rows()) {
        yield row
        if (--left <= 0) return
      }
    },
  }
}

function firstOf<R>(rows: Iterable<R>): R | undefined {
  for (const row of rows) return row
  return undefined
}
