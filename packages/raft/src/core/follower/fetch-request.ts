import type { FetchRequest } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'

/** The hold that a voter allows after a failed fetch. It is not 0, which would tell the leader that the voter has given up on it. */
export const retryWaitMs = 1

/** The fetch this node would send now: it acknowledges what is durable here, and nothing else. */
export function fetchRequest(replica: Replica, maxWaitMs: number, readRound = 0): FetchRequest {
  const fetchOffset = replica.log.durableEndOffset
  const { config, epoch, quorumId } = replica
  // This runs once per commit, and spreading the optional fields into the literal is several times slower.
  const request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = {
    type: 'fetch',
    clusterId: config.clusterId,
    epoch,
    replicaId: config.id,
    replicaDirectoryId: config.directoryId,
    fetchOffset,
    lastFetchedEpoch: replica.log.epochBefore(fetchOffset),
    highWatermark: replica.highWatermark,
    maxWaitMs,
    readRound,
  }
  if (quorumId !== undefined) request.quorumId = quorumId
  if (config.isJoiner) request.isJoiner = true
  if (config.incarnation !== undefined) request.incarnation = config.incarnation
  if (config.readLease !== undefined) request.leaseMs = config.readLease.durationMs
  return request
}
