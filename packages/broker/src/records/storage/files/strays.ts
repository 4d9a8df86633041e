import type { EpochStart, Offset } from '@quorate/base'
import { epochAt, type OffsetRange } from '../gaps.ts'
import { segmentFileName, segmentIdOf } from './layout.ts'
import type { LogState, Segment } from './log-state.ts'
import { scavenge } from './scavenge.ts'
import { newSegment, type SegmentFiles } from './segment-files.ts'
import { SideFile } from './side-file.ts'

/** Batches that the catalog does not cover: a segment that it does not list, or what follows the recorded end of one. */
export interface Stray extends OffsetRange {
  readonly segment: Segment
  readonly isListed: boolean
  readonly epochs: readonly EpochStart[]
  /** The offsets of each batch. */
  readonly spans: readonly OffsetRange[]
}

/** The strays in a log's directory, ascending. An interrupted rewrite leaves two versions, of which the older is certain to be whole. */
export async function findStrays(
  files: SegmentFiles,
  { segments, epochs: known }: LogState,
): Promise<Stray[]> {
  const listed = new Map(segments.map((segment) => [segmentFileName(segment, 'log'), segment]))
  const ids = new Map((await files.list()).map((name) => [name.replace(/side$/, 'log'), segmentIdOf(name)!]))
  const strays: Stray[] = []
  for (const [name, { baseOffset, version }] of ids) {
    const isListed = listed.has(name)
    const segment = listed.get(name) ?? newSegment(baseOffset, version)
    const [logBytes, sideBytes] = [await files.size(segment, 'log'), await files.size(segment, 'side')]
    const side = new SideFile()
    if (isListed) side.extend(0, await files.readAll(segment, 'side'))
    // A truncation that was lost can have made room for another segment of the same name.
    const isReplaced =
      side.chunkCount > 0 && side.entries(0)[0]!.epoch > (epochAt(known, baseOffset) ?? Infinity)
    const hasGrown = !segment.isTruncated && (logBytes > segment.logBytes || sideBytes > segment.sideBytes)
    if (isListed && !isReplaced && !hasGrown) continue
    const from = isReplaced ? baseOffset : segment.endOffset
    const epochs: EpochStart[] = []
    const spans: OffsetRange[] = []
    let [to, maxTimestampMs] = [from, -1]
    for (const { baseOffset: startOffset, count, epoch, timestampMs } of (await scavenge(files, segment))
      .entries) {
      if (startOffset < to) continue
      if (epoch !== epochs.at(-1)?.epoch) epochs.push({ epoch, startOffset })
      to = startOffset + count
      spans.push({ from: startOffset, to })
      maxTimestampMs = Math.max(maxTimestampMs, timestampMs)
    }
    if (!isListed) Object.assign(segment, { endOffset: to, logBytes, sideBytes, maxTimestampMs })
    strays.push({ segment, isListed, from, to, epochs, spans })
  }
  return strays.toSorted((one, other) => one.from - other.from || one.segment.version - other.segment.version)
}

/**
 * The epochs of a log with those of its strays. A higher epoch holds from its first offset on, because a truncation made room for it.
 * But a stray may itself have been truncated, so it overrules known batches only if the log has its epoch, or has none as high.
 *
 * @param holes - the offsets below the log's end whose batches and epochs are lost
 */
export function mergedEpochs(
  { epochs: known, endOffset }: LogState,
  strays: readonly Stray[],
  holes: readonly OffsetRange[],
): EpochStart[] {
  let epochs = [...known]
  for (const stray of strays)
    for (const start of stray.epochs) {
      const { epoch, startOffset } = start
      const hole = holes.find(({ from, to }) => from <= startOffset && startOffset < to)
      const isFree =
        startOffset >= endOffset ||
        (hole !== undefined && (hole.to >= endOffset || epoch <= epochAt(known, hole.to)!))
      const isNewest = epoch > (known.at(-1)?.epoch ?? -1)
      const isCredible = isFree || isNewest || epochs.some((other) => other.epoch === epoch)
      if (!isCredible || epoch <= (epochAt(epochs, startOffset) ?? -1)) continue
      const earlier = epochs.filter((other) => other.startOffset < startOffset)
      epochs = [...earlier, start, ...epochs.filter((other) => other.epoch > epoch)]
    }
  return epochs
}

/** Extends a log up to `endOffset`. It lists the strays that begin after its end, and gives the other offsets to the segment before. */
export function extend(state: LogState, strays: readonly Stray[], endOffset: Offset): void {
  const coverUpTo = (offset: Offset): void => {
    if (offset <= state.endOffset) return
    // No file has this version.
    const version = 1 + strays.reduce((max, { segment }) => Math.max(max, segment.version), 0)
    if (state.segments.length === 0) state.segments.push(newSegment(state.endOffset, version))
    state.endOffset = state.segments.at(-1)!.endOffset = offset
  }
  for (const { segment, isListed, from, to } of strays) {
    if (isListed || from < state.endOffset || from === to) continue
    coverUpTo(from)
    state.segments.push(segment)
    state.endOffset = to
  }
  coverUpTo(endOffset)
}

/**
 * After a truncation that was lost, a stray's batch can span the start of a segment. That segment joins the one before it.
 *
 * @returns the segments that are no longer listed
 */
export function joinSplit(
  state: LogState,
  strays: readonly Stray[],
  knownEpochs: readonly EpochStart[],
): Stray[] {
  const joined: Stray[] = []
  for (const segment of state.segments.slice(1)) {
    const { baseOffset: from, endOffset: to } = segment
    const epoch = epochAt(state.epochs, from)
    const splits = ({ epochs, spans }: Stray): boolean =>
      epochAt(epochs, from) === epoch && spans.some((span) => span.from < from && from < span.to)
    if (epoch === epochAt(knownEpochs, from) || !strays.some(splits)) continue
    const index = state.segments.indexOf(segment)
    state.segments.splice(index, 1)
    state.segments[index - 1]!.endOffset = to
    joined.push({ segment, isListed: true, from, to, epochs: [], spans: [] })
  }
  return joined
}
