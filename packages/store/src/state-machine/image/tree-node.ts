import type { Key } from '../../schema/definition/parts.ts'
import { hintOf, type PrefixLength, sharedPrefix } from './key-hints.ts'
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

/** Where a node has its first entry. */
export const first = 4
export const branchWidth = 3
const maxEntries = 32
const minEntries = 8
/** Sorts before every other key. */
const lowestKey: Key = []

export function emptyLeaf(keyOf?: KeyOf<never>): Node {
  return [undefined, 0, 0, keyOf]
}

/** The entries in all leaves below a node. */
export const sizeOf = (node: Node): number => node[1] as number
/** From one entry to the next. */
export const widthOf = (node: Node): number => (node[3] === undefined ? branchWidth : 2)
export const childAt = (branch: Node, at: number): Node => branch[at + 1] as Node
const prefixOf = (node: Node): PrefixLength => node[2] as PrefixLength
const entriesIn = (node: Node): number => (node.length - first) / widthOf(node)

export function keyAt(node: Node, at: number): Key {
  const keyOf = node[3] as KeyOf<unknown> | undefined
  return keyOf === undefined ? (node[at + 2] as Key) : keyOf(node[at + 1])
}

/** The position of `key`, which belongs in `node`. If it is not there, `~position` of the first higher key. */
export function search(node: Node, key: Key): number {
  const width = widthOf(node)
  const hint = hintOf(key, prefixOf(node))
  let high = node.length
  // Read in order, a node comes from memory all at once; each halving would wait for its own part. Ascending keys end at once.
  while (high > first && (node[high - width] as number) > hint) high -= width
  let low = high
  while (low > first && node[low - width] === hint) low -= width
  for (let at = high - width; low < high; at = low + width * (((high - low) / width) >> 1)) {
    const order = compareKeys(keyAt(node, at), key)
    if (order === 0) return at
    if (order < 0) low = at + width
    else high = at
  }
  return ~low
}

/** The position of the child in which `key` belongs. */
export function route(branch: Node, key: Key): number {
  const at = search(branch, key)
  return at >= 0 ? at : Math.max(first, ~at - branchWidth)
}

/** Sets an entry below `node`. The result may be too long: see {@link isOverfull}. */
export function put(node: Node, height: number, key: Key, value: unknown, owner: object): Node {
  if (height === 0) return putInLeaf(node, key, value, owner)
  const at = route(node, key)
  const before = sizeOf(childAt(node, at))
  const child = put(childAt(node, at), height - 1, key, value, owner)
  const own = owned(node, owner)
  own[1] = sizeOf(own) + sizeOf(child) - before
  own[at + 1] = child
  if (isOverfull(child)) splitChild(own, at, height - 1, key)
  return own
}

function putInLeaf(leaf: Node, key: Key, value: unknown, owner: object): Node {
  const at = search(leaf, key)
  if (at >= 0) {
    const own = owned(leaf, owner)
    own[at + 1] = value
    return own
  }
  const hint = hintOf(key, prefixOf(leaf))
  // A copy has exactly its length. An array that grows in place reserves half as much again.
  const own =
    widthOf(leaf) === 2 ? leaf.toSpliced(~at, 0, hint, value) : leaf.toSpliced(~at, 0, hint, value, key)
  own[0] = owner
  own[1] = sizeOf(own) + 1
  return own
}

export const isOverfull = (node: Node): boolean => node.length > first + maxEntries * widthOf(node)

/** A branch above the two parts of an overfull root, to which `added` was just added. */
export function splitRoot(root: Node, height: number, added: Key): Node {
  const branch = [root[0], sizeOf(root), 0, undefined, hintOf(lowestKey, 0), root, lowestKey]
  splitChild(branch, first, height, added)
  return branch
}

/** Removes an entry that exists below `node`. */
export function remove(node: Node, height: number, key: Key, owner: object): Node {
  const own = owned(node, owner)
  own[1] = sizeOf(own) - 1
  if (height === 0) {
    own.splice(search(own, key), widthOf(own))
    return own
  }
  const at = route(own, key)
  const child = remove(childAt(own, at), height - 1, key, owner)
  own[at + 1] = child
  if (entriesIn(child) < minEntries && entriesIn(own) > 1) mend(own, at, height - 1, owner)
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

/** Gives a child the prefix of its bounds. The last child's upper bound is not in the branch, and its old prefix still holds. */
function lengthenPrefix(branch: Node, at: number): void {
  if (at + branchWidth === branch.length) return
  const prefix = sharedPrefix(keyAt(branch, at), keyAt(branch, at + branchWidth))
  if (prefix > prefixOf(childAt(branch, at))) setPrefix(childAt(branch, at), prefix)
}

function setPrefix(node: Node, prefix: PrefixLength): void {
  node[2] = prefix
  for (let at = first; at < node.length; at += widthOf(node)) node[at] = hintOf(keyAt(node, at), prefix)
}
