import type { SeededRandom } from '@quorate/base/testing'
import type { Cluster } from './cluster.ts'

/** Writes to every node that considers itself leader, including deposed ones. */
export function writeSome({ nodes }: Cluster, random: SeededRandom, atMost: number): void {
  for (const node of nodes) {
    if (!node.isLeader) continue
    for (let count = random.upTo(atMost + 1); count > 0; count -= 1) {
      node.write(random.upTo(8), random.chance(0.1) ? 3 : 1)
    }
  }
}

/** Reads from every node that considers itself leader, which exposes a lease that is trusted too long. */
export function readFromLeaders({ nodes }: Cluster): void {
  for (const node of nodes) if (node.isLeader) node.read()
}
