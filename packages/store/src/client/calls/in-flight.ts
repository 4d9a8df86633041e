/** Something that is over at some time. */
export interface Ending {
  isOver: boolean
}

/**
 * The items in flight, in start order.
 *
 * A `Set` would burden the garbage collector: each rehash links the old table to the new one, so an old-generation table keeps
 * all its successors alive.
 */
export class InFlight<Item extends Ending> {
  #items: Item[] = []
  #over = 0
  /** All before it are over. */
  #oldest = 0

  get size(): number {
    return this.#items.length - this.#over
  }

  get oldest(): Item | undefined {
    while (this.#items[this.#oldest]?.isOver === true) this.#oldest += 1
    return this.#items[this.#oldest]
  }

  add(item: Item): void {
    this.#items.push(item)
  }

  /** `item` is one of these, and is over from now on. */
  end(item: Item): void {
    item.isOver = true
    this.#over += 1
    // As many go as stay, so that each costs the same however many there are.
    if (this.#over >= 32 && this.#over * 2 >= this.#items.length) this.compact()
  }

  /** Releases the items that are over. */
  compact(): void {
    this.#items = this.#items.filter(({ isOver }) => !isOver)
    this.#over = 0
    this.#oldest = 0
  }

  /** The items currently in flight. */
  *[Symbol.iterator](): Generator<Item, void, undefined> {
    for (const item of this.#items) if (!item.isOver) yield item
  }
}
