import type { Key } from '../../schema/definition/parts.ts'
import { OrderedMap, orderedBy } from './ordered-map.ts'
import { keysPerStep, sortByKey } from './sort-by-key.ts'
import { type DerivedKey, lowestKey, newBranch, newLeaf, type Node } from './tree-node.ts'

/** Less than a node can hold, or each of the next insertions would split one. */
const entriesPerNode = 24

/** Like setting each of `values` in `orderedBy(keyOf)`, in short steps and in a fraction of the time. Their keys must differ. */
export function* buildOrderedBy<V>(
  values: readonly V[],
  key: DerivedKey<V>,
): Generator<void, OrderedMap<V>, undefined> {
  const { keyOf, partOf } = key
  if (values.length === 0) return orderedBy(keyOf)
  const order = yield* sortByKey(values, partOf)
  const valueAt = (i: number): V => values[order[i]!] as V
  let level = yield* buildLevel(
    values.length,
    (i) => keyOf(valueAt(i)),
    (start, end, low, high) => {
      const items: V[] = []
      for (let i = start; i < end; i++) items.push(valueAt(i))
      return newLeaf(items, key, low, high)
    },
  )
  let height = 0
  for (; level.nodes.length > 1; height++) {
    const { nodes, bounds } = level
    level = yield* buildLevel(
      nodes.length,
      (i) => bounds[i]!,
      (start, end, _, high) => newBranch(nodes.slice(start, end), bounds.slice(start, end), high),
    )
  }
  return new OrderedMap(level.nodes[0]!, height)
}

/** The nodes of one height, each with the lowest key that belongs in it. */
interface Level {
  readonly nodes: Node[]
  readonly bounds: Key[]
}

/** Shares out `count` entries evenly among nodes. */
function* buildLevel(
  count: number,
  keyAt: (i: number) => Key,
  nodeOf: (start: number, end: number, low: Key, high: Key | undefined) => Node,
): Generator<void, Level, undefined> {
  const level: Level = { nodes: [], bounds: [] }
  const nodes = Math.ceil(count / entriesPerNode)
  let low: Key | undefined = lowestKey
  for (let start = 0; low !== undefined;) {
    const end = Math.round(((level.nodes.length + 1) * count) / nodes)
    const high = end < count ? keyAt(end) : undefined
    level.nodes.push(nodeOf(start, end, low, high))
    level.bounds.push(low)
    if (end % keysPerStep < start % keysPerStep) yield
    start = end
    low = high
  }
  return level
}
