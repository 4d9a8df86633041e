import { resolve } from 'node:path'
import { closers, onlyOptions } from '@quorate/base/internal'
import { openLog, openSnapshots } from '@quorate/log'
import { RaftError, recoverAsSingleVoter, type Recovery } from '@quorate/raft'
import { StoreError } from '../../errors.ts'
import { warnIfPartlyLoaded } from '../open/first-load.ts'
import { layoutOf, maxSnapshotBytes, readIdentity } from '../open/identity.ts'
import { hasRecoveryMarker, setRecoveryMarker } from '../open/recovery-marker.ts'
import { withStoreRemedy } from '../open/lost-log.ts'

/** Options of {@link recoverStore}. */
export interface RecoverOptions {
  /** The directory of the surviving node, which must be stopped. */
  readonly path: string
  /** Why the recovery was needed. It is recorded in the log. */
  readonly reason: string
  /** Confirms that writes which only the lost nodes had are lost. */
  readonly acceptDataLoss: true
}

/**
 * Makes one node the only voter after a majority of the voters is permanently lost. Open it afterwards as before, and the other
 * nodes on empty directories with `start: 'join'`. Their old directories must never be used again.
 *
 * The next `openStore` moves the offset ahead as `restoreStore` does, so fencing tokens keep rising. `history()` restarts there; a
 * permanent history keeps every event that the node has. A node that has never caught up causes the process warning STORE_NODE_EMPTY.
 *
 * @returns what was changed, once it is on disk
 * @throws STORE_DIRECTORY_INVALID, RAFT_RECOVERY_REFUSED (the log is empty, or the node is already the only voter), what
 *   `openLog` throws
 */
export async function recoverStore(options: RecoverOptions): Promise<Recovery> {
  onlyOptions('recoverStore', options, ['path', 'reason', 'acceptDataLoss'])
  const { reason, acceptDataLoss } = options
  const path = resolve(options.path)
  const layout = layoutOf(path)
  const identity = await readIdentity(layout.identity)
  if (identity === undefined) {
    throw new StoreError('STORE_DIRECTORY_INVALID', `${path} holds no store`, { path })
  }
  const parts = closers()
  try {
    const log = parts.add(await openLog({ path: layout.log }).catch(withStoreRemedy(path)))
    const snapshots = parts.add(await openSnapshots({ directory: layout.snapshots, maxSnapshotBytes }))
    if (log.endOffset > 0) await warnIfPartlyLoaded(path)
    const voter = { id: identity.nodeId, directoryId: identity.directoryId }
    const wasMarked = await hasRecoveryMarker(path)
    // First, so that no crash leaves a recovered log without it.
    await setRecoveryMarker(path, true)
    try {
      return await recoverAsSingleVoter({ log, snapshots, voter, reason, acceptDataLoss })
    } catch (error) {
      // Raft's own errors mean that nothing was written.
      if (error instanceof RaftError) await setRecoveryMarker(path, wasMarked)
      throw error
    }
  } finally {
    await parts.closeAll()
  }
}
