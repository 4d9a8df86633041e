import { type Batch, nextOffset } from '@quorate/base'
import { decodeCheckpoint, encodeCheckpoint } from '../partition/checkpoint.ts'
import type { PartitionStorage } from '../storage/partition-log.ts'

/** Copies ascending batches into a new log, where each also covers any missing offsets before it. A failure leaves no log. */
export async function copyBatches(
  storage: Pick<PartitionStorage, 'delete' | 'open'>,
  name: string,
  pieces: AsyncIterable<readonly Batch[]> | Iterable<readonly Batch[]>,
): Promise<void> {
  const log = await storage.open(name)
  try {
    for await (const piece of pieces) {
      if (log.endOffset === 0 && piece[0]!.baseOffset > 0)
        await log.reset(piece[0]!.baseOffset, encodeCheckpoint(decodeCheckpoint(undefined)))
      const batches = piece.map((batch, index) => {
        const baseOffset = index === 0 ? log.endOffset : nextOffset(piece[index - 1]!)
        return Object.assign({}, batch, { baseOffset, count: nextOffset(batch) - baseOffset })
      })
      await log.write({ batches })
    }
  } catch (error) {
    await log.close()
    await storage.delete(name)
    throw error
  }
  await log.close()
}
