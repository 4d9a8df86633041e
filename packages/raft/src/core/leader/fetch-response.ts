import type { Offset } from '@quorate/base'
import type { FetchResponse } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { markRound } from './read-lease.ts'

/** A response with the current high watermark and read round. That round then counts as sent. */
export function fetchResponse(replica: Replica, role: Leader): FetchResponse {
  const { highWatermark, config, now } = replica
  if (config.readLease !== undefined) markRound(role, config.readLease, now)
  role.roundSent = true
  return emptyResponse(replica, highWatermark, role.round)
}

export function emptyResponse(replica: Replica, highWatermark: Offset, readRound: number): FetchResponse {
  const { epoch, config, retainsLog, latestSnapshot } = replica
  const leaderId = config.id
  const response: FetchResponse = { type: 'fetch', epoch, leaderId, highWatermark, readRound, batches: [] }
  return retainsLog && latestSnapshot ? Object.assign(response, { latestSnapshot }) : response
}
