import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import type { RowChange } from '../../schema/definition/rows.ts'
import { differences } from './differences.ts'
import { spanOfPrefix, spanOfRange } from './key-order.ts'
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
import { checkKey } from './sought.ts'
import { byKey, type Order, type Selection, TableRows } from './table-rows.ts'

/** Shared by the versions of a table whose indexes are postponed. */
interface Postponed {
  /** The last of them for which `buildIndexes` has run. The others derive their indexes from it. */
  built?: IndexedRows
}

const noChanges: Iterable<never> = Object.freeze({ [Symbol.iterator]: () => [].values() })
/** Few, because a row may be a large document. */
const rowsPerStep = 256

/** The rows of a table on the heap, with their indexes. */
export class RowMap extends TableRows {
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
    super(layout)
    this.#layout = layout
    this.#rows = rows
    this.#indexes = indexes
    this.#postponed = postponed
  }

  get size(): number {
    return this.#rows.size
  }

  get(key: Key): AnyRow | undefined {
    checkKey(this.#layout.key, key)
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

  /** The same rows as a version of `other`, built in short steps. Returns this map if over a quarter of its rows differ. */
  *derivedFrom(other: RowMap): Generator<void, RowMap, undefined> {
    const maxChanges = this.size / 4
    const changes: RowChange<Key, AnyRow>[] = []
    let work = 0
    if (Math.abs(other.size - this.size) > maxChanges) return this
    // Equal rows are compared here, because a long run of them would not yield.
    for (const change of differences(other.#rows, this.#rows, Object.is)) {
      if (!isSame(change.before, change.after) && changes.push(change) > maxChanges) return this
      if (++work % rowsPerStep === 0) yield
    }
    const owner = {}
    let derived = new RowMap(this.#layout, other.#rows, other.#indexes, other.#postponed && {})
    for (const { key, after } of changes) {
      derived = after === undefined ? derived.delete(key, owner) : derived.set(key, after, owner)
      if (++work % rowsPerStep === 0) yield
    }
    return derived
  }

  override since(older: TableRows): Iterable<RowChange<Key, AnyRow>> {
    if (older === this) return noChanges
    if (!(older instanceof RowMap)) return super.since(older)
    return { [Symbol.iterator]: () => withFrozenKeys(differences(older.#rows, this.#rows, isSame)) }
  }

  protected scan(order: Order, selection: Selection): Generator<AnyRow, void, undefined> {
    const span =
      'prefix' in selection ? spanOfPrefix(selection.prefix, selection.text) : spanOfRange(selection)
    return this.#inOrder(order).values(span)
  }

  protected count(order: Order, prefix: readonly KeyPart[]): number {
    return this.#inOrder(order).count(spanOfPrefix(prefix))
  }

  protected mayHave(order: Order, values: readonly KeyPart[]): boolean {
    return mayHavePrefix(this.#inOrder(order), values)
  }

  #inOrder(order: Order): OrderedMap<AnyRow> {
    return order === byKey ? this.#rows : this.#builtIndexes()[order]!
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
    if (rows === this.#rows && indexes === this.#indexes) return this.written(this)
    return this.written(new RowMap(this.#layout, rows, indexes, this.#postponed))
  }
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
