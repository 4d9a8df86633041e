import type { Key } from '../../schema/definition/parts.ts'
import { Sought } from './key-hints.ts'
import { begins, type Edge, type Span } from './key-order.ts'
import {
  append,
  branchWidth,
  childAt,
  emptyLeaf,
  first,
  isOverfull,
  keyAt,
  type KeyOf,
  type Node,
  put,
  remove,
  route,
  search,
  sizeOf,
  splitRoot,
  widthOf,
} from './tree-node.ts'

/** Creates a map ordered by key. It takes keys of every type; the argument has no effect. */
export function orderedMap<V>(_keys: 'numbers' | 'strings' | 'any' = 'any'): OrderedMap<V> {
  return new OrderedMap(emptyLeaf(), 0)
}

/** Creates a map that stores no keys. Each value must be set under the key that `keyOf` derives from it. */
export function orderedBy<V>(keyOf: KeyOf<V>): OrderedMap<V> {
  return new OrderedMap(emptyLeaf(keyOf), 0)
}

/**
 * A persistent B+tree.
 *
 * A change copies one path from the root to a leaf. Nodes created under the same `owner` are changed in place, so a batch
 * copies each branch once. Once the owner is discarded, the map is immutable.
 */
export class OrderedMap<V> {
  readonly root: Node
  /** How many branches are above each leaf. */
  readonly height: number

  constructor(root: Node, height: number) {
    this.root = root
    this.height = height
  }

  get size(): number {
    return sizeOf(this.root)
  }

  get(key: Key): V | undefined {
    const sought = new Sought(key)
    let node = this.root
    for (let { height } = this; height > 0; height--) node = childAt(node, route(node, sought))
    const at = search(node, sought)
    return at < 0 ? undefined : (node[at + 1] as V)
  }

  /** `value` is not `undefined`. */
  set(key: Key, value: V, owner: object): OrderedMap<V> {
    const { height } = this
    if (append(this.root, height, key, value, owner)) return this
    const root = put(this.root, height, new Sought(key), value, owner)
    return isOverfull(root) ? this.#with(splitRoot(root, height, key), height + 1) : this.#with(root, height)
  }

  delete(key: Key, owner: object): OrderedMap<V> {
    let { height } = this
    let root = remove(this.root, height, new Sought(key), owner)
    for (; height > 0 && root.length === first + branchWidth; height--) root = childAt(root, first)
    return this.#with(root, height)
  }

  /** The values of a span, in order. The map must not be changed in place meanwhile. */
  values(span?: Span): Generator<V, void, undefined> {
    return this.#walk(span, (node, at) => node[at + 1] as V)
  }

  /** How many entries a span has, in logarithmic time. */
  count({ start, end }: Span): number {
    return (
      (end === undefined ? this.size : this.#countBefore(end)) -
      (start === undefined ? 0 : this.#countBefore(start))
    )
  }

  /** Like `values`, with their keys. */
  entries(span?: Span): Generator<readonly [Key, V], void, undefined> {
    return this.#walk(span, (node, at) => [keyAt(node, at), node[at + 1] as V])
  }

  *#walk<Item>(
    { start, end, reverse = false }: Span = {},
    itemAt: (node: Node, at: number) => Item,
  ): Generator<Item, void, undefined> {
    const path = this.#pathTo(reverse ? end : start, reverse)
    const limit = reverse ? start : end
    for (let leaf = path.pop(); leaf !== undefined; leaf = nextLeaf(path, this.height, reverse)) {
      const { node } = leaf
      const step = reverse ? -widthOf(node) : widthOf(node)
      for (let { at } = leaf; at >= first && at < node.length; at += step) {
        if (limit?.(keyAt(node, at)) === !reverse) return
        yield itemAt(node, at)
      }
    }
  }

  #countBefore(edge: Edge): number {
    const path = this.#pathTo(edge, false)
    const leaf = path.pop() as Step
    let count = (leaf.at - first) / widthOf(leaf.node)
    for (const { node, at } of path)
      for (let i = first; i < at; i += branchWidth) count += sizeOf(childAt(node, i))
    return count
  }

  /** The path to the first entry after `edge`, or to the last one before it. */
  #pathTo(edge: Edge | undefined, reverse: boolean): Step[] {
    const path: Step[] = []
    const after = (node: Node, from: number): number =>
      edge === undefined ? (reverse ? node.length : from) : firstAfter(node, from, edge)
    let node = this.root
    while (path.length < this.height) {
      // The entries after the edge may begin inside the previous child.
      const at = after(node, first + branchWidth) - branchWidth
      path.push({ node, at })
      node = childAt(node, at)
    }
    path.push({ node, at: after(node, first) - (reverse ? widthOf(node) : 0) })
    return path
  }

  #with(root: Node, height: number): OrderedMap<V> {
    return root === this.root ? this : new OrderedMap(root, height)
  }
}

/** Whether a key of `map` may begin with `fields`. It is seldom true in vain, and uses the hints, which an {@link Edge} cannot. */
export function mayHavePrefix({ root, height }: OrderedMap<unknown>, fields: Key): boolean {
  const sought = new Sought(fields)
  let node = root
  let bound: Key | undefined
  for (let level = 0; level < height; level++) {
    const at = route(node, sought)
    if (at + branchWidth < node.length) bound = keyAt(node, at + branchWidth)
    node = childAt(node, at)
  }
  const at = search(node, sought)
  if (at >= 0) return true
  const next = ~at < node.length ? keyAt(node, ~at) : bound
  return next !== undefined && begins(next, fields)
}

/** The position of a leaf walk in one node. */
interface Step {
  readonly node: Node
  at: number
}

/** The leaf beside the one that `path` led to, or nothing. */
function nextLeaf(path: Step[], height: number, reverse: boolean): Step | undefined {
  for (let branch = path.at(-1); branch !== undefined; branch = path.at(-1)) {
    branch.at += reverse ? -branchWidth : branchWidth
    if (branch.at < first || branch.at >= branch.node.length) {
      path.pop()
      continue
    }
    let node = childAt(branch.node, branch.at)
    for (;;) {
      const next = { node, at: reverse ? node.length - widthOf(node) : first }
      if (path.length === height) return next
      path.push(next)
      node = childAt(node, next.at)
    }
  }
  return undefined
}

/** The position of the first entry from `from` on that is after `edge`. */
function firstAfter(node: Node, from: number, edge: Edge): number {
  const width = widthOf(node)
  let low = 0
  let high = (node.length - from) / width
  while (low < high) {
    const middle = (low + high) >>> 1
    if (edge(keyAt(node, from + width * middle))) high = middle
    else low = middle + 1
  }
  return from + width * low
}
