import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import { compareKeys, type Edge, isBelow, type Span } from './key-order.ts'

/**
 * A node is one array, because each extra object costs a cache miss:
 *
 *     [owner, entries below, key, item, hint, key, item, hint, ...]
 *
 * In a leaf the items are the values. In a branch they are child nodes, each after a lower bound of its keys. A hint usually
 * orders two keys without reading their strings, which lie elsewhere in memory.
 */
export type Node = unknown[]

/** Where a node has its first key. */
export const first = 2
/** From one key to the next. */
export const width = 3
const longest = first + width * 32
const shortest = first + width * 8

/** The place of the first key in `node` that is not below `key`; the node's length if there is none. */
type Search = (node: Node, key: Key, hint: KeyPart) => number

/** A key, and how to find it. */
interface Sought {
  readonly key: Key
  readonly hint: KeyPart
  readonly search: Search
}

/** Creates a map ordered by key. If all keys have one type, naming it in `keys` makes comparisons faster. */
export function orderedMap<V>(keys: 'numbers' | 'strings' | 'any' = 'any'): OrderedMap<V> {
  return new OrderedMap(searches[keys], [undefined, 0], 0)
}

/**
 * A persistent B+tree.
 *
 * A change copies one path from the root to a leaf. Nodes created under the same `owner` are changed in place, so a batch
 * copies each node once. Once the owner is discarded, the map is immutable.
 */
export class OrderedMap<V> {
  readonly #search: Search
  readonly root: Node
  /** How many branches are above each leaf. */
  readonly height: number

  constructor(search: Search, root: Node, height: number) {
    this.#search = search
    this.root = root
    this.height = height
  }

  get size(): number {
    return sizeOf(this.root)
  }

  get(key: Key): V | undefined {
    const search = this.#search
    const hint = hintOf(key, search)
    let node = this.root
    for (let { height } = this; height > 0; height--) {
      node = node[childAt(node, search(node, key, hint), key, hint) + 1] as Node
    }
    const at = search(node, key, hint)
    return hasAt(node, at, key, hint) ? (node[at + 1] as V) : undefined
  }

  /** `value` is not `undefined`. */
  set(key: Key, value: V, owner: object): OrderedMap<V> {
    const root = put(
      this.root,
      this.height,
      { key, hint: hintOf(key, this.#search), search: this.#search },
      value,
      owner,
    )
    if (root.length <= longest) return this.#with(root, this.height)
    const size = sizeOf(root)
    const right = splitOff(root, this.height, key, owner)
    const children = [...childOf(root), ...childOf(right)]
    return this.#with([owner, size, ...children], this.height + 1)
  }

  delete(key: Key, owner: object): OrderedMap<V> {
    if (this.get(key) === undefined) return this
    let root = remove(this.root, this.height, key, owner, this.#search)
    let { height } = this
    for (; height > 0 && root.length === first + width; height--) root = root[first + 1] as Node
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
    return this.#walk(span, (node, at) => [node[at] as Key, node[at + 1] as V])
  }

  *#walk<Item>(
    { start, end, reverse = false }: Span = {},
    itemAt: (node: Node, at: number) => Item,
  ): Generator<Item, void, undefined> {
    const path = this.#pathTo(reverse ? end : start, reverse)
    const step = reverse ? -width : width
    for (let leaf = path.pop(); leaf !== undefined; leaf = nextLeaf(path, this.height, step)) {
      const { node } = leaf
      for (let { at } = leaf; at >= first && at < node.length; at += step) {
        if (reverse ? start?.(node[at] as Key) === false : end?.(node[at] as Key) === true) return
        yield itemAt(node, at)
      }
    }
  }

  #countBefore(edge: Edge): number {
    const path = this.#pathTo(edge, false)
    let count = ((path.pop() as Step).at - first) / width
    for (const { node, at } of path)
      for (let i = first; i < at; i += width) count += sizeOf(node[i + 1] as Node)
    return count
  }

  /** The path to the first entry after `edge`, or to the last one before it. */
  #pathTo(edge: Edge | undefined, reverse: boolean): Step[] {
    const path: Step[] = []
    for (let node = this.root; ; node = (path.at(-1) as Step).node[(path.at(-1) as Step).at + 1] as Node) {
      const behind = edge === undefined ? (reverse ? node.length : first) : firstBehind(node, edge)
      if (path.length === this.height) {
        path.push({ node, at: reverse ? behind - width : behind })
        return path
      }
      // The entries after the edge may begin inside the previous child.
      path.push({ node, at: Math.max(behind - width, first) })
    }
  }

  #with(root: Node, height: number): OrderedMap<V> {
    return root === this.root ? this : new OrderedMap(this.#search, root, height)
  }
}

const sizeOf = (node: Node): number => node[1] as number

/** Whether `key` is at the search position `at`. */
function hasAt(node: Node, at: number, key: Key, hint: KeyPart): boolean {
  if (at === node.length || node[at + 2] !== hint) return false
  const found = node[at] as Key
  return found === key || (typeof key === 'object' && compareKeys(found, key) === 0)
}

/** The child of a branch in which `key` is, if it is anywhere. */
function childAt(branch: Node, at: number, key: Key, hint: KeyPart): number {
  return at === first || hasAt(branch, at, key, hint) ? at : at - width
}

/** An entry of a branch. */
function childOf(node: Node): readonly [unknown, Node, unknown] {
  return [node[first], node, node[first + 2]]
}

function put(node: Node, height: number, sought: Sought, value: unknown, owner: object): Node {
  const { key, hint, search } = sought
  const at = search(node, key, hint)
  const own = owned(node, owner)
  if (height === 0) {
    if (hasAt(own, at, key, hint)) {
      own[at + 1] = value
      return own
    }
    insert(own, at, sought, value)
    own[1] = sizeOf(own) + 1
    return own
  }
  const place = childAt(own, at, key, hint)
  const before = sizeOf(own[place + 1] as Node)
  const child = put(own[place + 1] as Node, height - 1, sought, value, owner)
  own[1] = sizeOf(own) + sizeOf(child) - before
  own[place + 1] = child
  if (at === first) {
    own[first] = key
    own[first + 2] = hint
  }
  if (child.length > longest) {
    const right = splitOff(child, height - 1, key, owner)
    own.splice(place + width, 0, ...childOf(right))
  }
  return own
}

/** By hand: with `splice`, a large table takes longer to load. */
function insert(leaf: Node, at: number, { key, hint }: Sought, value: unknown): void {
  for (let i = leaf.push(key, value, hint) - 1; i >= at + width; i--) leaf[i] = leaf[i - width]
  leaf[at] = key
  leaf[at + 1] = value
  leaf[at + 2] = hint
}

function remove(node: Node, height: number, key: Key, owner: object, search: Search): Node {
  const hint = hintOf(key, search)
  const at = search(node, key, hint)
  const own = owned(node, owner)
  own[1] = sizeOf(own) - 1
  if (height === 0) {
    own.splice(at, width)
    return own
  }
  const place = childAt(own, at, key, hint)
  const child = remove(own[place + 1] as Node, height - 1, key, owner, search)
  own[place + 1] = child
  if (child.length < shortest && own.length > first + width) mend(own, place, height - 1, owner)
  return own
}

/** Joins the short child at `place` with one beside it, or shares out what both have. */
function mend(branch: Node, place: number, height: number, owner: object): void {
  const left = place === first ? place : place - width
  const both = owned(branch[left + 1] as Node, owner)
  const right = branch[left + width + 1] as Node
  for (let i = first; i < right.length; i++) both.push(right[i])
  both[1] = sizeOf(both) + sizeOf(right)
  branch[left + 1] = both
  if (both.length <= longest) {
    branch.splice(left + width, width)
    return
  }
  const half = splitOff(both, height, undefined, owner)
  branch.splice(left + width, width, ...childOf(half))
}

/** `node` itself if `owner` made it, or a copy that is the owner's. */
function owned(node: Node, owner: object): Node {
  if (node[0] === owner) return node
  const own = node.slice()
  own[0] = owner
  return own
}

/** Takes the upper half out of `node`; only the last item if `added` came with it, so that keys in order fill their nodes. */
function splitOff(node: Node, height: number, added: Key | undefined, owner: object): Node {
  const last = node.length - width
  const from = node[last] === added ? last : first + width * (entriesIn(node) >> 1)
  const right = node.slice(from - first)
  node.length = from
  right[0] = owner
  right[1] = height === 0 ? entriesIn(right) : 0
  if (height > 0)
    for (let i = first; i < right.length; i += width) right[1] = sizeOf(right) + sizeOf(right[i + 1] as Node)
  node[1] = sizeOf(node) - sizeOf(right)
  return right
}

/** The position of a leaf walk in one node. */
interface Step {
  readonly node: Node
  at: number
}

/** The leaf beside the one that `path` led to, or nothing. */
function nextLeaf(path: Step[], height: number, step: number): Step | undefined {
  for (let branch = path.at(-1); branch !== undefined; branch = path.at(-1)) {
    branch.at += step
    if (branch.at < first || branch.at >= branch.node.length) {
      path.pop()
      continue
    }
    let node = branch.node[branch.at + 1] as Node
    for (;;) {
      const next = { node, at: step > 0 ? first : node.length - width }
      if (path.length === height) return next
      path.push(next)
      node = node[next.at + 1] as Node
    }
  }
  return undefined
}

function firstBehind(node: Node, edge: (key: Key) => boolean): number {
  let low = 0
  let high = entriesIn(node)
  while (low < high) {
    const middle = (low + high) >>> 1
    if (edge(node[first + width * middle] as Key)) high = middle
    else low = middle + 1
  }
  return first + width * low
}

function entriesIn(node: Node): number {
  return ((node.length - first) / width) | 0
}

/**
 * Of two keys, the lower one never has the higher hint. Where all are text it is a number, made of the first four characters as far
 * as they are ASCII. Otherwise it is the first field: to get at that through its key takes two more waits for memory.
 */
function hintOf(key: Key, search: Search): KeyPart {
  const start = typeof key === 'object' ? (key[0] ?? -Infinity) : key
  if (typeof start !== 'string' || search !== searches.strings) return start
  let hint = 0
  for (let i = 0; i < 4; i++) {
    const unit = i < start.length ? start.charCodeAt(i) + 1 : 0
    // All characters above ASCII are equal here, and so everything after one must be too.
    if (unit > 126) return (hint * 128 + 127) * 128 ** (3 - i)
    hint = hint * 128 + unit
  }
  return hint
}

// Three searches: each function stays fast because it only ever sees one kind of keys.
const searches: Readonly<Record<'numbers' | 'strings' | 'any', Search>> = {
  numbers(node, key) {
    let low = 0
    let high = entriesIn(node)
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((node[first + width * middle] as number) < (key as number)) low = middle + 1
      else high = middle
    }
    return first + width * low
  },
  strings(node, key, hint) {
    let low = 0
    let high = entriesIn(node)
    // Read in order, a node comes from memory all at once; each halving would wait for its own part.
    while (low < high && (node[first + width * low + 2] as number) < (hint as number)) low++
    if (low + 1 < high && node[first + width * (low + 1) + 2] !== hint) high = low + 1
    while (low < high) {
      const middle = (low + high) >>> 1
      const at = first + width * middle
      if (node[at + 2] === hint && (node[at] as string) < (key as string)) low = middle + 1
      else high = middle
    }
    return first + width * low
  },
  any(node, key, hint) {
    let low = 0
    let high = entriesIn(node)
    // Compare by hints alone first: testing two strings for equality as well takes a second pass.
    while (low < high) {
      const middle = (low + high) >>> 1
      if (isBelow(node[first + width * middle + 2] as KeyPart, hint)) low = middle + 1
      else high = middle
    }
    high = entriesIn(node)
    if (low === high || node[first + width * low + 2] !== hint) return first + width * low
    while (low < high) {
      const middle = (low + high) >>> 1
      const at = first + width * middle
      if (node[at + 2] === hint && compareKeys(node[at] as Key, key) < 0) low = middle + 1
      else high = middle
    }
    return first + width * low
  },
}
