import { type Batch, nextOffset } from '@quorate/base'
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
export async function scavenge(files: SegmentFiles, segment: Segment): Promise<Remains> {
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
  for (
    let at = side.describedBytes;
    (at = bytes.indexOf(batchMagic, at + magicPosition) - magicPosition) >= 0;
  ) {
    const header = verified(bytes.subarray(at), true)
    const last = entries.at(-1)
    const endOffset = last === undefined ? 0 : last.baseOffset + last.count
    // The checksum omits the offset and the epoch.
    if (header === undefined || header.baseOffset < endOffset || header.leaderEpoch < (last?.epoch ?? 0)) at++
    else {
      const { baseOffset, lastOffsetDelta, leaderEpoch: epoch, maxTimestamp } = header
      const payload = bytes.subarray(at, (at += header.byteLength))
      const timestampMs = Math.min(
        maxTimestamp < 0 ? segment.maxTimestampMs : maxTimestamp,
        Number.MAX_SAFE_INTEGER,
      )
      batches.push({ baseOffset, count: lastOffsetDelta + 1, epoch, timestampMs, attributes: 0, payload })
      entries.push(batches.at(-1)!)
    }
  }
  return { batches, entries }
}

function verified(bytes: Uint8Array, isPrefix = false): BatchHeader | undefined {
  try {
    return verifyBatch(isPrefix ? bytes.subarray(0, readBatchHeader(bytes).byteLength) : bytes)
  } catch {
    return undefined
  }
}
