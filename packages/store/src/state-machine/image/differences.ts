import type { Key } from '../../schema/definition/parts.ts'
import type { RowChange } from '../../schema/definition/rows.ts'
import { compareKeys } from './key-order.ts'
import type { OrderedMap } from './ordered-map.ts'
import { first, keyAt, type Node, noOwner, widthOf } from './tree-node.ts'

/**
 * The differences between two versions of a map, in key order. Shared nodes are skipped, so the cost is proportional to the
 * difference.
 *
 * `same` compares two values that are not identical.
 */
export function* differences<V>(
  older: OrderedMap<V>,
  newer: OrderedMap<V>,
  same: (a: V, b: V) => boolean,
): Generator<RowChange<Key, V>, void, undefined> {
  const was = new Walk(older)
  const is = new Walk(newer)
  for (;;) {
    was.passShared(is)
    if (was.height > 0 && was.item === is.item) {
      was.next()
      is.next()
    } else if (was.height > 0 || is.height > 0) {
      const height = Math.max(was.height, is.height)
      if (was.height === height) was.open()
      if (is.height === height) is.open()
    } else if (was.isOver && is.isOver) return
    else {
      const oldKey = was.key
      const newKey = is.key
      const order = oldKey === undefined ? 1 : newKey === undefined ? -1 : compareKeys(oldKey, newKey)
      const before = order <= 0 ? (was.item as V) : undefined
      const after = order >= 0 ? (is.item as V) : undefined
      if (order <= 0) was.next()
      if (order >= 0) is.next()
      if (before === after || (before !== undefined && after !== undefined && same(before, after))) continue
      yield { key: (order <= 0 ? oldKey : newKey) as Key, before, after }
    }
  }
}

/** Walks a map in key order, and descends into a node only on request. */
class Walk {
  readonly #path: { readonly node: Node; at: number }[]
  #heightOfRoot: number

  constructor(map: OrderedMap<unknown>) {
    // As if the root were the only child of a branch.
    this.#path = [{ node: [noOwner, 0, 0, undefined, 0, map.root], at: first }]
    this.#heightOfRoot = map.height + 1
  }

  get isOver(): boolean {
    return this.#path.length === 0
  }
  /** The height of the current item: 0 for an entry, more for a node. */
  get height(): number {
    return this.isOver ? 0 : this.#heightOfRoot + 1 - this.#path.length
  }
  get item(): unknown {
    const here = this.#path.at(-1)
    return here?.node[here.at + 1]
  }
  get key(): Key | undefined {
    const here = this.#path.at(-1)
    return here && keyAt(here.node, here.at)
  }

  /**
   * Advances both walks while their nodes hold the same items, up to the last entry of either. Most of a copied node is
   * unchanged.
   */
  passShared(other: Walk): void {
    const here = this.#path.at(-1)
    const there = other.#path.at(-1)
    if (here === undefined || there === undefined) return
    const width = widthOf(here.node)
    if (width !== widthOf(there.node)) return
    // The item, and the key if it is stored. Not with ===, for which V8 reads what both point to, even if that is one thing: a wait for memory each time.
    while (
      here.at + width < here.node.length &&
      there.at + width < there.node.length &&
      Object.is(here.node[here.at + 1], there.node[there.at + 1]) &&
      Object.is(here.node[here.at + width - 1], there.node[there.at + width - 1])
    ) {
      here.at += width
      there.at += width
    }
  }

  open(): void {
    this.#path.push({ node: this.item as Node, at: first })
    this.#leaveEnds()
  }
  next(): void {
    const here = this.#path.at(-1)
    if (here !== undefined) here.at += widthOf(here.node)
    this.#leaveEnds()
  }

  #leaveEnds(): void {
    for (
      let here = this.#path.at(-1);
      here !== undefined && here.at >= here.node.length;
      here = this.#path.at(-1)
    ) {
      this.#path.pop()
      const above = this.#path.at(-1)
      if (above !== undefined) above.at += widthOf(above.node)
    }
  }
}
