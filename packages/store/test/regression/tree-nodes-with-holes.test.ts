// Own process: it sets a flag of V8.
import { setFlagsFromString } from 'node:v8'
import { runInThisContext } from 'node:vm'
import t from 'tap'
import { differences } from '../../src/state-machine/image/differences.ts'
import { orderedBy, orderedMap } from '../../src/state-machine/image/ordered-map.ts'
import { branchWidth, childAt, first, type Node } from '../../src/state-machine/image/tree-node.ts'

setFlagsFromString('--allow-natives-syntax')
const hasHoles: (node: Node) => boolean = runInThisContext('(node) => %HasHoleyElements(node)')

function* nodesOf(node: Node, height: number): Generator<Node> {
  yield node
  if (height > 0)
    for (let at = first; at < node.length; at += branchWidth) yield* nodesOf(childAt(node, at), height - 1)
}

t.test('V8 marks no node of a tree as having holes, which would slow every write', async (t) => {
  for (const empty of [orderedMap<number>(), orderedBy<number>((value) => value)]) {
    let map = empty
    for (let index = 0; index < 20_000; index++) {
      const [before, key] = [map, (index * 7_919) % 10_007]
      map = index % 3 === 0 ? map.delete(key, {}) : map.set(key, key, {})
      Array.from(differences(before, map, Object.is))
    }
    t.equal(nodesOf(map.root, map.height).filter(hasHoles).toArray().length, 0)
  }
})
