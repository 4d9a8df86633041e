import type { Offset, RaftLog, Snapshots } from '@quorate/base'
import type { Log } from '@quorate/log'
import { snapshotIdOf } from '@quorate/log/internal'

/** Removes the batches before `start`, and all that were dropped earlier, from the files of `log`, with the damaged snapshots before it. A plain `RaftLog` can only delete them. */
export async function purgeLog(log: RaftLog, start: Offset, snapshots: Snapshots | undefined): Promise<void> {
  for (const id of snapshots?.damaged.map(snapshotIdOf) ?? [])
    if (id !== undefined && id.endOffset < start) await snapshots?.delete(id)
  if (!('setStartOffset' in log)) return void (await log.deleteBefore(start))
  await (log as Log).setStartOffset(start)
  await (log as Log).compact({ everything: true })
}
