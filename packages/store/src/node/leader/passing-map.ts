/** With fewer deletions, a map is not copied. */
const leastDeletions = 256

/**
 * A map whose entries are soon deleted. Each rehash of a `Map` links the old table to the new one, so one table in the old generation
 * keeps all its successors alive, with their values. This one starts a new `Map` from time to time.
 */
export class PassingMap<Key, Value> {
  #map = new Map<Key, Value>()
  #deletions = 0

  get(key: Key): Value | undefined {
    return this.#map.get(key)
  }

  set(key: Key, value: Value): void {
    this.#map.set(key, value)
  }

  delete(key: Key): void {
    this.#map.delete(key)
    if (++this.#deletions < leastDeletions + 8 * this.#map.size) return
    this.#map = new Map(this.#map)
    this.#deletions = 0
  }
}
