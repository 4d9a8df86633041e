import type { Key, KeyPart } from '../schema/definition/parts.ts'
import { listOf } from '../state-machine/image/key-order.ts'
import { keyOf } from '../state-machine/image/row-indexes.ts'
import type { KeyedValues, OldRow } from '../state-machine/migrations/row-storage.ts'
import { tombstone, valueOfEntry } from './cursors.ts'
import type { RowFormat } from './disk-rows.ts'
import { type Bytes, keyIn, rangeOf } from './keys.ts'
import type { LayeredMap } from './layered-map.ts'

/** Stores a value with its key. */
export interface ValueCodec<V> {
  encode(key: Key, value: V): Bytes
  decode(bytes: Bytes): readonly [Key, V]
}

/** What a migration keeps by the key of a row, in one section of a {@link LayeredMap}. */
export class DiskValues<V> implements KeyedValues<V> {
  readonly size: number
  readonly map: LayeredMap
  readonly #codec: ValueCodec<V>

  constructor(codec: ValueCodec<V>, map: LayeredMap, size: number) {
    this.#codec = codec
    this.map = map
    this.size = size
  }

  get(key: Key): V | undefined {
    const bytes = this.size === 0 ? tombstone : this.map.get(this.#keyOf(key))
    return bytes === tombstone ? undefined : this.#codec.decode(bytes)[1]
  }

  set(key: Key, value: V, owner: object): DiskValues<V> {
    return this.#with(this.#keyOf(key), this.#codec.encode(key, value), owner)
  }

  delete(key: Key, owner: object): DiskValues<V> {
    return this.#with(this.#keyOf(key), tombstone, owner)
  }

  entries(): Generator<readonly [Key, V], void, undefined> {
    return this.withPrefix([])
  }

  *withPrefix(prefix: readonly KeyPart[]): Generator<readonly [Key, V], void, undefined> {
    if (this.size === 0) return
    for (const entry of this.map.scan(rangeOf(this.map.lineage.first, prefix.length === 0 ? {} : { prefix })))
      yield this.#codec.decode(valueOfEntry(entry))
  }

  *since(older: KeyedValues<V>): Generator<{ readonly key: Key }, void, undefined> {
    for (const [, before, after] of this.map.since((older as DiskValues<V>).map, this.map.lineage.end))
      yield { key: this.#codec.decode(after === tombstone ? before : after)[0] }
  }

  #with(key: Bytes, value: Bytes, owner: object): DiskValues<V> {
    const old = this.map.get(key)
    if (old === value) return this
    const size = this.size + Number(old === tombstone) - Number(value === tombstone)
    return new DiskValues(this.#codec, this.map.with([key, value], old, owner), size)
  }

  #keyOf(key: Key): Bytes {
    return keyIn(this.map.lineage.first, listOf(key))
  }
}

/** For values that JSON preserves. */
export function jsonCodec<V>(): ValueCodec<V> {
  return {
    encode: (key, value) => Buffer.from(JSON.stringify([key, value])).toString('latin1'),
    decode: (bytes) => JSON.parse(Buffer.from(bytes, 'latin1').toString()) as [Key, V],
  }
}

/** Bytes of old rows whose objects are reused. */
const maxRecentBytes = 262_144

/** Returns the same object for a recent row, so that a command sees one result of a random `up`, as it does on the heap. */
export function oldRowCodec({ layout, codec }: RowFormat): ValueCodec<OldRow> {
  const recent = new Map<Bytes, readonly [Key, OldRow]>()
  let recentBytes = 0
  const remember = (bytes: Bytes, old: OldRow): readonly [Key, OldRow] => {
    if ((recentBytes += bytes.length) > maxRecentBytes) {
      recent.clear()
      recentBytes = bytes.length
    }
    const pair = [keyOf(layout, old.row), old] as const
    recent.set(bytes, pair)
    return pair
  }
  return {
    // The given object is not remembered: for unchanged bytes, it would replace the result that the converter has.
    encode: (_, { row, version, record }) => record ?? codec.encode(row, version),
    decode: (bytes) => recent.get(bytes) ?? remember(bytes, codec.decode(bytes)),
  }
}
