import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { type BatchHeader, readBatchHeader, stampBatch, verifyBatch } from '@quorate/kafka-protocol'
import { type BatchEntry, withPayloads } from './frames.ts'
import type { Segment } from './log-state.ts'
import type { SegmentFiles } from './segment-files.ts'
import { isIntact, SideFile } from './side-file.ts'

/** What is left of a segment, ascending. */
export interface Remains {
  readonly batches: readonly Batch[]
  /** Also the batches that only the side file shows. */
  readonly entries: readonly Omit<BatchEntry, 'length'>[]
}

const magicPosition = 16
const batchMagic = 2

/** Reads a segment's files whole, whatever lengths are recorded. Where the side file is damaged, Kafka's own checksum decides. */
export async function scavenge(files: Pick<SegmentFiles, 'readAll'>, segment: Segment): Promise<Remains> {
  const bytes = await files.readAll(segment, 'log')
  const side = new SideFile()
  side.extend(0, await files.readAll(segment, 'side'))
  const batches: Batch[] = []
  const entries: Omit<BatchEntry, 'length'>[] = []
  for (let number = 0; number < side.chunkCount; number++) {
    const chunk = side.chunk(number)
    const isWhole = isIntact(chunk, bytes, 0)
    for (const batch of withPayloads(side.entries(number), bytes, chunk.position)) {
      const header = isWhole ? undefined : verified(batch.payload)
      if (header !== undefined)
        stampBatch(batch.payload, nextOffset(batch) - header.lastOffsetDelta - 1, batch.epoch)
      if (isWhole || header !== undefined) batches.push(batch)
      entries.push(batch)
    }
  }
  const last = entries.at(-1)
  const endOffset = last === undefined ? 0 : last.baseOffset + last.count
  const found: Batch[] = []
  for (
    let at = side.describedBytes;
    (at = bytes.indexOf(batchMagic, at + magicPosition) - magicPosition) >= 0;
  ) {
    const header = verified(bytes.subarray(at), true)
    if (header === undefined || header.baseOffset < endOffset || header.leaderEpoch < (last?.epoch ?? 0)) at++
    else {
      const { baseOffset, lastOffsetDelta, leaderEpoch: epoch, maxTimestamp } = header
      const payload = bytes.subarray(at, (at += header.byteLength))
      const timestampMs = Math.min(
        maxTimestamp < 0 ? segment.maxTimestampMs : maxTimestamp,
        Number.MAX_SAFE_INTEGER,
      )
      found.push({ baseOffset, count: lastOffsetDelta + 1, epoch, timestampMs, attributes: 0, payload })
    }
  }
  const ordered = inOrder(found, Math.max(endOffset, segment.baseOffset))
  return { batches: batches.concat(ordered), entries: entries.concat(ordered) }
}

/** The checksum omits the offset and the epoch, so of the batches that contradict each other, the fewer are taken for damaged. */
function inOrder(found: readonly Batch[], startOffset: Offset): Batch[] {
  const kept: Batch[] = []
  for (const [index, batch] of found.entries()) {
    const agreeing = kept.findLastIndex((one) => precedes(one, batch)) + 1
    const [last, against] = [kept.at(-1)!, kept.length - agreeing]
    if (against > 0) {
      const inFavor = found.slice(index, index + against + 1).filter((one) => !precedes(last, one)).length
      // In a tie, an offset that continues the batch before it is right.
      const expected = kept.length > 1 ? nextOffset(kept.at(-2)!) : startOffset
      const isLastRight = last.baseOffset === expected && batch.baseOffset < nextOffset(last)
      if (inFavor < against || (inFavor === against && isLastRight)) continue
    }
    kept.splice(agreeing, Infinity, batch)
  }
  return kept
}

function precedes(one: Batch, other: Batch): boolean {
  return nextOffset(one) <= other.baseOffset && one.epoch <= other.epoch
}

function verified(bytes: Uint8Array, isPrefix = false): BatchHeader | undefined {
  try {
    return verifyBatch(isPrefix ? bytes.subarray(0, readBatchHeader(bytes).byteLength) : bytes)
  } catch {
    return undefined
  }
}
