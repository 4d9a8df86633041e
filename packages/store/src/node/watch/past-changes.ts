import { type BatchId, readBatch } from '../../protocol/batch-codec.ts'
import type { OrderedBatch, Ordering, Position } from '../../protocol/ordering.ts'

/** Records that were written together. */
export interface PastChange {
  /** Of its first batch. */
  readonly position: Position
  /** The batch before that. */
  readonly previous: BatchId
  /** The leader's time, in milliseconds since 1970. */
  readonly now: number
  readonly records: Uint8Array
  /** A snapshot replaced the state here. It has no records, and offsets before it cannot be counted from those after it. */
  readonly replaces?: true
}

/**
 * The changes in `batches`, as they were folded: whole ones, without those whose end never came. It ends where a batch is
 * missing, since what is read may be dropped meanwhile. `last` is the batch before the first, if it is known.
 */
export async function* pastChanges(
  batches: AsyncIterable<readonly OrderedBatch[]>,
  last?: BatchId,
): AsyncGenerator<PastChange, void, undefined> {
  let begun: Pick<PastChange, 'position' | 'previous'> | undefined
  let parts: Uint8Array[] = []
  for await (const some of batches) {
    for (const { position, bytes } of some) {
      const { id, previous, now, continues, isContinued, replaces, records } = readBatch(bytes)
      if (last !== undefined && previous !== last) return
      last = id
      if (!continues) {
        begun = { position, previous }
        parts = []
      }
      if (replaces === true) {
        begun = undefined
        if (!isContinued) yield { position, previous, now, records: new Uint8Array(), replaces }
      }
      // A change whose beginning is gone cannot be read.
      if (begun === undefined) continue
      parts.push(records)
      if (!isContinued) yield { ...begun, now, records: parts.length === 1 ? records : Buffer.concat(parts) }
    }
  }
}

/** What `ordering` has from `position` on: nothing, if it keeps no history. */
export async function* readFrom(
  ordering: Pick<Ordering, 'read'>,
  position: Position,
): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
  if (ordering.read !== undefined) yield* ordering.read(position)
}
