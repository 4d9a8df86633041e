import type { ByteWriter } from '../schema/bytes/byte-writer.ts'
import type { Key, KeyPart } from '../schema/definition/parts.ts'
import type { RowChange } from '../schema/definition/rows.ts'
import type { Entry } from '../sorted-files/page.ts'
import { compareKeys, listOf } from '../state-machine/image/key-order.ts'
import { type AnyRow, keyOf, type Layout } from '../state-machine/image/row-indexes.ts'
import { isSame } from '../state-machine/image/same.ts'
import { checkKey } from '../state-machine/image/sought.ts'
import { byKey, type Order, type Selection, TableRows } from '../state-machine/image/table-rows.ts'
import { present, tombstone } from './cursors.ts'
import { type Bytes, endOfFields, keyIn, rangeOf } from './keys.ts'
import type { LayeredMap } from './layered-map.ts'
import type { RowCodec } from './row-codec.ts'

/** How the rows of a table become entries. */
export interface RowFormat {
  readonly layout: Layout
  readonly codec: RowCodec
}

const aboveAll: Bytes = '\uffff'

/** The rows of a table in a {@link LayeredMap}: one section by key, and then one for each index. Reads throw STORE_TABLE_DAMAGED. */
export class DiskRows extends TableRows {
  readonly size: number
  readonly #format: RowFormat
  readonly #map: LayeredMap
  /** The total size of the rows' records. */
  readonly #bytes: number
  /** No key is above it. A snapshot's rows ascend, and so need no lookup. */
  readonly #highest: Bytes

  constructor(
    format: RowFormat,
    map: LayeredMap,
    size: number,
    bytes = 0,
    highest = size === 0 ? '' : aboveAll,
  ) {
    super(format.layout)
    this.#format = format
    this.#map = map
    this.size = size
    this.#bytes = bytes
    this.#highest = highest
  }

  /** It is not a property, because users hold these objects as images. */
  static mapOf(rows: DiskRows): LayeredMap {
    return rows.#map
  }

  static bytesOf(rows: DiskRows): number {
    return rows.#bytes
  }

  get(key: Key): AnyRow | undefined {
    return this.#rowWith(key, true)
  }

  has(key: Key): boolean {
    return this.#rowWith(key, false) !== undefined
  }

  set(key: Key, row: AnyRow, owner: object, record = this.#format.codec.encode(row)): DiskRows {
    return this.#with(this.#keyOf(key), row, record, owner)
  }

  delete(key: Key, owner: object): DiskRows {
    return this.#with(this.#keyOf(key), undefined, tombstone, owner)
  }

  override since(older: TableRows): Iterable<RowChange<Key, AnyRow>> {
    return older instanceof DiskRows ? { [Symbol.iterator]: () => this.#since(older) } : super.since(older)
  }

  override *writeRecords(out: ByteWriter): Generator<void, void, undefined> {
    for (const { bytes, valueStart, end } of this.#map.scan(rangeOf(this.#sectionOf(byKey), {})))
      yield out.raw(bytes.subarray(valueStart, end))
  }

  override assertIntact(): void {
    const { failure } = this.#map.lineage.health
    if (failure !== undefined) throw failure
  }

  protected *scan(order: Order, selection: Selection): Generator<AnyRow, void, undefined> {
    const holdsRows = order === byKey || this.#format.layout.covering.includes(order)
    for (const entry of this.#map.scan(rangeOf(this.#sectionOf(order), selection)))
      yield holdsRows ? this.#format.codec.decodeEntry(entry).row : this.#indexedBy(entry, order)
  }

  protected count(order: Order, prefix: readonly KeyPart[], enough: number): number {
    return this.#map.count(rangeOf(this.#sectionOf(order), { prefix }), enough)
  }

  protected mayHave(order: Order, prefix: readonly KeyPart[]): boolean {
    return this.#map.mayHave(keyIn(this.#sectionOf(order), prefix))
  }

  #with(key: Bytes, row: AnyRow | undefined, value: Bytes, owner: object): DiskRows {
    const old = this.#stored(key)
    if (old === value) return this
    const { indexes, covering } = this.#format.layout
    const before =
      indexes.length === 0 || old === tombstone ? undefined : this.#format.codec.decode(old, false).row
    const pairs = [key, value]
    for (let order = 0; order < indexes.length; order++) {
      const from = before && this.#indexKey(order, before, key)
      const to = row && this.#indexKey(order, row, key)
      if (from !== undefined && from !== to) pairs.push(from, tombstone)
      if (to === undefined) continue
      if (covering.includes(order)) pairs.push(to, value)
      else if (from !== to) pairs.push(to, present)
    }
    const size = this.size + Number(old === tombstone) - Number(value === tombstone)
    const next = new DiskRows(
      this.#format,
      this.#map.with(pairs, old, owner, covering.length),
      size,
      this.#bytes + value.length - old.length,
      key > this.#highest ? key : this.#highest,
    )
    return this.written(next)
  }

  #rowWith(key: Key, freezes: boolean): AnyRow | undefined {
    const { layout, codec } = this.#format
    checkKey(layout.key, key)
    const value = this.#stored(this.#keyOf(key))
    const row = value === tombstone ? undefined : codec.decode(value, freezes).row
    // 1, 1n and true have the same bytes.
    return row && compareKeys(keyOf(layout, row), key) === 0 ? row : undefined
  }

  #stored(key: Bytes): Bytes {
    return key > this.#highest ? tombstone : this.#map.get(key)
  }

  *#since(older: DiskRows): Generator<RowChange<Key, AnyRow>, void, undefined> {
    for (const [, old, value] of this.#map.since(older.#map, this.#sectionOf(byKey) + 1)) {
      const before = this.#decoded(old)
      const after = this.#decoded(value)
      if (!isSame(before, after))
        yield { key: Object.freeze(keyOf(this.#format.layout, (after ?? before)!)), before, after }
    }
  }

  #indexedBy({ bytes, keyStart, valueStart }: Entry, order: Order): AnyRow {
    const start = endOfFields(bytes, keyStart, valueStart, this.#format.layout.indexes[order]!.length)
    // The last bytes of the index's fields stand in for a section, which `keyIn` skips.
    const key = keyIn(this.#sectionOf(byKey), [], (bytes as Buffer).toString('latin1', start - 2, valueStart))
    const row = this.#decoded(this.#map.get(key, true))
    if (row === undefined)
      throw this.#map.lineage.health.fail(new Error('an index names a row that does not exist'))
    return row
  }

  #indexKey(order: Order, row: AnyRow, key: Bytes): Bytes {
    const values = this.#format.layout.indexes[order]!.map((name) => row[name])
    return keyIn(this.#sectionOf(order), values, key)
  }

  #keyOf(key: Key): Bytes {
    return keyIn(this.#sectionOf(byKey), listOf(key))
  }

  #sectionOf(order: Order): number {
    return this.#map.lineage.first + order - byKey
  }

  #decoded(value: Bytes): AnyRow | undefined {
    return value === tombstone ? undefined : this.#format.codec.decode(value).row
  }
}
