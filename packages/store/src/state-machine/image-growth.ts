import { differences } from './image/differences.ts'
import { entrySize, sizeOf } from './image/image-size.ts'
import { type OrderedMap, orderedMap } from './image/ordered-map.ts'
import { RowMap } from './image/row-map.ts'
import type { State } from './image/state.ts'
import { PendingRows } from './migrations/pending-rows.ts'
import type { OldRow, StoredRows } from './migrations/row-storage.ts'
import type { PartHandler } from './parts/part-handler.ts'
import { TableHandler } from './parts/table-handler.ts'

interface Sized {
  readonly size: number
}

const noOldRows = orderedMap<OldRow>()

/**
 * By how many heap bytes `newer` exceeds `older`, as an estimate in many small terms. It costs what has changed. Custom `rows`
 * have a representation of their own, and count one word each, so that a full heap refuses more of them. Tables on
 * disk have a buffer of a fixed size, and do not count.
 */
export function* imageGrowth(
  handlers: readonly PartHandler[],
  older: State,
  newer: State,
): Generator<number, void, undefined> {
  for (const handler of handlers) {
    const before = older.images[handler.slot.index]
    const after = newer.images[handler.slot.index]
    if (before === after || (handler instanceof TableHandler && handler.isOnDisk)) continue
    if (!(handler instanceof TableHandler)) {
      yield sizeOf(after) - sizeOf(before)
      continue
    }
    const was = storedRowsOf(before)
    const now = storedRowsOf(after)
    if (was === undefined || now === undefined) {
      yield 8 * ((after as Sized).size - (before as Sized).size)
      continue
    }
    const entry = entrySize(handler.layout)
    const rowSize = (row: unknown): number => (row === undefined ? 0 : entry + sizeOf(row))
    for (const change of now.migrated.since(was.migrated))
      yield rowSize(change.after) - rowSize(change.before)
    // Until a row is rewritten, each node holds it in both versions.
    for (const change of differences(was.old as OrderedMap<OldRow>, now.old as OrderedMap<OldRow>, Object.is))
      yield 2 * (rowSize(change.after?.row) - rowSize(change.before?.row))
  }
  // A rolled-back definition holds the rows of tables that it does not know.
  for (const { before, after } of differences(older.carried, newer.carried, Object.is))
    yield sizeOf(after) - sizeOf(before)
}

function storedRowsOf(image: unknown): StoredRows | undefined {
  if (image instanceof PendingRows) return image.contents
  return image instanceof RowMap ? { old: noOldRows, migrated: image } : undefined
}
