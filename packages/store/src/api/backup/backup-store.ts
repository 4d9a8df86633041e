import type { HistoryExport } from '../../node/events/history-export.ts'
import { writeReplicated } from '../../node/replica/snapshot.ts'
import type { Store } from '../../node/store.ts'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { nodeOf } from '../node-of.ts'
import { type BackupInfo, encodeBackup } from './backup-format.ts'
import { type BackupDestination, writeDestination } from './backup-io.ts'

/** Options of {@link backupStore} and `exportStore`. */
export interface BackupOptions {
  /**
   * Takes this node's image as it is, without contacting the leader. It works without a quorum, and may lack recent writes.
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
 * was acknowledged before the call. It has the events of a permanent history up to that offset, but no other past records and no
 * members.
 *
 *     const { offset, bytes } = await backupStore(store, './flags.backup')
 *
 * @returns a description of the backup, once the file is on disk or the stream has finished
 * @throws STORE_NO_LEADER (see `allowStale`), STORE_BACKUP_IO, STORE_CLOSED, STORE_FAILED, the stream's error, the signal's reason
 */
export async function backupStore<D extends Definition>(
  store: Store<D>,
  to: BackupDestination,
  { allowStale = false, signal }: BackupOptions = {},
): Promise<BackupInfo> {
  const node = nodeOf(store, 'backupStore')
  const { engine, clock, ordering } = node.parts
  let info: BackupInfo | undefined
  // Inside the iteration, so that a failed barrier destroys a stream too.
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    if (!allowStale) await node.barrier(signal && { signal })
    if (node.replicated().history !== undefined) await node.eventHistory.untilOn(signal)
    const source = node.historyStart === undefined ? undefined : await node.eventHistory.export(signal)
    const { history: kept, ...rest } = node.replicated()
    const replicated = { ...rest, unfinished: [], purge: undefined, history: kept && source?.describe(kept) }
    const { offset } = replicated.state
    const cluster = ordering.members && { clusterId: ordering.members.view().clusterId }
    // During an upgrade, this node's definition is ahead of the stored data.
    const recorded = replicated.memberSchemas.get(recordedSchemaId)
    const outline = engine.schema.storedOutline(recorded, replicated.state)
    const header = { offset, createdAtMs: clock.wallTime(), ...cluster, outline }
    async function* history(from: HistoryExport): AsyncGenerator<Uint8Array, void, undefined> {
      yield* from.encodedEvents(kept?.start ?? 0, offset)
      yield* from.encodedRest(offset)
    }
    const events = source && { pieces: history(source), hasTags: source.storesTags }
    info = yield* encodeBackup(header, writeReplicated(engine, replicated), events)
  }
  await writeDestination(to, pieces(), signal)
  return info as BackupInfo
}
