import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { MigratingTableHandler } from './migrating-table-handler.ts'
import type { PendingRows } from './pending-rows.ts'

/** A step ends at either limit, which keeps it to a few milliseconds and well within one batch. */
const stepRows = 1000
const stepBytes = 128 * 1024

/**
 * Appends the records that rewrite the next old rows of a table, and after the last one its completion. Each record replaces one
 * old row, so any leader can continue where another has stopped.
 *
 * @param isOnline - whether commands may write to the table between the steps
 */
export function rewriteSome(
  table: MigratingTableHandler,
  rows: PendingRows,
  isOnline: boolean,
  out: ByteWriter,
): void {
  const start = out.length
  let count = 0
  for (const [key] of rows.contents.old.entries()) {
    if (count++ >= stepRows || out.length - start >= stepBytes) {
      if (isOnline && !rows.contents.isOnline) table.writeOnlineMarker(out)
      return
    }
    const row = rows.get(key)
    table.write(out, row === undefined ? { delete: key } : { set: row }, false)
  }
  table.writeCompletion(out)
}
