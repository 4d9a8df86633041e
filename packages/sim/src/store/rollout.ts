import type { SeededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import { engineOf, recordedSchemaId } from '@quorate/store/testing'
import { check } from '../checks/violation.ts'
import type { Reach } from '../reach.ts'
import type { CommittedChange } from './committed-changes.ts'
import { older, type Release } from './ledger.ts'

const outlineOfOlder = JSON.stringify(engineOf(older).outline)

/**
 * Upgrades the nodes of a cluster one at a time, each at a restart, and rolls some of them back.
 *
 * One node is upgraded last. Until then nothing may be written that the older definition cannot fold, so that any other node
 * can be rolled back.
 */
export class Rollout {
  readonly #random: SeededRandom
  readonly #reach: Reach
  readonly #running = new Map<NodeId, Release>()
  /** The definition that each node has announced in the log. */
  readonly #outlines = new Map<NodeId, string>()
  /** The node that is upgraded last. No node is upgraded before this one has announced the older definition. */
  #last: NodeId | undefined
  /** No node is rolled back any more. */
  #isEnding = false

  constructor(random: SeededRandom, reach: Reach) {
    this.#random = random
    this.#reach = reach
  }

  /** What the next process of `node` runs. */
  next(node: NodeId): Release {
    const before = this.#running.get(node) ?? 'older'
    const release = this.#choose(node, before)
    this.#running.set(node, release)
    if (release !== before) this.#reach[release === 'newer' ? 'upgrades' : 'downgrades'] += 1
    return release
  }

  /** A change is committed. @throws Violation if a node cannot fold it */
  onCommitted({ records, announced }: CommittedChange): void {
    const behind = this.#thoseBehind()
    for (const { nodeId, outline } of announced) {
      if (nodeId === recordedSchemaId) continue
      this.#outlines.set(nodeId, JSON.stringify({ ...JSON.parse(outline), features: undefined }))
      this.#last ??= nodeId
    }
    if (!records.some(({ type }) => type === 'cleared')) return
    this.#reach.newerEvents += 1
    // A change does not show which of its records were written before a node's announcement, and which after.
    const still = this.#thoseBehind().find((node) => behind.includes(node))
    check(
      still === undefined,
      'nothing is written that a member cannot fold',
      () => `a record is committed that the definition of node ${still} cannot fold`,
    )
  }

  #thoseBehind(): readonly NodeId[] {
    return [...this.#outlines].filter(([, outline]) => outline === outlineOfOlder).map(([node]) => node)
  }

  #choose(node: NodeId, before: Release): Release {
    if (this.#last === undefined) return 'older'
    if (node === this.#last) return this.#isEnding && this.#areOthersUpgraded() ? 'newer' : before
    this.#isEnding ||= this.#random.chance(0.1)
    return this.#isEnding ? 'newer' : this.#random.pick(['older', 'newer'])
  }

  #areOthersUpgraded(): boolean {
    return [...this.#running].every(([node, release]) => node === this.#last || release === 'newer')
  }
}
