import { type Batch, type Epoch, nextOffset, type SnapshotId } from '@quorate/base'
import {
  type FetchRequest,
  type FetchResponse,
  maxNodeId,
  type NodeId,
  type RaftResponse,
} from '../messages.ts'
import { isReadable } from './control-records.ts'
import { type ElectionRequest, senderOf } from './election/challenges.ts'
import type { SentRequest } from './state/outbox.ts'
import type { Replica } from './state/replica.ts'
import type { Leader, Role } from './state/roles.ts'

/*
 * A peer's message is a claim. One that contradicts local state is refused with a warning and changes nothing; only this node's
 * own state is an invariant. Each `...Problem` function returns the contradiction, or `undefined` if there is none.
 */

/** An epoch further ahead than this is never approached, not even in steps. */
const maxEpochLead = 2 ** 30

const maxEpoch = 2 ** 32 - 1

/** The epoch and leader that every message names. */
interface EpochClaim {
  readonly epoch: Epoch
  readonly leaderId?: NodeId
}

function epochProblem(replica: Replica, role: Role, { epoch, leaderId }: EpochClaim): string | undefined {
  if (epoch > maxEpoch || epoch - replica.epoch > maxEpochLead) return epochTooHigh(replica, epoch)
  const known = epochLeader(replica, role)
  if (epoch !== replica.epoch || leaderId === undefined || known === undefined || leaderId === known) {
    return undefined
  }
  return `it names node ${leaderId} as leader of epoch ${epoch}, but the leader is node ${known}`
}

/** Describes an epoch that this node does not adopt, or not yet. */
export function epochTooHigh(replica: Replica, epoch: Epoch): string {
  return `its epoch ${epoch} is too far ahead of this node's epoch ${replica.epoch}`
}

/** The node that leads, or led, this node's epoch. An epoch never has a second leader. */
function epochLeader({ config }: Replica, role: Role): NodeId | undefined {
  if (role.name === 'follower') return role.leaderId
  return role.name === 'leader' || role.name === 'resigned' ? config.id : undefined
}

/** Checks a request that would make this node vote or follow. */
export function requestProblem(replica: Replica, role: Role, request: ElectionRequest): string | undefined {
  const { epoch } = request
  if (senderOf(request) > maxNodeId) return `${senderOf(request)} is not a valid node id`
  if (epoch - replica.epoch > replica.epochBudget.available(replica.now)) return epochTooHigh(replica, epoch)
  if (request.type === 'vote' && request.lastEpoch > epoch) {
    return `its log ends in epoch ${request.lastEpoch}, after its own epoch ${epoch}`
  }
  return epochProblem(replica, role, request)
}

/** Checks a fetch in this leader's epoch. */
export function fetchRequestProblem(
  { epoch, log }: Replica,
  { round }: Leader,
  { fetchOffset, lastFetchedEpoch, readRound }: FetchRequest,
): string | undefined {
  if (readRound > round) return `it confirms read round ${readRound}, but the latest round is ${round}`
  if (lastFetchedEpoch > epoch || (lastFetchedEpoch === epoch && fetchOffset > log.endOffset)) {
    return `it acknowledges offset ${fetchOffset} of epoch ${lastFetchedEpoch}, which this leader has not written`
  }
  return undefined
}

/** Checks the parts of a response that do not depend on the log. */
export function responseProblem(
  replica: Replica,
  role: Role,
  { to, request }: SentRequest,
  response: RaftResponse,
): string | undefined {
  if (response.type !== request.type) return `it answers a ${request.type} request with a ${response.type}`
  const isAccepted = response.type === 'vote' ? response.granted : response.error === undefined
  if (isAccepted && (response.epoch !== request.epoch || response.error !== undefined)) {
    return `it accepts a request of epoch ${request.epoch} in epoch ${response.epoch}`
  }
  if (response.error === 'NOT_LEADER' && response.leaderId === to) {
    return `a different node answers where node ${to} should be; correct the address`
  }
  return epochProblem(replica, role, response)
}

/** Whether a fetch response would make this node discard committed records. */
export function isCommittedLost(
  { log, highWatermark }: Replica,
  { snapshotId, divergingEpoch }: FetchResponse,
): boolean {
  if (snapshotId !== undefined) return snapshotId.endOffset <= highWatermark
  return divergingEpoch !== undefined && (log.commonEnd(divergingEpoch) ?? -1) < highWatermark
}

/** Checks a fetch response against this node's log. */
export function fetchProblem(replica: Replica, response: FetchResponse): string | undefined {
  const { log, epoch } = replica
  const { snapshotId, divergingEpoch, batches, highWatermark } = response
  if ((response.latestSnapshot?.epoch ?? 0) > epoch)
    return `its latest snapshot is of an epoch after ${epoch}`
  if (snapshotId !== undefined) return snapshotProblem(replica, snapshotId)
  if (divergingEpoch !== undefined) {
    // The leader may already have counted this node's acknowledgement of those records.
    if (log.lastEpoch === epoch) return 'it reports a divergence from records that the same leader sent'
    if ((log.commonEnd(divergingEpoch) ?? 0) < log.endOffset) return undefined
    return `it reports a divergence at or after the end of this log, offset ${log.endOffset}`
  }
  if (batches.length === 0 && highWatermark > log.endOffset) {
    return `its high watermark ${highWatermark} is after offset ${log.endOffset}, but it has no batches`
  }
  return batchesProblem(replica, batches)
}

function snapshotProblem(replica: Replica, { endOffset, epoch }: SnapshotId): string | undefined {
  const { log, highWatermark } = replica
  const what = `its snapshot at offset ${endOffset} of epoch ${epoch}`
  const committedEpoch = log.epochBefore(highWatermark)
  if (epoch < committedEpoch || epoch > replica.epoch) {
    return `${what} is outside epochs ${committedEpoch} to ${replica.epoch}`
  }
  const isHeld = endOffset <= log.endOffset && log.epochBefore(endOffset) === epoch
  return isHeld ? `${what} would replace a log that already reaches it` : undefined
}

function batchesProblem({ log, epoch }: Replica, batches: readonly Batch[]): string | undefined {
  let { endOffset, lastEpoch } = log
  for (const batch of batches) {
    if (batch.baseOffset !== endOffset || batch.count < 1) {
      return `${nameOf(batch)} does not continue the log at offset ${endOffset}`
    }
    if (batch.epoch < lastEpoch || batch.epoch > epoch) {
      return `${nameOf(batch)} has epoch ${batch.epoch}, outside ${lastEpoch} to ${epoch}`
    }
    if (!isReadable(batch)) return `${nameOf(batch)} holds a control record that this version cannot read`
    endOffset = nextOffset(batch)
    lastEpoch = batch.epoch
  }
  return undefined
}

function nameOf({ baseOffset }: Batch): string {
  return `its batch at offset ${baseOffset}`
}
