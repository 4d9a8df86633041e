import type { Key } from '../../schema/definition/parts.ts'
import {
  hintOf,
  hintOfValue,
  type PartOf,
  type PrefixLength,
  sharedPrefix,
  type Sought,
} from './key-hints.ts'
import { compareKeys } from './key-order.ts'

/**
 * A node of a B+tree is one array, because each extra object costs a cache miss:
 *
 *     [owner, entries below, prefix, keyOf, hint, item, key, hint, item, key, ...]
 *
 * In a leaf the items are the values. A leaf with a `keyOf` stores no keys, and derives them from its values. In a branch the
 * items are child nodes, each with the lowest key that belongs in it. All keys that belong in a node share its `prefix`, and
 * their hints are made of what follows that.
 */
export type Node = unknown[]

/** Derives the key of a value. */
export type KeyOf<V> = (value: V) => Key

/** Derives the key of a value, whole or field by field. */
export interface DerivedKey<V> {
  readonly keyOf: KeyOf<V>
  readonly partOf: PartOf<V>
}

/** Where a node has its first entry. */
export const first = 4
export const branchWidth = 3
const maxEntries = 32
const minEntries = 8
/** With `undefined` beside numbers, V8 marks a literal as an array with holes. That spreads to all nodes, and slows `toSpliced` 25 times. */
export const noOwner = null
/** Sorts before every other key. */
export const lowestKey: Key = []

export function emptyLeaf(keyOf?: KeyOf<never>): Node {
  return [noOwner, 0, 0, keyOf]
}

/** A leaf of sorted values, for the keys from `low` to before `high`. */
export function newLeaf<V>(
  values: readonly V[],
  { keyOf, partOf }: DerivedKey<V>,
  low: Key,
  high: Key | undefined,
): Node {
  const prefix = prefixBetween(low, high)
  const leaf: Node = [noOwner, values.length, prefix, keyOf]
  for (const value of values) leaf.push(hintOfValue(value, partOf, prefix), value)
  // A copy has no spare capacity.
  return leaf.slice()
}

/** A branch of sorted children with their lower bounds, for the keys before `high`. */
export function newBranch(children: readonly Node[], bounds: readonly Key[], high: Key | undefined): Node {
  const branch: Node = [noOwner, children.reduce((sum, child) => sum + sizeOf(child), 0), 0, undefined]
  for (const [i, child] of children.entries()) branch.push(0, child, bounds[i])
  setPrefix(branch, prefixBetween(bounds[0]!, high))
  return branch.slice()
}

function prefixBetween(low: Key, high: Key | undefined): PrefixLength {
  return high === undefined ? 0 : sharedPrefix(low, high)
}

/** The entries in all leaves below a node. */
export const sizeOf = (node: Node): number => node[1] as number
/** From one entry to the next. */
export const widthOf = (node: Node): number => (node[3] === undefined ? branchWidth : 2)
export const childAt = (branch: Node, at: number): Node => branch[at + 1] as Node
const lastChildOf = (branch: Node): Node => childAt(branch, branch.length - branchWidth)
const prefixOf = (node: Node): PrefixLength => node[2] as PrefixLength
const entriesIn = (node: Node): number => (node.length - first) / widthOf(node)

export function keyAt(node: Node, at: number): Key {
  const keyOf = node[3] as KeyOf<unknown> | undefined
  return keyOf === undefined ? (node[at + 2] as Key) : keyOf(node[at + 1])
}

/** The position of a key that belongs in `leaf`. If it is not there, `~position` of the first higher key. */
export function search(leaf: Node, sought: Sought): number {
  const width = widthOf(leaf)
  const hint = sought.hintAfter(prefixOf(leaf))
  const at = lastUpTo(leaf, hint, width)
  if (at < first || leaf[at] !== hint) return ~(at + width)
  return width === branchWidth && leaf[at + 2] === sought.key ? at : searchTies(leaf, sought.key, at)
}

/** The position of the child in which a key belongs. */
export function route(branch: Node, sought: Sought): number {
  const hint = sought.hintAfter(prefixOf(branch))
  let at = lastUpTo(branch, hint, branchWidth)
  if (at > first && branch[at] === hint) {
    const found = searchTies(branch, sought.key, at)
    at = found >= 0 ? found : ~found - branchWidth
  }
  return at < first ? first : at
}

/** The position of the last entry whose hint is at most `hint`. */
function lastUpTo(node: Node, hint: number, width: number): number {
  let at = node.length - width
  // In strides, a node comes from memory all at once; each halving would wait for its own part.
  const stride = 5 * width
  while (at - stride >= first && (node[at - stride] as number) > hint) at -= stride
  while (at >= first && (node[at] as number) > hint) at -= width
  return at
}

/** Like {@link search}, among the entries that have the hint of `key`. `last` is the highest of them. */
function searchTies(node: Node, key: Key, last: number): number {
  const width = widthOf(node)
  const order = compareKeys(keyAt(node, last), key)
  if (order <= 0) return order === 0 ? last : ~(last + width)
  let low = last
  while (low > first && node[low - width] === node[last]) low -= width
  for (let high = last; low < high;) {
    const at = low + width * (((high - low) / width) >> 1)
    const order = compareKeys(keyAt(node, at), key)
    if (order === 0) return at
    if (order < 0) low = at + width
    else high = at
  }
  return ~low
}

/**
 * Adds an entry in place if it is the highest, and the last leaf is the owner's and has room. Snapshots list their rows in order.
 *
 * @returns whether it did
 */
export function append(root: Node, height: number, key: Key, value: unknown, owner: object): boolean {
  let leaf = root
  for (let level = 0; level < height && leaf[0] === owner; level++) leaf = lastChildOf(leaf)
  const width = widthOf(leaf)
  if (leaf[0] !== owner || leaf.length === first || leaf.length >= first + maxEntries * width) return false
  if (compareKeys(keyAt(leaf, leaf.length - width), key) >= 0) return false
  for (let node = root; node !== leaf; node = lastChildOf(node)) node[1] = sizeOf(node) + 1
  leaf[1] = sizeOf(leaf) + 1
  leaf.push(hintOf(key, prefixOf(leaf)), value)
  if (width === branchWidth) leaf.push(key)
  return true
}

/** Sets an entry below `node`. The result may be too long: see {@link isOverfull}. */
export function put(node: Node, height: number, sought: Sought, value: unknown, owner: object): Node {
  if (height === 0) return putInLeaf(node, sought, value, owner)
  const at = route(node, sought)
  const old = childAt(node, at)
  const before = sizeOf(old)
  const child = put(old, height - 1, sought, value, owner)
  const own = owned(node, owner)
  if (child !== old) own[at + 1] = child
  if (sizeOf(child) === before) return own
  own[1] = sizeOf(own) + 1
  if (isOverfull(child)) splitChild(own, at, height - 1, sought.key)
  return own
}

function putInLeaf(leaf: Node, sought: Sought, value: unknown, owner: object): Node {
  const at = search(leaf, sought)
  if (at >= 0) {
    const own = owned(leaf, owner)
    own[at + 1] = value
    return own
  }
  const hint = sought.hintAfter(prefixOf(leaf))
  // A copy has exactly its length. An array that grows in place reserves half as much again.
  const own =
    widthOf(leaf) === branchWidth
      ? leaf.toSpliced(~at, 0, hint, value, sought.key)
      : leaf.toSpliced(~at, 0, hint, value)
  own[0] = owner
  own[1] = sizeOf(own) + 1
  return own
}

export const isOverfull = (node: Node): boolean => node.length > first + maxEntries * widthOf(node)

/** A branch above the two parts of an overfull root, to which `added` was just added. */
export function splitRoot(root: Node, height: number, added: Key): Node {
  const branch = newBranch([root], [lowestKey], undefined)
  splitChild(branch, first, height, added)
  return branch
}

/** Removes an entry below `node`. If there is none, nothing is copied. */
export function remove(node: Node, height: number, sought: Sought, owner: object): Node {
  if (height === 0) return removeFromLeaf(node, sought, owner)
  const at = route(node, sought)
  const old = childAt(node, at)
  const before = sizeOf(old)
  const child = remove(old, height - 1, sought, owner)
  if (sizeOf(child) === before) return node
  const own = owned(node, owner)
  own[1] = sizeOf(own) - 1
  own[at + 1] = child
  if (entriesIn(child) < minEntries && entriesIn(own) > 1) mend(own, at, height - 1, owner)
  return own
}

function removeFromLeaf(leaf: Node, sought: Sought, owner: object): Node {
  const at = search(leaf, sought)
  if (at < 0) return leaf
  const own = leaf.toSpliced(at, widthOf(leaf))
  own[0] = owner
  own[1] = sizeOf(own) - 1
  return own
}

/** Joins the short child at `at` with one beside it, or shares out what both have. */
function mend(branch: Node, at: number, height: number, owner: object): void {
  const left = at === first ? at : at - branchWidth
  const right = childAt(branch, left + branchWidth)
  const both = childAt(branch, left).concat(right.slice(first))
  both[0] = owner
  both[1] = sizeOf(both) + sizeOf(right)
  if (prefixOf(both) !== prefixOf(right)) setPrefix(both, Math.min(prefixOf(both), prefixOf(right)))
  branch[left + 1] = both
  branch.splice(left + branchWidth, branchWidth)
  if (isOverfull(both)) splitChild(branch, left, height, undefined)
}

/** `node` itself if `owner` made it, or a copy that is the owner's. */
function owned(node: Node, owner: object): Node {
  if (node[0] === owner) return node
  const own = node.slice()
  own[0] = owner
  return own
}

/** Splits a child in half; before its last entry if that is `added`, so that keys in order fill their nodes. Both are owned. */
function splitChild(branch: Node, at: number, height: number, added: Key | undefined): void {
  const child = childAt(branch, at)
  const width = widthOf(child)
  const last = child.length - width
  const isAppended = added !== undefined && compareKeys(keyAt(child, last), added) === 0
  const from = isAppended ? last : first + width * (entriesIn(child) >> 1)
  const left = child.slice(0, from)
  const right = child.toSpliced(first, from - first)
  right[1] = height === 0 ? entriesIn(right) : 0
  if (height > 0)
    for (let i = first; i < right.length; i += width) right[1] = sizeOf(right) + sizeOf(childAt(right, i))
  left[1] = sizeOf(child) - sizeOf(right)
  const bound = keyAt(right, first)
  branch[at + 1] = left
  branch.splice(at + branchWidth, 0, hintOf(bound, prefixOf(branch)), right, bound)
  lengthenPrefix(branch, at)
  lengthenPrefix(branch, at + branchWidth)
}

/**
 * Gives a child the prefix of its bounds, if its hints no longer tell its keys apart: that reads every key. The last child's upper
 * bound is not in the branch, so it keeps its prefix.
 */
function lengthenPrefix(branch: Node, at: number): void {
  const child = childAt(branch, at)
  if (at + branchWidth === branch.length || !hasTies(child)) return
  const prefix = sharedPrefix(keyAt(branch, at), keyAt(branch, at + branchWidth))
  if (prefix > prefixOf(child)) setPrefix(child, prefix)
}

function hasTies(node: Node): boolean {
  const width = widthOf(node)
  for (let at = first + width; at < node.length; at += width) if (node[at] === node[at - width]) return true
  return false
}

function setPrefix(node: Node, prefix: PrefixLength): void {
  node[2] = prefix
  for (let at = first; at < node.length; at += widthOf(node)) node[at] = hintOf(keyAt(node, at), prefix)
}
