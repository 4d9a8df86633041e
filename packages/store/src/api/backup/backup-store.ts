import { dirname } from 'node:path'
import type { ScratchPlace } from '../../client/events/spool.ts'
import { StoreError } from '../../errors.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Store } from '../../assembly/store.ts'
import { awaitRequestedHistory, warnOfRequestedHistory } from '../../assembly/await-history.ts'
import { takeBackup } from '../../node/take-backup.ts'
import { healthOf } from '../../problems/backend-health.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { nodeOf } from '../node-of.ts'
import { scratchPlace } from '../open/scratch-file.ts'
import { type BackupInfo, encodeBackup } from './backup-format.ts'
import { type BackupDestination, resolved, writeDestination } from './backup-io.ts'

/** Options of {@link backupStore} and `exportStore`. */
export interface BackupOptions {
  /**
   * Takes this node's image as it is, without contacting the leader. It works without a quorum and after a move, and may lack recent writes.
   * A node that began empty and has never caught up refuses with STORE_NODE_EMPTY.
   * @default false
   */
  readonly allowStale?: boolean
  /** Cancels the operation. An existing file is left as it was. */
  readonly signal?: AbortSignal
}

/**
 * Writes a checksummed backup of a running store to a file or a stream.
 *
 * It works on any node and does not block commands. The backup is the image at a single offset, and contains every write that
 * was acknowledged before the call. It has the events of a permanent history as they were at that offset, but no other past records and
 * no members. An erasure during the backup may move the offset past the erasing command. Above 16 MiB, the events first go into a temporary
 * file: beside the backup, or for a stream in the system's temporary directory. Without room for that file, only such an erasure fails the backup.
 *
 * It waits for a permanent history that is requested and not on yet. With `allowStale` it does not wait, and warns with STORE_HISTORY_DISABLED.
 *
 *     const { offset, bytes } = await backupStore(store, './flags.backup')
 *
 * @returns a description of the backup, once the file is on disk or the stream has finished
 * @throws STORE_NO_LEADER and STORE_MOVED (see `allowStale`), STORE_NODE_EMPTY, STORE_BACKUP_IO, STORE_SCRATCH_FAILED, STORE_CLOSED, STORE_FAILED, the stream's error, the signal's reason
 */
export async function backupStore<D extends Definition>(
  store: Store<D>,
  to: BackupDestination,
  { allowStale = false, signal }: BackupOptions = {},
): Promise<BackupInfo> {
  const node = nodeOf(store, 'backupStore')
  to = resolved(to)
  let info: BackupInfo | undefined
  // Inside the iteration, so that a failed barrier destroys a stream too.
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    if (!allowStale) await node.barrier(signal && { signal })
    // The disk of a backup has room for its events, and the system's temporary directory may not.
    const scratch = typeof to === 'string' ? scratchPlace(dirname(to)) : node.parts.scratchPlace
    info = yield* backupOf(node, scratch, signal, allowStale)
  }
  await writeDestination(to, pieces(), signal)
  return info as BackupInfo
}

/** The pieces of a backup of what `node` has applied. @param allowStale - does not wait for a history that has not begun */
export async function* backupOf<D extends Definition>(
  node: StoreNode<D>,
  scratch?: ScratchPlace,
  signal?: AbortSignal,
  allowStale = true,
): AsyncGenerator<Uint8Array, BackupInfo, undefined> {
  assertNotEmpty(node)
  if (allowStale) warnOfRequestedHistory(node)
  else await awaitRequestedHistory(node, 'the backup', signal)
  await using taken = await takeBackup(node, { signal, scratchPlace: scratch })
  return yield* encodeBackup(taken.header, taken.snapshot, taken.history)
}

/** @throws STORE_NODE_EMPTY: a copy of a node that has never caught up would pass for the whole store */
export function assertNotEmpty<D extends Definition>({ parts: { ordering } }: StoreNode<D>): void {
  if (healthOf(ordering)?.isEmpty?.() !== true) return
  const message = `node ${ordering.nodeId} has not loaded the store yet; use a node that has the data`
  throw new StoreError('STORE_NODE_EMPTY', message, { nodeId: ordering.nodeId })
}
