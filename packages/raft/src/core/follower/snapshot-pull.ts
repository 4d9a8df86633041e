import type { SnapshotId } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { FetchSnapshotResponse, SnapshotChunk } from '../../messages.ts'
import { envelopeOfFollower } from '../quorum-membership.ts'
import type { NamedQuorum } from '../voters/voter-history.ts'
import type { Replica, SnapshotPull } from '../state/replica.ts'
import type { Follower } from '../state/roles.ts'
import { heardLeader, onRefusal } from './leader-contact.ts'

/**
 * The pause between two chunk requests is at most this share of the fetch timeout, so that the leader still counts this node as
 * alive.
 */
const pauseShare = 0.25

/**
 * The leader named a snapshot that this node needs before it can resume fetching.
 *
 * Chunks of the same snapshot that are already stored are kept, even from another leader.
 */
export function beginPull(replica: Replica, role: Follower, snapshotId: SnapshotId): void {
  assertInvariant(
    snapshotId.endOffset > replica.highWatermark,
    'a leader never asks a follower to replace what is committed',
  )
  replica.beforeSnapshot()
  role.pulling = true
  role.isSkipConfirmed = false
  if (replica.pull !== undefined && isSame(replica.pull.snapshotId, snapshotId)) return
  replica.pull = { snapshotId, position: 0, whole: undefined, isStoring: true }
  replica.outbox.emit({ type: 'receive-snapshot', snapshotId })
}

/** Requests the next chunk, unless the previous one is still being stored. */
export function askForChunk(replica: Replica, role: Follower): void {
  const { pull, config } = replica
  assertInvariant(pull !== undefined, 'a follower that fetches a snapshot knows its id')
  if (pull.isStoring) return
  role.fetch = replica.outbox.send(role.leaderId, {
    type: 'fetch-snapshot',
    ...envelopeOfFollower(replica),
    replicaId: config.id,
    replicaDirectoryId: config.directoryId,
    ...(config.isJoiner ? ({ isJoiner: true } as const) : {}),
    snapshotId: pull.snapshotId,
    position: pull.position,
    maxBytes: chunkBytes(replica),
  })
}

/** Processes a chunk whose epoch and leader have been checked. */
export function onChunkResponse(
  replica: Replica,
  role: Follower,
  correlationId: number,
  { error, chunk }: FetchSnapshotResponse,
): void {
  if (role.fetch !== correlationId) return
  role.fetch = undefined
  if (error !== undefined) {
    onRefusal(replica, role, error)
    // The leader deleted or replaced the snapshot. The next fetch names the current one.
    if (error === 'SNAPSHOT_NOT_FOUND' || error === 'POSITION_OUT_OF_RANGE') startOver(replica, role)
    return
  }
  heardLeader(replica, role)
  const { pull } = replica
  if (pull === undefined || chunk === undefined || !fits(pull, chunk)) return startOver(replica, role)
  pull.whole = chunk
  pull.isStoring = true
  role.retryMs = replica.now + pauseMs(replica, chunk.bytes.byteLength)
  replica.outbox.emit({ type: 'store-chunk', chunk })
}

/** A chunk was stored. */
export function onStored(replica: Replica, snapshotId: SnapshotId, position: number): void {
  const { pull } = replica
  if (pull === undefined || !isSame(pull.snapshotId, snapshotId)) return
  pull.position = position
  pull.isStoring = false
}

/**
 * The snapshot is complete and durable. A follower that still needs it installs it, or skips to it.
 *
 * In any other role, the node treats it as one of its own snapshots.
 */
export function onComplete(
  replica: Replica,
  role: Follower | undefined,
  snapshotId: SnapshotId,
  named: NamedQuorum | undefined,
): void {
  const { pull } = replica
  if (pull === undefined || !isSame(pull.snapshotId, snapshotId)) return
  replica.pull = undefined
  if (role === undefined || !role.pulling) return
  role.pulling = false
  if (replica.skipTo !== undefined && isSame(replica.skipTo, snapshotId)) replica.stopSkipping(snapshotId)
  else replica.install(snapshotId, named)
}

/** The snapshot was corrupt or could not be stored. The follower requests it again. */
export function onRefused(replica: Replica, role: Follower | undefined, snapshotId: SnapshotId): void {
  const { pull } = replica
  if (pull === undefined || !isSame(pull.snapshotId, snapshotId)) return
  replica.pull = undefined
  if (role === undefined) return
  role.pulling = false
  role.retryMs = replica.now + replica.config.retryBackoffMs
}

/** Abandons the snapshot transfer, if any: the leader no longer requires it, or names another. */
export function abandonPull(replica: Replica): void {
  if (replica.pull === undefined) return
  replica.pull = undefined
  replica.outbox.emit({ type: 'drop-received' })
}

function startOver(replica: Replica, role: Follower): void {
  role.pulling = false
  abandonPull(replica)
}

/** Whether `chunk` continues `pull` and belongs to the same bytes: two nodes may serialize one snapshot differently. */
function fits({ snapshotId, position, whole }: SnapshotPull, chunk: SnapshotChunk): boolean {
  return (
    isSame(snapshotId, chunk.snapshotId) &&
    position === chunk.position &&
    chunk.bytes.byteLength > 0 &&
    position + chunk.bytes.byteLength <= chunk.totalBytes &&
    (whole === undefined ||
      (whole.totalBytes === chunk.totalBytes &&
        whole.checksum === chunk.checksum &&
        whole.timestampMs === chunk.timestampMs))
  )
}

function isSame(a: SnapshotId, b: SnapshotId): boolean {
  return a.endOffset === b.endOffset && a.epoch === b.epoch
}

/** The chunk size to request: what the rate limit allows in a fraction of the fetch timeout. */
function chunkBytes({ config }: Replica): number {
  const { snapshotFetchMaxBytes, snapshotFetchBytesPerSecond: rate, fetchTimeoutMs } = config
  if (rate === undefined) return snapshotFetchMaxBytes
  const affordable = Math.floor((rate * fetchTimeoutMs * pauseShare) / 1_000)
  return Math.max(1, Math.min(snapshotFetchMaxBytes, affordable))
}

/** The pause after this many bytes that keeps the transfer within the rate limit. */
function pauseMs({ config }: Replica, bytes: number): number {
  const { snapshotFetchBytesPerSecond: rate } = config
  return rate === undefined ? 0 : (bytes / rate) * 1_000
}
