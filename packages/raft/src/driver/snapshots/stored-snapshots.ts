import { errorCode } from '@quorate/base'
import {
  type NewSnapshot,
  type SnapshotId,
  type SnapshotInfo,
  type Snapshots,
  type SnapshotWriter,
} from '@quorate/base'
import type { NamedQuorum } from '../../core/voters/voter-history.ts'
import { readPreamble } from './preamble.ts'

/** The id of a snapshot without its other fields, as it is sent to other nodes. */
export function nameOf({ endOffset, epoch }: SnapshotId): SnapshotId {
  return { endOffset, epoch }
}

/** The complete snapshot that `id` names, if there is one. */
export function findSnapshot(snapshots: Snapshots, id: SnapshotId): SnapshotInfo | undefined {
  return snapshots.all.find(({ endOffset, epoch }) => endOffset === id.endOffset && epoch === id.epoch)
}

/**
 * Creates a new snapshot, after deleting any damaged file with its name.
 *
 * @throws LOG_IO, LOG_CLOSED, LOG_SNAPSHOT_EXISTS while the same snapshot is being written
 */
export async function createSnapshot(snapshots: Snapshots, snapshot: NewSnapshot): Promise<SnapshotWriter> {
  try {
    return await snapshots.create(snapshot)
  } catch (error) {
    const isTaken = errorCode(error) === 'LOG_SNAPSHOT_EXISTS'
    const isDamaged = snapshots.damaged.length > 0 && findSnapshot(snapshots, snapshot) === undefined
    if (!isTaken || !isDamaged) throw error
  }
  await snapshots.delete(snapshot)
  return snapshots.create(snapshot)
}

/**
 * The quorum and the voters that a snapshot names, if it names any.
 *
 * @throws LOG_SNAPSHOT_CORRUPT, LOG_SNAPSHOT_NOT_FOUND, LOG_IO, RAFT_SNAPSHOT_UNREADABLE
 */
export async function votersOf(snapshots: Snapshots, id: SnapshotId): Promise<NamedQuorum | undefined> {
  const { preamble, body } = await readPreamble(snapshots.contents(id))
  // Only the preamble is needed.
  for await (const _piece of body) break
  const { quorumId, voters } = preamble
  return voters && { quorumId, voters }
}
