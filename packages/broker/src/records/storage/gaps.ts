import type { Batch, Epoch, EpochStart, Offset } from '@quorate/base'
import { encodeBatch } from '@quorate/kafka-protocol'
import { isDamage } from '../../errors.ts'
import type { PartitionStorage } from './partition-log.ts'

/** The offsets from `from` up to, but not including, `to`. */
export interface OffsetRange {
  readonly from: Offset
  readonly to: Offset
}

/** Batches without records that cover lost offsets, as compaction leaves them. */
export function emptyBatches(from: Offset, to: Offset, epoch: Epoch): Batch[] {
  const batches: Batch[] = []
  for (
    let baseOffset = from, count;
    (count = Math.min(to - baseOffset, 2 ** 31 - 1)) > 0;
    baseOffset += count
  ) {
    const payload = encodeBatch([], { baseOffset, leaderEpoch: epoch, lastOffsetDelta: count - 1 })
    batches.push({ baseOffset, count, epoch, timestampMs: 0, attributes: 0, payload })
  }
  return batches
}

/** Whether a batch is one of {@link emptyBatches}. */
export function isFiller(batch: Batch): boolean {
  const { baseOffset, count, epoch, timestampMs, payload } = batch
  return (
    timestampMs === 0 &&
    Buffer.compare(payload, emptyBatches(baseOffset, baseOffset + count, epoch)[0]!.payload) === 0
  )
}

export function epochAt(epochs: readonly EpochStart[], offset: Offset): Epoch | undefined {
  return epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch
}

/** Sorts ranges that do not overlap, and joins those that touch. */
export function joinRanges(ranges: readonly OffsetRange[]): OffsetRange[] {
  const joined: OffsetRange[] = []
  for (const { from, to } of ranges.toSorted((one, other) => one.from - other.from))
    joined.push({ from: joined.at(-1)?.to === from ? joined.pop()!.from : from, to })
  return joined
}

/** Empty batches for a range, in the epochs that its offsets had. */
export function fillGap({ from, to }: OffsetRange, epochs: readonly EpochStart[]): Batch[] {
  return epochs.flatMap(({ epoch, startOffset }, index) =>
    emptyBatches(
      index === 0 ? from : Math.max(from, startOffset),
      Math.min(to, epochs[index + 1]?.startOffset ?? to),
      epoch,
    ),
  )
}

/** Leaves the evidence that a partition's own log has lost records. Once it is readable again, it would pass for an in-sync replica. */
export async function markSalvaged(storage: Pick<PartitionStorage, 'open'>, name: string): Promise<void> {
  if (!/^[^.]+-\d+$/.test(name)) return
  try {
    await (await storage.open(`${name}.salvaged-1`)).close()
  } catch (error) {
    // The mark of an earlier salvage counts as damaged after a gap in the journal, and is evidence all the same.
    if (!isDamage(error)) throw error
  }
}
