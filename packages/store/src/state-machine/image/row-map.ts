import type { FieldNames, Key, KeyPart } from '../../schema/definition/parts.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import type { RowChange, Rows } from '../../schema/definition/rows.ts'
import { differences } from './differences.ts'
import { compareKeys, indexBound, indexPart, type Span, spanOfPrefix, spanOfRange } from './key-order.ts'
import { type OrderedMap, orderedMap } from './ordered-map.ts'
import { isSame } from './same.ts'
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
  /** The type of the keys, if they all have one. */
  readonly keys: 'numbers' | 'strings' | 'any'
}

/** A way to find rows: by the known first fields of the key, or of the index `keys`. */
interface Path {
  readonly keys?: OrderedMap<Key> | undefined
  readonly known: readonly KeyPart[]
  readonly isInKeyOrder: boolean
}

/** Rows in the order of their keys, with their indexes. Immutable, but for the owner that is making it. */
export class RowMap implements Rows<Key, AnyRow>, Ordered<Key, AnyRow> {
  readonly #layout: Layout
  readonly #rows: OrderedMap<AnyRow>
  /** By index: the keys of the rows, in its order. */
  readonly #indexes: readonly OrderedMap<Key>[]

  constructor(
    layout: Layout,
    rows = orderedMap<AnyRow>(layout.keys),
    indexes: readonly OrderedMap<Key>[] = layout.indexes.map(() => orderedMap<Key>()),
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
    const keys = this.#index(index)
    const rowsOf = (span: Span): Generator<AnyRow, void, undefined> => this.#indexed(keys, span)
    return {
      range: (range) => limited(() => rowsOf(spanOfRange(indexRange(range))), range.limit),
      prefix: (prefix, text) => limited(() => rowsOf(spanOfPrefix(indexBound(prefix), text))),
      first: () => firstOf(rowsOf({})),
      last: () => firstOf(rowsOf({ reverse: true })),
      [Symbol.iterator]: () => rowsOf({}),
    }
  }

  since(older: RowMap): Iterable<RowChange<Key, AnyRow>> {
    return { [Symbol.iterator]: () => differences(older.#rows, this.#rows, isSame) }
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
      for (const other of this.#index(fields).values(
        spanOfPrefix(fields.map((name) => indexPart(row[name]))),
      ))
        if (compareKeys(other, key) !== 0) return { fields, key: other }
    }
    return undefined
  }

  #index(index: FieldNames): OrderedMap<Key> {
    const names = String(index)
    const keys = this.#indexes[this.#layout.indexes.findIndex((fields) => String(fields) === names)]
    if (keys === undefined)
      throw new TypeError(`there is no index by ${names}; add it to the table's index option`)
    return keys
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
        paths.push({ keys: this.#indexes[place], known, isInKeyOrder: known.length === index.length })
    }
    if (paths.length === 0) return this
    // The key follows the fields of an index.
    const spanOf = ({ keys, known, isInKeyOrder }: Path): Span =>
      spanOfPrefix(keys !== undefined && isInKeyOrder ? [...known, ...ofKey] : known)
    const longest = paths.reduce((best, path) => (path.known.length > best.known.length ? path : best))
    let [best, fewest] = [longest, Infinity]
    for (const path of paths.length > 1 ? paths : []) {
      const count = (path.keys ?? this.#rows).count(spanOf(path))
      const keepsOrder = path === longest || count <= 1 || (path.isInKeyOrder && longest.isInKeyOrder)
      if (keepsOrder && count < fewest) [best, fewest] = [path, count]
    }
    return best.keys === undefined ? this.#rows.values(spanOf(best)) : this.#indexed(best.keys, spanOf(best))
  }

  *#indexed(keys: OrderedMap<Key>, span: Span): Generator<AnyRow, void, undefined> {
    for (const key of keys.values(span)) yield this.#rows.get(key) as AnyRow
  }

  #reindexed(key: Key, row: AnyRow | undefined, owner: object): readonly OrderedMap<Key>[] {
    const old = this.#rows.get(key)
    return this.#indexes.map((keys, i) => {
      const fields = this.#layout.indexes[i] as readonly string[]
      const [from, to] = [old && indexKey(fields, old, key), row && indexKey(fields, row, key)]
      if (from !== undefined && to !== undefined && compareKeys(from, to) === 0) return keys
      const left = from === undefined ? keys : keys.delete(from, owner)
      return to === undefined ? left : left.set(to, key, owner)
    })
  }

  #with(rows: OrderedMap<AnyRow>, indexes: readonly OrderedMap<Key>[]): RowMap {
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

function indexKey(fields: readonly string[], row: AnyRow, key: Key): Key {
  if (fields.length === 1 && typeof key !== 'object') return [indexPart(row[fields[0]!]), key]
  return [...fields.map((name) => indexPart(row[name])), ...(typeof key === 'object' ? key : [key])]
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
