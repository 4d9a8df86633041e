import { type OrderedMap, orderedMap } from '@quorate/store/rows'

type Key = number | string

/** The part of Immutable.js that the old image used, on the store's persistent map. Each change has its own owner, and so copies. */
class PersistentMap<K extends Key, V> implements Iterable<[K, V]> {
  readonly #map: OrderedMap<V>

  constructor(map: OrderedMap<V>) {
    this.#map = map
  }

  get size(): number {
    return this.#map.size
  }

  isEmpty(): boolean {
    return this.size === 0
  }

  get(key: K): V | undefined {
    return this.#map.get(key)
  }

  has(key: K): boolean {
    return this.get(key) !== undefined
  }

  set(key: K, value: V): Map<K, V> {
    return this.get(key) === value ? this : new PersistentMap(this.#map.set(key, value, {}))
  }

  update(key: K, absent: V, change: (value: V) => V): Map<K, V> {
    return this.set(key, change(this.get(key) ?? absent))
  }

  delete(key: K): Map<K, V> {
    return this.has(key) ? new PersistentMap(this.#map.delete(key, {})) : this
  }

  *keys(): IterableIterator<K> {
    for (const [key] of this) yield key
  }

  values(): IterableIterator<V> {
    return this.#map.values()
  }

  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.#map.entries() as IterableIterator<[K, V]>
  }
}

class PersistentSet<K extends Key> implements Iterable<K> {
  readonly #members: Map<K, K>

  constructor(members: Map<K, K>) {
    this.#members = members
  }

  get size(): number {
    return this.#members.size
  }

  isEmpty(): boolean {
    return this.size === 0
  }

  add(member: K): Set<K> {
    return new PersistentSet(this.#members.set(member, member))
  }

  delete(member: K): Set<K> {
    return new PersistentSet(this.#members.delete(member))
  }

  [Symbol.iterator](): IterableIterator<K> {
    return this.#members.values()
  }
}

export type Map<K extends Key, V> = PersistentMap<K, V>
export type Set<K extends Key> = PersistentSet<K>

/** An empty persistent map. */
export function Map<K extends Key, V>(): Map<K, V> {
  return new PersistentMap(orderedMap<V>())
}

/** An empty persistent set. */
export function Set<K extends Key>(): Set<K> {
  return new PersistentSet(Map<K, K>())
}
