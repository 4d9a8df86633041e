import type { Offset } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import { engineOf } from '@quorate/store/internal'
import { recordedSchemaId } from '@quorate/store/internal-testing'
import { check } from '../checks/violation.ts'
import type { Reach } from '../reach.ts'
import type { CommittedChange } from './committed-changes.ts'
import { canRead, sinceOf } from './event-model.ts'
import { definitionOf, type Release, releases, stampForms } from './ledger.ts'
import { eventTypes } from './streams.ts'

/** What a rollout sees of a node. */
export interface DeployedNode {
  readonly id: NodeId
  readonly disk: { readonly snapshots: { readonly latest: { readonly endOffset: Offset } | undefined } }
  restart(): void
}

/** New events can be written only while a rollout is complete, so the next one waits for some. */
const usesPerRollout = 8

/** The version with each checksum. */
const announcing = new Map(
  releases.flatMap((release) =>
    stampForms.map((form) => [engineOf(definitionOf(release, 'memory', form)).schema.checksum, release]),
  ),
)

/**
 * Decides which version each process runs. Most restarts take the version that is being rolled out, which changes at random.
 *
 * It observes the two limits that an operator must. No node returns to a version that cannot fold the effects of a stored event.
 * The narrower table is deployed only when each node has a snapshot that fits it.
 */
export class Rollout {
  /** Whether the run writes `cleared`. One node then leaves the first version last, and until then any other may return to it. */
  readonly hasEffects: boolean
  /** With key 0, the log gets a row that the narrower table cannot fold. */
  readonly labelKey: number
  readonly #random: SeededRandom
  readonly #reach: Reach
  readonly #running = new Map<NodeId, { readonly node: DeployedNode; readonly release: Release }>()
  /** The version that each node has announced in the log. */
  readonly #announced = new Map<NodeId, Release>()
  /** The share of restarts that take any version. */
  readonly #unrest: number
  #target: Release = 'older'
  /** The changes with events that were committed while every member ran the target. */
  #uses = usesPerRollout
  /** The node that is upgraded last. No node is upgraded before this one has announced the first version. */
  #last: NodeId | undefined
  /** No node returns to the first version any more. */
  #isEnding = false
  /** The end of the log when that row was corrected. */
  #correctedAt: Offset | undefined
  #hasSnapshots = false
  /** The offset after the change that has written that row. */
  #wideRowEnd: Offset = 0

  constructor(random: SeededRandom, reach: Reach, hasEffects: boolean = random.chance(0.3)) {
    this.#random = random
    this.#reach = reach
    this.hasEffects = hasEffects
    this.labelKey = random.upTo(2)
    this.#unrest = random.pick([0.02, 0.02, 0.06, 0.3])
  }

  /** What the next process of `node` runs. */
  next(node: DeployedNode): Release {
    const before = this.releaseOf(node.id) ?? 'older'
    const release = this.#choose(node.id, before)
    this.#running.set(node.id, { node, release })
    if (release !== before) this.#reach[canRead(release, { since: before }) ? 'upgrades' : 'downgrades'] += 1
    if (release === 'newest' && this.labelKey === 0 && node.disk.snapshots.latest === undefined)
      this.#reach.joinsAfterNarrowing += 1
    return release
  }

  /** Now and then starts another rollout, or restarts a node for the current one. */
  step(): void {
    if (this.#last === undefined) return
    const random = this.#random
    this.#isEnding ||= this.hasEffects && random.chance(0.02)
    const allowed = this.#allowed()
    if (this.#uses >= usesPerRollout || random.chance(this.#unrest / 4) || !allowed.includes(this.#target)) {
      const others = allowed.filter((release) => release !== this.#target)
      if (others.length > 0) [this.#target, this.#uses] = [random.pick(others), 0]
    }
    const due = [...this.#running].filter(
      ([id, { release }]) => release !== this.#target && !this.#isHeldBack(id),
    )
    if (due.length > 0 && random.chance(0.25)) random.pick(due)[1].node.restart()
  }

  /** What the last process of a node ran. */
  releaseOf(node: NodeId | undefined): Release | undefined {
    return node === undefined ? undefined : this.#running.get(node)?.release
  }

  /** Whether the narrower table waits for a snapshot of `node`. */
  needsSnapshot({ disk }: DeployedNode): boolean {
    return (
      this.labelKey === 0 &&
      !this.#hasSnapshots &&
      (disk.snapshots.latest?.endOffset ?? 0) < (this.#correctedAt ?? 0)
    )
  }

  /** Whether `release` can read the rows among the records after `offset`. */
  fitsRowsAfter(release: Release, offset: Offset): boolean {
    return release !== 'newest' || offset >= this.#wideRowEnd
  }

  /** A change of the leader `writer` is committed. @throws Violation if another member does not know one of its events */
  onCommitted({ records, offset, announced, logEnd }: CommittedChange, writer?: NodeId): void {
    // The writer knows its own events, although its announcement can be from an earlier start.
    const before = [...this.#announced].filter(([id]) => id !== writer)
    for (const { nodeId, outline } of announced) {
      // A migration withdraws the announcement of a node that has left.
      if (outline === '') this.#announced.delete(nodeId)
      if (nodeId === recordedSchemaId || outline === '') continue
      const { definition } = JSON.parse(outline) as { readonly definition: string }
      this.#announced.set(nodeId, announcing.get(definition)!)
      this.#last ??= nodeId
    }
    const isComplete = [...this.#announced.values()].every((release) => release === this.#target)
    if (isComplete && records.some(({ type }) => eventTypes.newest.some((each) => each === type)))
      this.#uses += 1
    for (const record of records) {
      if (record.type === 'labels' && 'set' in record && record.set.id !== undefined)
        this.#correctedAt ??= logEnd
      if (record.type === 'labels' && 'set' in record && record.set.id === undefined)
        this.#wideRowEnd = offset + records.length
      if (record.type === 'cleared') this.#reach.newerEvents += 1
      const since = sinceOf(record)
      if (since === 'older') continue
      // A change does not show which of its records were written before a node's announcement, and which after.
      const [behind] =
        before.find(
          ([id, was]) => !canRead(was, { since }) && !canRead(this.#announced.get(id) ?? 'newest', { since }),
        ) ?? []
      check(
        behind === undefined,
        'nothing is written that a member cannot fold',
        () => `a record of ${record.type} is committed that the definition of node ${behind} does not know`,
      )
    }
  }

  #choose(node: NodeId, before: Release): Release {
    if (this.#last === undefined) return 'older'
    if (this.#isHeldBack(node)) return before
    const allowed = this.#allowed()
    const isOnTarget = allowed.includes(this.#target) && !this.#random.chance(this.#unrest)
    return isOnTarget ? this.#target : this.#random.pick(allowed)
  }

  #allowed(): readonly Release[] {
    return releases.filter((release) =>
      release === 'older' ? !this.#isEnding : release === 'newer' || this.#mayNarrow(),
    )
  }

  #isHeldBack(node: NodeId): boolean {
    if (!this.hasEffects || node !== this.#last || this.releaseOf(node) !== 'older') return false
    return (
      !this.#isEnding || [...this.#running].some(([id, { release }]) => id !== node && release === 'older')
    )
  }

  /** A node whose snapshot is damaged folds the older log again. */
  #mayNarrow(): boolean {
    if (this.labelKey !== 0) return true
    if (this.#correctedAt === undefined || this.#reach.snapshotsDamaged > 0) return false
    return (this.#hasSnapshots ||= [...this.#running.values()].every(({ node }) => !this.needsSnapshot(node)))
  }
}
