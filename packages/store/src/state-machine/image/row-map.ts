import type { FieldNames, Key, KeyPart } from '../../schema/definition/parts.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import type { RowChange, Rows } from '../../schema/definition/rows.ts'
import { differences } from './differences.ts'
import { compareKeys, indexBound, indexPart, type Span, spanOfPrefix, spanOfRange } from './key-order.ts'
import { mayHavePrefix, orderedBy, type OrderedMap, orderedMap } from './ordered-map.ts'
import {
  type AnyRow,
  buildIndexes,
  emptyIndexes,
  type IndexedRows,
  type Indexes,
  keyOf,
  type Layout,
  reindexed,
} from './row-indexes.ts'
import { isSame } from './same.ts'
import { type Duplicate, hasAll } from './unique-values.ts'

/** Shared by the versions of a table whose indexes are postponed. */
interface Postponed {
  /** The last of them for which `buildIndexes` has run. The others derive their indexes from it. */
  built?: IndexedRows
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
  /** Empty while they are postponed. */
  #indexes: Indexes
  #postponed: Postponed | undefined

  constructor(
    layout: Layout,
    rows = emptyRows(layout),
    indexes = emptyIndexes(layout),
    postponed?: Postponed,
  ) {
    this.#layout = layout
    this.#rows = rows
    this.#indexes = indexes
    this.#postponed = postponed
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

  /**
   * The same rows, to add many more: writes to the result maintain no indexes. A read that needs an index builds them all in
   * one step, unless {@link buildIndexes} has run.
   */
  withoutIndexes(): RowMap {
    return this.#indexes.length === 0 ? this : new RowMap(this.#layout, this.#rows, [], {})
  }

  get lacksIndexes(): boolean {
    return this.#postponed !== undefined
  }

  /** Builds the postponed indexes in short steps. No owner may still be changing this map. */
  *buildIndexes(): Generator<void, void, undefined> {
    const postponed = this.#postponed
    if (postponed === undefined) return
    yield* this.#build(postponed)
    postponed.built = { rows: this.#rows, indexes: this.#indexes }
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
      this.#builtIndexes()[
        known >= 0 ? known : indexes.findIndex((fields) => String(fields) === String(index))
      ]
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
        paths.push({ index: this.#builtIndexes()[place], known, isInKeyOrder: known.length === index.length })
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

  #builtIndexes(): Indexes {
    if (this.#postponed !== undefined) Array.from(this.#build(this.#postponed))
    return this.#indexes
  }

  *#build({ built }: Postponed): Generator<void, void, undefined> {
    this.#indexes = yield* buildIndexes(this.#layout, this.#rows, built)
    this.#postponed = undefined
  }

  #reindexed(key: Key, after: AnyRow | undefined, owner: object): Indexes {
    return reindexed(this.#layout.indexKeys, this.#indexes, this.#rows.get(key), after, owner)
  }

  #with(rows: OrderedMap<AnyRow>, indexes: Indexes): RowMap {
    if (rows === this.#rows && indexes === this.#indexes) return this
    return new RowMap(this.#layout, rows, indexes, this.#postponed)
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

/** A compound key would take an array for each row, so it is derived. */
function emptyRows(layout: Layout): OrderedMap<AnyRow> {
  return typeof layout.key === 'string' ? orderedMap() : orderedBy((row) => keyOf(layout, row))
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
