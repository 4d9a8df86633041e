import type { FetchRequest, FetchSnapshotRequest } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, ReplicaProgress } from '../state/roles.ts'
import { findVoter } from '../voters/quorum.ts'
import { warnOfNamesakes } from '../warnings.ts'
import { leaseEnd } from './read-lease.ts'

/** Observers that have not fetched for this long are forgotten. */
const observerExpiryMs = 300_000

/** The number of observers that a leader tracks; further ones are still served. */
const maxTrackedObservers = 10_000

export function recordProgress(
  replica: Replica,
  role: Leader,
  request: FetchRequest,
  receivedMs: number,
): void {
  const { log, now } = replica
  const known = role.progress.get(request.replicaId)
  const before = known?.directoryId === request.replicaDirectoryId ? known.lastFetchMs : -Infinity
  const progress = recordContact(replica, role, request, receivedMs)
  if (progress === undefined) return
  // A fetch of a stream may have been overtaken by a later one.
  const isInStream =
    request.stream !== undefined && request.stream === role.streams.get(request.replicaId)?.id
  if (isInStream && request.fetchOffset < progress.endOffset) return
  if (!isSkipping(replica, request)) {
    if (request.fetchOffset >= log.endOffset) progress.lastCaughtUpMs = now
    else if (request.fetchOffset >= progress.leaderEndOffset) progress.lastCaughtUpMs = before
  }
  progress.endOffset = request.fetchOffset
  progress.appliedOffset = request.appliedOffset
  progress.isUnfit = request.isUnfit === true
  progress.readRound = Math.max(progress.readRound, request.readRound)
  const { readRound, leaseMs } = request
  if (leaseMs !== undefined)
    progress.leaseEndMs = Math.max(progress.leaseEndMs, leaseEnd(replica, role, readRound, leaseMs))
  progress.leaderEndOffset = log.endOffset
}

/** A node that skips ahead commits nothing until it has the snapshot too, so it has not caught up. */
export function isSkipping({ retainsLog, latestSnapshot }: Replica, request: FetchRequest): boolean {
  return retainsLog && request.highWatermark < (latestSnapshot?.endOffset ?? 0)
}

/**
 * Records that a replica was alive at `receivedMs`, which is earlier than now for a request that was held.
 *
 * @returns its progress; `undefined` for an observer beyond the limit
 */
export function recordContact(
  replica: Replica,
  role: Leader,
  request: FetchRequest | FetchSnapshotRequest,
  receivedMs: number,
): ReplicaProgress | undefined {
  const { replicaId, replicaDirectoryId, isJoiner } = request
  const { now, voters, config } = replica
  const known = role.progress.get(replicaId)
  const isInDoubt = request.type === 'fetch' && request.maxWaitMs === 0
  if (known?.directoryId === replicaDirectoryId) {
    known.doubtsSinceMs = isInDoubt ? (known.doubtsSinceMs ?? receivedMs) : undefined
    known.lastFetchMs = Math.max(known.lastFetchMs, receivedMs)
    if (request.type === 'fetch' && request.incarnation !== known.incarnation) {
      // `endOffset` is always what the process named here acknowledged.
      Object.assign(known, { incarnation: request.incarnation, isSuperseded: false, endOffset: 0 })
    }
    return known
  }
  // A replacement disk appears only after the old one has stopped fetching.
  if (known !== undefined && now - known.lastFetchMs < config.retryBackoffMs + config.fetchMaxWaitMs)
    warnOfNamesakes(replica, replicaId, [known.directoryId, replicaDirectoryId].toSorted())
  const disk = { directoryId: replicaDirectoryId, isJoiner: isJoiner === true }
  const isVoter = findVoter(voters, replicaId, disk) !== undefined
  if (!isVoter && (replicaId < 0 || role.progress.size >= maxTrackedObservers)) return undefined
  const progress: ReplicaProgress = {
    id: replicaId,
    ...disk,
    incarnation: request.type === 'fetch' ? request.incarnation : undefined,
    isSuperseded: false,
    endOffset: 0,
    readRound: 0,
    lastFetchMs: receivedMs,
    // Nothing was sent to it yet, so it has not caught up.
    leaseEndMs: -Infinity,
    leaderEndOffset: Infinity,
    lastCaughtUpMs: -Infinity,
  }
  role.progress.set(replicaId, progress)
  return progress
}

export function forgetObservers(replica: Replica, role: Leader): void {
  for (const progress of role.progress.values()) {
    const { id, lastFetchMs } = progress
    const isVoter = findVoter(replica.voters, id, progress) !== undefined
    if (!isVoter && replica.now - lastFetchMs > observerExpiryMs) role.progress.delete(id)
  }
}

/**
 * The progress of every replica that has contacted this leader, for `status`. A voter that was removed and has stopped is left out
 * long before an observer would be, because it is not expected to return.
 */
export function progressOf({ now, config, voterHistory }: Replica, role: Leader): readonly ReplicaProgress[] {
  return [...role.progress.values()].filter(
    (progress) =>
      now - progress.lastFetchMs <= config.fetchTimeoutMs || !voterHistory.hasRemoved(progress.id, progress),
  )
}
