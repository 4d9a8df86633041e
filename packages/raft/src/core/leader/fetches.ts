import type { SnapshotId } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { FetchRequest, FetchSnapshotRequest, NodeId } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, ParkedFetch } from '../state/roles.ts'
import { recordContact, recordProgress } from './contact.ts'
import { fetchResponse } from './fetch-response.ts'
import { advanceHighWatermark } from './high-watermark.ts'
import { answerStream, holdInStream, streamFor } from './streams.ts'

/**
 * Serves a fetch of this epoch. A snapshot id, a divergence or batches are sent immediately; otherwise the fetch is held until
 * there is new data or it times out.
 */
export function onFetch(
  replica: Replica,
  role: Leader,
  requestId: number,
  request: FetchRequest,
  receivedMs: number,
): void {
  const snapshotId = snapshotFor(replica, request)
  if (snapshotId !== undefined) {
    recordContact(replica, role, request, receivedMs)
    replica.outbox.reply(requestId, { ...fetchResponse(replica, role), snapshotId })
    return
  }
  const divergingEpoch = replica.log.divergence(request.fetchOffset, request.lastFetchedEpoch)
  if (divergingEpoch !== undefined) {
    recordContact(replica, role, request, receivedMs)
    replica.outbox.reply(requestId, { ...fetchResponse(replica, role), divergingEpoch })
    return
  }
  recordProgress(replica, role, request, receivedMs)
  answerOlderFetches(replica, role, request.replicaId)
  const stream = replica.config.pipelinesFetches === true ? streamFor(replica, role, request) : undefined
  if (stream === undefined) park(replica, role, requestId, request)
  else holdInStream(replica, role, stream, requestId, request)
  advanceHighWatermark(replica, role)
}

/** The snapshot that the sender must install before it can fetch, if any. */
function snapshotFor(
  { log, latestSnapshot, retainsLog }: Replica,
  { replicaId, fetchOffset, lastFetchedEpoch }: FetchRequest,
): SnapshotId | undefined {
  const isAnonymous = replicaId < 0
  // An anonymous observer can never lead, so it needs none of the retained log.
  if (!log.isBeyond(fetchOffset, lastFetchedEpoch))
    return retainsLog && isAnonymous && fetchOffset === 0 ? latestSnapshot : undefined
  assertInvariant(latestSnapshot !== undefined, 'a log begins at 0 or at the end of a snapshot')
  if (!retainsLog || isAnonymous) return latestSnapshot
  return { endOffset: log.startOffset, epoch: log.epochBefore(log.startOffset) }
}

/** Serves a chunk of any snapshot that this node has, even one that is no longer the latest. */
export function onFetchSnapshot(
  replica: Replica,
  role: Leader,
  requestId: number,
  request: FetchSnapshotRequest,
): void {
  const progress = recordContact(replica, role, request, replica.now)
  if (progress !== undefined) progress.isUnfit = true
  const response = { type: 'fetch-snapshot', epoch: replica.epoch, leaderId: replica.config.id } as const
  replica.outbox.replyChunk(requestId, response, request)
}

/** Holds a fetch until there is data for it, which may be immediately. The sender of an attachment waits for its answer. */
function park(
  replica: Replica,
  role: Leader,
  requestId: number,
  { replicaId, fetchOffset, highWatermark, readRound, maxWaitMs, attachment }: FetchRequest,
): void {
  const deadlineMs = replica.now + (attachment === undefined ? maxWaitMs : 0)
  role.parked.push({ requestId, replicaId, fetchOffset, highWatermark, readRound, deadlineMs })
  const mayBeDue = fetchOffset < replica.log.endOffset || role.reads.length > 0
  role.parkedMs = mayBeDue ? replica.now : Math.min(role.parkedMs, deadlineMs)
}

/** Outside a stream, a replica has one fetch in flight, so its sender has abandoned any older one that is still parked. */
function answerOlderFetches(replica: Replica, role: Leader, replicaId: NodeId): void {
  if (replicaId < 0) return
  const stale = role.parked.filter((fetch) => fetch.replicaId === replicaId)
  if (stale.length === 0) return
  role.parked = role.parked.filter((fetch) => fetch.replicaId !== replicaId)
  for (const fetch of stale) replica.outbox.reply(fetch.requestId, fetchResponse(replica, role))
}

/** Completes every parked fetch that has batches or a read round to receive, or has timed out. */
export function answerParked(replica: Replica, role: Leader): void {
  answerWhere(
    replica,
    role,
    (fetch) => replica.now >= fetch.deadlineMs || isAskedToConfirm(replica, role, fetch),
  )
}

/**
 * Sends the latest high watermark to parked fetches. This is deferred because a commit often triggers the next proposal, and a
 * follower that was just answered would need another round trip to receive it.
 */
export function tellCommits(replica: Replica, role: Leader): void {
  role.settledOffset = replica.highWatermark
  answerWhere(replica, role, (fetch) => fetch.highWatermark < replica.highWatermark)
}

function answerWhere(replica: Replica, role: Leader, isDue: (fetch: ParkedFetch) => boolean): void {
  const waiting = []
  role.parkedMs = Infinity
  for (const fetch of role.parked) {
    if (fetch.fetchOffset < replica.log.endOffset) {
      replica.outbox.replyBatches(fetch.requestId, fetchResponse(replica, role), fetch.fetchOffset)
    } else if (isDue(fetch)) {
      replica.outbox.reply(fetch.requestId, fetchResponse(replica, role))
    } else {
      waiting.push(fetch)
      role.parkedMs = Math.min(role.parkedMs, fetch.deadlineMs)
    }
  }
  role.parked = waiting
  if (role.streams.size === 0) return
  for (const stream of role.streams.values())
    role.parkedMs = Math.min(role.parkedMs, answerStream(replica, role, stream))
}

/** Whether reads are waiting for a round that this voter has not seen. */
function isAskedToConfirm(replica: Replica, role: Leader, fetch: ParkedFetch): boolean {
  const newest = role.reads.at(-1)
  if (newest === undefined || fetch.readRound >= newest.round) return false
  return replica.voters.some(({ id }) => id === fetch.replicaId)
}
