/** How long each of some conditions has held without interruption. */
export class Durations<Key> {
  #sinceMs = new Map<Key, number>()
  #nowMs = 0

  /** @param holding - all that hold now */
  update(holding: readonly Key[], nowMs: number): void {
    this.#sinceMs = new Map(holding.map((key) => [key, this.#sinceMs.get(key) ?? nowMs]))
    this.#nowMs = nowMs
  }

  /** In milliseconds; 0 if it does not hold. */
  of(key: Key): number {
    return this.#nowMs - (this.#sinceMs.get(key) ?? this.#nowMs)
  }
}
