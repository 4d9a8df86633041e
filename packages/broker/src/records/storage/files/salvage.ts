import { type Batch, type EpochStart, nextOffset, type Offset } from '@quorate/base'
import { isDamage } from '../../../errors.ts'
import { batchIndex, sliceBatches } from '../batch-list.ts'
import { epochAt, fillGap, isFiller, joinRanges, type OffsetRange } from '../gaps.ts'
import { toBytes, toByteString } from './byte-string.ts'
import { isForeign, type Segment } from './log-state.ts'
import { scavenge } from './scavenge.ts'
import { newSegment, type SegmentFiles } from './segment-files.ts'
import type { StoredLog } from './stored-log.ts'
import { extend, findStrays, joinSplit, mergedEpochs, type Stray } from './strays.ts'

/** What a salvage found in one log. */
export interface Findings {
  readonly isDamaged: boolean
  readonly lost: readonly OffsetRange[]
  readonly mayHaveLostMore: boolean
}

/** A damaged log as a salvage would leave it. */
export interface Remainder {
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly checkpoint: Uint8Array | undefined
  readonly mayHaveLostMore: boolean
  /** With empty batches for the lost ones. */
  readonly batches: AsyncIterable<Batch>
}

/** How the user of a log changes the batches whose meaning depended on lost ones. */
export interface Amendment {
  readonly ranges: readonly OffsetRange[]
  /** Returns what replaces the batches of one segment. */
  readonly amend: (batches: readonly Batch[]) => Promise<readonly Batch[]>
  readonly checkpoint: Uint8Array | undefined
}

/** What the user of a log knows about its checkpoint. */
export interface CheckpointFacts {
  /** The log has reached at least this offset. */
  readonly usedOffset: Offset
  /** The checkpoint for a log that may have lost replacements. */
  readonly uncompacted: Uint8Array | undefined
}

/** How a salvage changes the storage. */
export interface Repairer {
  /** Called before the first change of a log. */
  readonly begin: () => Promise<void>
  /** Commits the catalog. */
  readonly commit: () => Promise<void>
}

const pieceBytes = 1024 * 1024

/**
 * Verifies every segment of a log, rewrites the damaged ones with what is readable anywhere in its directory, and clears the damage.
 *
 * @param repairer - without it, only the state in memory is changed
 * @param review - called for a damaged log, before it is changed
 */
export async function salvageLog(
  log: StoredLog,
  facts: CheckpointFacts,
  repairer: Repairer | undefined,
  review: (remainder: Remainder) => Promise<Amendment | undefined>,
): Promise<Findings> {
  const { state, files } = log
  const mayHaveLostMore = state.isDamaged
  if (repairer !== undefined && state.pending.length + state.replacements.length > 0) await log.settle()
  const wasMarked = state.isDamaged
  const strays = wasMarked ? await findStrays(files, state) : []
  const contents = new Contents(log)
  const holes = wasMarked ? await contents.holes() : []
  const [knownEnd, knownEpochs] = [state.endOffset, state.epochs]
  if (isForeign(state) && state.segments.length === 0)
    state.startOffset = state.endOffset = strays[0]?.from ?? 0
  const endOffset = strays.reduce(
    (max, { to }) => Math.max(max, to),
    Math.max(state.endOffset, knownEnd, facts.usedOffset),
  )
  const epochs = fromOffset(mergedEpochs(state, strays, holes), state.startOffset, endOffset)
  state.isDamaged ||= endOffset > knownEnd
  state.epochs = epochs
  extend(state, strays, endOffset)
  strays.push(...joinSplit(state, strays, knownEpochs))

  const damaged: Segment[] = []
  // A stray was never synced, and may end with a part of a write, so it is always copied.
  const unlisted = new Set(strays.filter(({ isListed }) => !isListed).map(({ segment }) => segment))
  for (const segment of state.segments)
    if (unlisted.has(segment) || !(await contents.isWhole(segment, wasMarked))) damaged.push(segment)
  const isDamaged = state.isDamaged || damaged.length > 0
  if (!isDamaged) return { isDamaged, lost: [], mayHaveLostMore }
  const isRewound = epochs.some(
    ({ epoch, startOffset }) =>
      startOffset < knownEnd &&
      epoch !== epochAt(knownEpochs, startOffset) &&
      !holes.some(({ from, to }) => from <= startOffset && startOffset < to),
  )
  if (wasMarked) state.checkpoint = isRewound ? undefined : toByteString(facts.uncompacted)
  const amendment = await review({
    ...state,
    checkpoint: toBytes(state.checkpoint),
    mayHaveLostMore,
    batches: contents.all(strays, wasMarked),
  })
  const rewritten = state.segments.filter(
    (segment) =>
      damaged.includes(segment) ||
      amendment?.ranges.some(({ from, to }) => from < segment.endOffset && to > segment.baseOffset),
  )
  if (repairer !== undefined) {
    // The mark keeps the strays, also for a salvage that continues after a crash.
    state.isDamaged = true
    await repairer.begin()
    await log.settle()
    await repairer.commit()
  }
  const lost: OffsetRange[] = []
  // From the end, because a rewrite removes its segment's files, whose strays later segments may need.
  for (const segment of rewritten.toReversed()) {
    const found = await contents.salvaged(segment, strays, wasMarked, lost)
    if (repairer === undefined) continue
    const batches = (await amendment?.amend(found)) ?? found
    await log.settle(() => ({ segments: [segment], batches: inPieces(batches) }))
  }
  if (repairer !== undefined) {
    for (const { segment, isListed } of strays) {
      if (!state.segments.includes(segment)) await files.remove([segment])
      else if (isListed) await files.cutBack(segment).then(() => files.sync(segment))
    }
    // Only now: a salvage that continues after a crash must find the same evidence.
    if (amendment !== undefined) state.checkpoint = toByteString(amendment.checkpoint)
    state.isDamaged = false
    await log.settle()
  }
  return { isDamaged, lost: joinRanges(lost), mayHaveLostMore }
}

/** The batches of a log's segments. In a dry run, those that only the journal has count as one more segment. */
class Contents {
  readonly #log: StoredLog
  readonly #files: SegmentFiles
  readonly #unwritten = new Map<Segment, readonly Batch[]>()

  constructor(log: StoredLog) {
    const { pending, segments, endOffset } = log.state
    this.#log = log
    this.#files = log.files
    if (pending.length === 0) return
    segments.push({ ...newSegment(pending[0]!.baseOffset, -1), endOffset })
    this.#unwritten.set(segments.at(-1)!, pending)
    log.state.pending = []
  }

  /** The offsets that have no readable batch. */
  async holes(): Promise<OffsetRange[]> {
    const holes: OffsetRange[] = []
    for (const segment of this.#log.state.segments)
      if (!(await this.isWhole(segment, true))) await this.salvaged(segment, [], true, holes)
    return joinRanges(holes)
  }

  async *all(strays: readonly Stray[], hasFillers: boolean): AsyncGenerator<Batch> {
    for (const segment of this.#log.state.segments)
      yield* await this.salvaged(segment, strays, hasFillers, [])
  }

  /** With `hasFillers`, the empty batches that a replay has put in place of lost ones count as damage. */
  async isWhole(segment: Segment, hasFillers: boolean): Promise<boolean> {
    const { from, to } = this.#rangeOf(segment)
    const unwritten = this.#unwritten.get(segment)
    if (!unwritten && (await this.#files.size(segment, 'log')) < segment.logBytes) return false
    try {
      for (let offset = from; offset < to;) {
        const batches = unwritten
          ? sliceBatches(unwritten, offset, pieceBytes)
          : await this.#files.read(segment, { from: offset, to, maxBytes: pieceBytes, wantsOne: true })
        if (batches.length === 0 || !batches.every((batch) => this.#fits(batch, to, hasFillers))) return false
        offset = nextOffset(batches.at(-1)!)
      }
      return true
    } catch (error) {
      if (isDamage(error)) return false
      throw error
    }
  }

  /** Contiguous batches for a segment: its own, then those of strays, and empty ones for the offsets that it adds to `lost`. */
  async salvaged(
    segment: Segment,
    strays: readonly Stray[],
    hasFillers: boolean,
    lost: OffsetRange[],
  ): Promise<Batch[]> {
    const { from, to } = this.#rangeOf(segment)
    const others = strays.filter((stray) => stray.segment !== segment && stray.from < to && stray.to > from)
    let kept: Batch[] = []
    for (const source of [segment, ...others.map((stray) => stray.segment)]) {
      const found = this.#unwritten.get(source) ?? (await scavenge(this.#files, source)).batches
      const added = found.filter(
        (batch) =>
          nextOffset(batch) > from &&
          (batch.baseOffset >= from || from === this.#log.state.startOffset) &&
          this.#fits(batch, to, hasFillers) &&
          (kept[batchIndex(kept, batch.baseOffset)]?.baseOffset ?? Infinity) >= nextOffset(batch),
      )
      kept = [...kept, ...added].toSorted((one, other) => one.baseOffset - other.baseOffset)
    }
    let offset = from
    const fillUpTo = (end: Offset): Batch[] => {
      if (end > offset) lost.push({ from: offset, to: end })
      return fillGap({ from: offset, to: end }, this.#log.state.epochs)
    }
    const batches = kept.flatMap((batch) => {
      const gap = fillUpTo(batch.baseOffset)
      offset = nextOffset(batch)
      return gap.concat(batch)
    })
    return [...batches, ...fillUpTo(to)]
  }

  #rangeOf({ baseOffset, endOffset }: Segment): OffsetRange {
    return { from: Math.max(baseOffset, this.#log.state.startOffset), to: endOffset }
  }

  #fits(batch: Batch, to: Offset, hasFillers: boolean): boolean {
    const end = nextOffset(batch)
    return (
      end <= to &&
      batch.epoch === epochAt(this.#log.state.epochs, end - 1) &&
      !(hasFillers && isFiller(batch))
    )
  }
}

/** The epochs of the offsets in a range. The first begins no later than the range. */
function fromOffset(epochs: readonly EpochStart[], from: Offset, to: Offset): EpochStart[] {
  if (from === to) return []
  const [first = { epoch: 0, startOffset: from }, ...rest] = epochs.slice(
    Math.max(
      0,
      epochs.findLastIndex(({ startOffset }) => startOffset <= from),
    ),
  )
  return [{ epoch: first.epoch, startOffset: Math.min(first.startOffset, from) }, ...rest]
}

function* inPieces(batches: readonly Batch[]): Generator<readonly Batch[]> {
  for (
    let offset = batches[0]!.baseOffset, piece;
    (piece = sliceBatches(batches, offset, pieceBytes)).length > 0;
  ) {
    offset = nextOffset(piece.at(-1)!)
    yield piece
  }
}
