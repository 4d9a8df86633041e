import { type BatchId, readBatch } from '../../protocol/batch-codec.ts'
import type { OrderedBatch, Ordering, Position } from '../../protocol/ordering.ts'
import type { Folded } from '../replica/folded.ts'
import type { Replica } from '../replica/replica.ts'
import { pastChanges, readFrom } from './past-changes.ts'

/** Where a change begins in the log. */
export interface Milestone {
  readonly position: Position
  /** The batch before that. */
  readonly previous: BatchId
  /** How many records there are before it. */
  readonly offset: number
}

/** What milestones are set by. */
export interface MilestonesOptions {
  readonly ordering: Pick<Ordering, 'read'>
  readonly countRecords: (records: Uint8Array) => number
  /** How far the log is folded now. */
  readonly folded: () => Pick<Folded, 'state' | 'last'>
}

const most = 1_024

/**
 * Maps record offsets to batch positions. Some positions are remembered as batches are applied; those from before the start are
 * computed backwards on first use.
 */
export class Milestones {
  readonly #options: MilestonesOptions
  /** In order. */
  #all: Milestone[] = []
  /** Bytes from one to the next. It doubles when they are too many. */
  #intervalBytes = 1_048_576
  #bytesSince = Infinity
  #looking: Promise<void> = Promise.resolve()

  constructor(options: MilestonesOptions) {
    this.#options = options
  }

  /** `replica` is about to fold `batches`. */
  pass(batches: readonly OrderedBatch[], { folded, isBetweenChanges }: Replica): void {
    const [first] = batches
    if (first === undefined) return
    if (isBetweenChanges && this.#bytesSince >= this.#intervalBytes) {
      const { state, last } = folded
      this.#all.push({ position: first.position, previous: last.id, offset: state.offset })
      this.#bytesSince = 0
      if (this.#all.length > most) this.#thin()
    }
    for (const { bytes } of batches) this.#bytesSince += bytes.length
  }

  /** A snapshot reset the offsets, so those computed from the log must be computed again. */
  forget(): void {
    this.#all = []
    this.#bytesSince = Infinity
  }

  /** Adds one that a replay has found. No snapshot may have replaced the state since. */
  remember(milestone: Milestone): void {
    if (milestone.offset < (this.#all[0]?.offset ?? Infinity)) this.#all.unshift(milestone)
  }

  /** Like `before`, without reading the log. The result may have been compacted. */
  known(offset: number): Milestone | undefined {
    return this.#all.findLast((milestone) => milestone.offset <= offset)
  }

  /** The last one with `offset` records or less before it; if the log does not go back so far, its first. */
  async before(offset: number): Promise<Milestone | undefined> {
    // One after the other, each from the beginning: what was found before may be gone.
    const looking = this.#looking.then(() => this.#lookBack())
    this.#looking = looking.catch(() => undefined)
    await looking
    return this.known(offset) ?? this.#all[0]
  }

  /** Sees to it that the first one is where the log begins now. */
  async #lookBack(): Promise<void> {
    const { ordering, countRecords, folded } = this.#options
    const { state, last } = folded()
    let lastBatch: OrderedBatch | undefined
    async function* batches(): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
      for await (const some of readFrom(ordering, 0)) {
        lastBatch = some.at(-1) ?? lastBatch
        yield some
      }
    }
    const found: Milestone[] = []
    let next: Milestone | undefined
    let isEmpty = true
    let hasMet = false
    let count = 0
    let bytesSince = Infinity
    for await (const { position, previous, records, replaces } of pastChanges(batches())) {
      if (isEmpty) next = this.#forgetBefore(position)
      isEmpty = false
      hasMet = next !== undefined && position >= next.position
      if (hasMet) break
      if (replaces) {
        found.length = 0
        bytesSince = Infinity
        continue
      }
      if (bytesSince >= this.#intervalBytes) {
        found.push({ position, previous, offset: count })
        bytesSince = 0
      }
      count += countRecords(records)
      bytesSince += records.length
    }
    if (isEmpty) this.#forgetBefore(Infinity)
    // Offsets are counted back from a known one. A log that a snapshot is replacing does not lead there.
    if (!hasMet && (lastBatch === undefined || readBatch(lastBatch.bytes).id !== (next?.previous ?? last.id)))
      return
    const start = (next?.offset ?? state.offset) - count
    const counted = found.map(({ position, previous, offset }) => ({
      position,
      previous,
      offset: start + offset,
    }))
    this.#all.unshift(...counted)
    while (this.#all.length > most) this.#thin()
  }

  /** What was there is dropped from the log. @returns the first that is left */
  #forgetBefore(position: Position): Milestone | undefined {
    this.#all = this.#all.filter((milestone) => milestone.position >= position)
    return this.#all[0]
  }

  #thin(): void {
    this.#all = this.#all.filter((_, index) => index % 2 === 0)
    this.#intervalBytes *= 2
  }
}
