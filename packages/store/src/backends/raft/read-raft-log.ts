import type { Batch, Offset, RaftLog } from '@quorate/base'
import { isControlBatch } from '@quorate/raft'
import { proposalsIn } from '@quorate/raft/internal'
import type { OrderedBatch, Position } from '../../protocol/ordering.ts'
import { orderedBatch, readLog } from '../read-log.ts'

/** What the log of a quorum has of a store, some at a time, from `position` on and before `end`. */
export async function* readRaftLog(
  log: Pick<RaftLog, 'startOffset' | 'read'>,
  position: Position,
  end: Offset,
): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
  for await (const batches of readLog(log, position, end))
    yield orderedIn(batches.flatMap(proposalsIn)).filter((batch) => batch.position >= position)
}

/** What is of the store: Raft's own batches are not. */
export function orderedIn(batches: readonly Batch[]): OrderedBatch[] {
  const ordered: OrderedBatch[] = []
  for (const batch of batches) if (!isControlBatch(batch)) ordered.push(orderedBatch(batch))
  return ordered
}
