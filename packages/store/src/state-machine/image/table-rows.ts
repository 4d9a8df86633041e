import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { FieldNames, Key, KeyPart } from '../../schema/definition/parts.ts'
import type { RowChange, Rows } from '../../schema/definition/rows.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import { showRows } from './inspect-rows.ts'
import { compareKeys, indexBound, indexPart } from './key-order.ts'
import { type AnyRow, keyOf, type Layout } from './row-indexes.ts'
import { isSame } from './same.ts'
import { checkBound, checkFilter, checkKey } from './sought.ts'
import { type Duplicate, hasAll } from './unique-values.ts'

/** An order of the rows: the position of an index in the layout, or {@link byKey}. */
export type Order = number
export const byKey: Order = -1

/** Some keys of one order. See `Ordered`. */
export type Selection = Range<Key> | { readonly prefix: Key; readonly text?: string | undefined }

/** A way to find rows: by the known first fields of the key, or of an index. */
interface Path {
  readonly order: Order
  readonly known: readonly KeyPart[]
  readonly isInKeyOrder: boolean
}

/** The queries and constraints of a table, whatever stores its rows. Immutable, but for the owner that is making it. */
export abstract class TableRows implements Rows<Key, AnyRow>, Ordered<Key, AnyRow> {
  static {
    showRows(this)
  }

  readonly #layout: Layout
  #writes = 0

  constructor(layout: Layout) {
    this.#layout = layout
  }

  /** Roughly how many rows were set or deleted between two versions of a table, without comparing them. */
  static writesBetween(older: TableRows, newer: TableRows): number {
    return newer.#writes - older.#writes
  }

  /** Counts the write that has led from these rows to `next`, which is the same object if its owner is still making it. */
  protected written<Next extends TableRows>(next: Next): Next {
    next.#writes = this.#writes + 1
    return next
  }

  abstract readonly size: number
  abstract get(key: Key): AnyRow | undefined
  /** @param record - the bytes that `row` was read from, in Latin-1. A narrower definition can read rows that it cannot write */
  abstract set(key: Key, row: AnyRow, owner: object, record?: string): TableRows
  abstract delete(key: Key, owner: object): TableRows
  /** Appends the record of each row, if the storage has them, and yields after each. */
  writeRecords?(out: ByteWriter): Iterable<void>
  /** @throws STORE_TABLE_DAMAGED if a read of its storage has failed, even if a command caught the error */
  assertIntact?(): void

  protected abstract scan(order: Order, selection: Selection): Generator<AnyRow, void, undefined>
  /** The number of rows with a prefix. Above 1, it may be a lower bound; above `enough`, no caller needs more. */
  protected abstract count(order: Order, prefix: readonly KeyPart[], enough: number): number
  /** False if no row has these values in a unique index. */
  protected abstract mayHave(order: Order, values: readonly KeyPart[]): boolean

  /** It reads both tables whole. A storage compares its own versions at a lower cost. */
  since(older: TableRows): Iterable<RowChange<Key, AnyRow>> {
    return { [Symbol.iterator]: () => compared(this.#layout, older, this) }
  }

  where(fields: AnyRow): Generator<AnyRow, void, undefined> {
    checkFilter(fields)
    return this.#matching(fields)
  }

  range(range: Range<Key>): Iterable<AnyRow> {
    return this.#range(byKey, range)
  }
  prefix(prefix: Key, text?: string): Iterable<AnyRow> {
    return this.#prefix(byKey, prefix, text)
  }
  first(): AnyRow | undefined {
    return firstOf(this)
  }
  last(): AnyRow | undefined {
    return firstOf(this.scan(byKey, { reverse: true }))
  }
  [Symbol.iterator](): Generator<AnyRow, void, undefined> {
    return this.scan(byKey, {})
  }

  /** @throws TypeError: there is no such index */
  by(index: FieldNames): Ordered<Key, AnyRow> {
    const order = this.#orderOf(index)
    return {
      range: (range) => this.#range(order, range),
      prefix: (prefix, text) => this.#prefix(order, prefix, text),
      first: () => firstOf(this.scan(order, {})),
      last: () => firstOf(this.scan(order, { reverse: true })),
      [Symbol.iterator]: () => this.scan(order, {}),
    }
  }

  /** Another row that has the values of `row` in a unique index. Values that `key` has already are not checked again. */
  conflictWith(key: Key, row: AnyRow): Duplicate | undefined {
    const { unique } = this.#layout
    const old = unique.length === 0 ? undefined : this.get(key)
    const changed = old && unique.filter((fields) => !fields.every((name) => isSame(old[name], row[name])))
    return this.duplicateOf(key, row, changed)
  }

  /** The first other row that has the values of `row` in one of these unique indexes. */
  duplicateOf(key: Key, row: AnyRow, unique = this.#layout.unique): Duplicate | undefined {
    for (const fields of unique) {
      if (!hasAll(fields, row)) continue
      const order = this.#orderOf(fields)
      const values = fields.map((name) => indexPart(row[name]))
      if (!this.mayHave(order, values)) continue
      for (const other of this.scan(order, { prefix: values })) {
        const otherKey = Object.freeze(keyOf(this.#layout, other))
        if (compareKeys(otherKey, key) !== 0) return { fields, key: otherKey }
      }
    }
    return undefined
  }

  *#matching(fields: AnyRow): Generator<AnyRow, void, undefined> {
    const wanted = Object.keys(fields)
    for (const row of this.#candidates(fields)) {
      if (wanted.every((name) => isSame(row[name], fields[name]))) yield row
    }
  }

  #range(order: Order, range: Range<Key>): Iterable<AnyRow> {
    const names = this.#namesOf(order)
    checkBound(names, range.from, order !== byKey)
    checkBound(names, range.to, order !== byKey)
    // It may be the values of any row, also ones without an order.
    checkKey(names, range.after)
    return limited(() => this.scan(order, order === byKey ? boundsOf(range) : indexRange(range)), range.limit)
  }

  #prefix(order: Order, prefix: Key, text: string | undefined): Iterable<AnyRow> {
    checkKey(this.#namesOf(order), text === undefined ? prefix : [prefix, text].flat())
    return limited(() => this.scan(order, { prefix: order === byKey ? prefix : indexBound(prefix), text }))
  }

  #namesOf(order: Order): FieldNames {
    const { key, indexes } = this.#layout
    return order === byKey ? key : indexes[order]!.concat(key)
  }

  #orderOf(index: FieldNames): Order {
    const { indexes } = this.#layout
    // Every write to a unique index comes here with the layout's own array.
    const known = indexes.indexOf(index as readonly string[])
    const order = known >= 0 ? known : indexes.findIndex((fields) => String(fields) === String(index))
    if (order < 0)
      throw new TypeError(`there is no index by ${String(index)}; add it to the table's index option`)
    return order
  }

  /**
   * A superset of the rows with the values of `fields`. The longest known prefix sets their order, which the `changes` of old
   * events may depend on. Another index is used if it has fewer rows and cannot change that order.
   */
  #candidates(fields: AnyRow): Iterable<AnyRow> {
    const { key, indexes } = this.#layout
    const ofKey = knownOf(typeof key === 'string' ? [key] : key, fields)
    const paths: Path[] = ofKey.length === 0 ? [] : [{ order: byKey, known: ofKey, isInKeyOrder: true }]
    for (const [order, index] of indexes.entries()) {
      const known = indexedOf(index, fields)
      if (known.length > 0) paths.push({ order, known, isInKeyOrder: known.length === index.length })
    }
    if (paths.length === 0) return this
    // The key follows the fields of an index.
    const prefixOf = ({ order, known, isInKeyOrder }: Path): readonly KeyPart[] =>
      order !== byKey && isInKeyOrder ? [...known, ...ofKey] : known
    const longest = paths.reduce((best, path) => (path.known.length > best.known.length ? path : best))
    let best = longest
    let fewest = paths.length > 1 ? this.count(best.order, prefixOf(best), Infinity) : 0
    for (const path of paths) {
      if (path === longest || fewest <= 1) continue
      const enough = path.isInKeyOrder && longest.isInKeyOrder ? fewest : 2
      const count = this.count(path.order, prefixOf(path), enough)
      if (count < enough) {
        best = path
        fewest = count
      }
    }
    return this.scan(best.order, { prefix: prefixOf(best) })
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

/** Without other properties of the caller's object, which could pass for a prefix. */
function boundsOf({ from, to, after, reverse }: Range<Key>): Range<Key> {
  return { from, to, after, reverse }
}

function* compared(
  layout: Layout,
  older: TableRows,
  newer: TableRows,
): Generator<RowChange<Key, AnyRow>, void, undefined> {
  const was = older[Symbol.iterator]()
  const is = newer[Symbol.iterator]()
  const next = (rows: Iterator<AnyRow, void>): AnyRow | undefined => rows.next().value ?? undefined
  for (let old = next(was), now = next(is); old !== undefined || now !== undefined;) {
    const order = old && now ? compareKeys(keyOf(layout, old), keyOf(layout, now)) : old ? -1 : 1
    const before = order <= 0 ? old : undefined
    const after = order >= 0 ? now : undefined
    if (!isSame(before, after)) yield { key: Object.freeze(keyOf(layout, (before ?? after)!)), before, after }
    if (order <= 0) old = next(was)
    if (order >= 0) now = next(is)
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
