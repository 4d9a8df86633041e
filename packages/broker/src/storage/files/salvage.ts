import { type Batch, type EpochStart, nextOffset, type Offset } from '@quorate/base'
import { type BatchHeader, readBatchHeader, stampBatch, verifyBatch } from '@quorate/kafka-protocol'
import { isDamage } from '../../errors.ts'
import { sliceBatches } from '../batch-list.ts'
import { fillGap, type OffsetRange } from '../gaps.ts'
import { withPayloads } from './frames.ts'
import { type FileKind, segmentIdOf } from './layout.ts'
import type { Segment } from './log-state.ts'
import { newSegment, type SegmentFiles } from './segment-files.ts'
import { isIntact, SideFile } from './side-file.ts'
import type { StoredLog } from './stored-log.ts'

/** What a salvage found in one log. */
export interface Findings {
  readonly isDamaged: boolean
  readonly lost: readonly OffsetRange[]
  readonly mayHaveLostMore: boolean
}

const pieceBytes = 1024 * 1024
/** A bad sector costs no more than this. */
const sectorRunBytes = 4096
const magicPosition = 16
const batchMagic = 2

/**
 * Verifies every segment of a log, rewrites the damaged ones with what is readable, and clears the damage.
 *
 * @param beforeRepair - called before each change; without it nothing is changed
 */
export async function salvageLog(
  log: StoredLog,
  beforeRepair: (() => Promise<void>) | undefined,
): Promise<Findings> {
  const { state, files } = log
  const mayHaveLostMore = state.isDamaged
  if (state.isDamaged && state.endOffset === 0) await adopt(log)
  const lost: OffsetRange[] = []
  let isDamaged = mayHaveLostMore
  for (
    let offset = state.startOffset, segment;
    (segment = state.segments.find((one) => one.endOffset > offset));
  ) {
    const range = { from: Math.max(offset, segment.baseOffset), to: (offset = segment.endOffset) }
    if (await isReadable(files, segment, range)) continue
    isDamaged = true
    const batches = covering(await scavenge(files, segment), range, state.epochs, lost)
    if (beforeRepair === undefined) continue
    await beforeRepair()
    // Keeps the files that the catalog does not know until the end.
    state.isDamaged = true
    state.replacements = []
    const segments = [segment]
    await log.settle(() => ({ segments, batches: inPieces(batches) }))
  }
  if (isDamaged && beforeRepair !== undefined) {
    await beforeRepair()
    state.isDamaged = false
    await log.settle()
  }
  return { isDamaged, lost, mayHaveLostMore }
}

async function isReadable(
  files: SegmentFiles,
  segment: Segment,
  { from, to }: OffsetRange,
): Promise<boolean> {
  if ((await files.size(segment, 'log')) < segment.logBytes) return false
  try {
    for (let offset = from; offset < to;) {
      const last = (await files.read(segment, { from: offset, to, maxBytes: pieceBytes, wantsOne: true })).at(
        -1,
      )
      if (last === undefined || nextOffset(last) > to) return false
      offset = nextOffset(last)
    }
    return true
  } catch (error) {
    if (isDamage(error)) return false
    throw error
  }
}

/** The intact batches of a segment, ascending. Where the side file is damaged, Kafka's own checksum decides. */
async function scavenge(files: SegmentFiles, segment: Segment): Promise<Batch[]> {
  const bytes = await readLeniently(files, segment, 'log', segment.logBytes)
  const side = new SideFile()
  side.extend(0, await readLeniently(files, segment, 'side', segment.sideBytes))
  const batches: Batch[] = []
  for (let number = 0; number < side.chunkCount; number++) {
    const chunk = side.chunk(number)
    const isWhole = isIntact(chunk, bytes, 0)
    for (const batch of withPayloads(side.entries(number), bytes, chunk.position)) {
      const header = isWhole ? undefined : verified(batch.payload)
      if (header !== undefined)
        stampBatch(batch.payload, nextOffset(batch) - header.lastOffsetDelta - 1, batch.epoch)
      if (isWhole || header !== undefined) batches.push(batch)
    }
  }
  for (
    let at = side.describedBytes;
    (at = bytes.indexOf(batchMagic, at + magicPosition) - magicPosition) >= 0;
  ) {
    const header = verified(bytes.subarray(at), true)
    if (header === undefined) at++
    else {
      const { baseOffset, lastOffsetDelta, leaderEpoch: epoch, maxTimestamp } = header
      const payload = bytes.subarray(at, (at += header.byteLength))
      const timestampMs = Math.min(
        maxTimestamp < 0 ? segment.maxTimestampMs : maxTimestamp,
        Number.MAX_SAFE_INTEGER,
      )
      batches.push({ baseOffset, count: lastOffsetDelta + 1, epoch, timestampMs, attributes: 0, payload })
    }
  }
  return batches
}

function verified(bytes: Uint8Array, isPrefix = false): BatchHeader | undefined {
  try {
    return verifyBatch(isPrefix ? bytes.subarray(0, readBatchHeader(bytes).byteLength) : bytes)
  } catch {
    return undefined
  }
}

/** What cannot be read, such as a bad sector or a missing end, is zeros. */
async function readLeniently(
  files: SegmentFiles,
  segment: Segment,
  kind: FileKind,
  length: number,
): Promise<Buffer> {
  const bytes = Buffer.alloc(length)
  const fill = async (from: number, to: number, step: number): Promise<void> => {
    for (let at = from; at < to; at += step) {
      const end = Math.min(at + step, to)
      try {
        bytes.set(await files.readBytes(segment, kind, at, end - at), at)
      } catch (error) {
        if (!isDamage(error)) throw error
        if (step > sectorRunBytes) await fill(at, end, step / 16)
      }
    }
  }
  await fill(0, length, pieceBytes)
  return bytes
}

/** Contiguous batches for `range`: those of `found` that fit the log's epochs, and empty ones for the offsets in `lost`. */
function covering(
  found: readonly Batch[],
  range: OffsetRange,
  epochs: readonly EpochStart[],
  lost: OffsetRange[],
): Batch[] {
  const batches: Batch[] = []
  let offset = range.from
  const skipTo = (to: Offset): void => {
    if (to <= offset) return
    const from = lost.at(-1)?.to === offset ? lost.pop()!.from : offset
    lost.push({ from, to })
    batches.push(...fillGap({ from: offset, to }, epochs))
  }
  for (const batch of found) {
    const end = nextOffset(batch)
    const overlaps = batch.baseOffset < offset && batches.length > 0
    const epoch = epochs.findLast(({ startOffset }) => startOffset < end)?.epoch
    if (overlaps || end <= offset || end > range.to || batch.epoch !== epoch) continue
    skipTo(batch.baseOffset)
    batches.push(batch)
    offset = end
  }
  skipTo(range.to)
  return batches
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

/** Derives the state of a log that the catalog does not know from its files. */
async function adopt({ state, files }: StoredLog): Promise<void> {
  const ids = (await files.list()).filter((name) => name.endsWith('.log')).map((name) => segmentIdOf(name)!)
  const epochs: EpochStart[] = []
  // An interrupted rewrite leaves two versions, and only the older one is certain to be whole.
  for (const { baseOffset, version } of ids.toSorted(
    (one, other) => one.baseOffset - other.baseOffset || one.version - other.version,
  )) {
    const last = state.segments.at(-1)
    if (baseOffset < (last?.endOffset ?? 0)) continue
    const segment = newSegment(baseOffset, version)
    segment.logBytes = await files.size(segment, 'log')
    segment.sideBytes = await files.size(segment, 'side')
    for (const batch of await scavenge(files, segment)) {
      if (batch.baseOffset < segment.endOffset || batch.epoch < (epochs.at(-1)?.epoch ?? 0)) continue
      if (batch.epoch !== epochs.at(-1)?.epoch)
        epochs.push({ epoch: batch.epoch, startOffset: batch.baseOffset })
      segment.endOffset = nextOffset(batch)
      segment.maxTimestampMs = Math.max(segment.maxTimestampMs, batch.timestampMs)
    }
    if (segment.endOffset === baseOffset) continue
    // The offsets of a missing file become a gap at the end of the segment before it.
    if (last !== undefined) last.endOffset = baseOffset
    // The files may end with a part of a write, so nothing is appended to them.
    state.segments.push(Object.assign(segment, { isTruncated: true }))
  }
  const [first, last] = [state.segments[0], state.segments.at(-1)]
  Object.assign(state, { startOffset: first?.baseOffset ?? 0, endOffset: last?.endOffset ?? 0, epochs })
}
