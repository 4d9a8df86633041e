import type { NodeId, RaftStatus } from '@quorate/raft'
import { describeWait } from '@quorate/raft/internal'
import { bounds, type Trouble } from '../../problems/problem.ts'
import { votes } from '../../protocol/quorum-view.ts'
import { notAVoter } from '../members/check-peers.ts'

/** What a node knows about its part in a quorum, beside Raft's status. */
export interface QuorumFacts {
  /** `peers` lists it, so it should vote. */
  readonly isListed: boolean
  readonly joinsAutomatically: boolean
  /** Why another node has recently refused it, if any has. */
  readonly refusal?: string | undefined
  /** The pieces that it has read of the snapshot that it is loading; undefined while it loads none. */
  readonly loadedPieces: number | undefined
}

/** Milliseconds without a fetch after which a follower is not merely idle. */
const silentMs = 2_000

/** Milliseconds without a new byte after which a transfer has stalled. */
const transferStallMs = 20_000

/** What is wrong with a quorum, as one node sees it. Only the leader knows about the other voters. */
export function* quorumTroubles(status: RaftStatus, facts: QuorumFacts): Generator<Trouble, void, undefined> {
  const { id, leaderId, appliedOffset, highWatermark } = status
  if (!hasWorkingLeader(status)) {
    const advice =
      whyNoLeader(status, facts.refusal) ??
      'check that a majority of the voters runs, and that the nodes reach each other'
    const message = `node ${id} has no leader that works; ${advice}`
    yield { code: 'STORE_NO_LEADER', message, afterMs: bounds.outageMs }
  }
  if (leaderId !== undefined && facts.isListed && !votes(status)) {
    const afterMs = facts.joinsAutomatically ? bounds.longMs : bounds.outageMs
    const message = facts.joinsAutomatically
      ? `node ${id} has not caught up enough to become a voter`
      : notAVoter(id)
    yield { code: 'STORE_NOT_A_VOTER', message, details: { nodeId: id }, afterMs }
  }
  if (facts.loadedPieces !== undefined || appliedOffset < highWatermark) {
    const message = `node ${id} has stopped applying the log, so its image is stale; check its disk`
    const progress = `${appliedOffset} ${facts.loadedPieces}`
    yield { code: 'STORE_NODE_BEHIND', message, details: { nodeId: id }, afterMs: bounds.stallMs, progress }
  }
  if (status.catchUpBytes !== undefined) {
    const message = `node ${id} fetches a snapshot or the log, but does not advance; check its network and its disk, and that all nodes have the same frame limit`
    const details = { nodeId: id, task: 'fetch' }
    yield {
      code: 'STORE_NODE_BEHIND',
      message,
      details,
      afterMs: transferStallMs,
      progress: status.catchUpBytes,
    }
  }
  if (status.oversizedBatch !== undefined) {
    const { offset, bytes } = status.oversizedBatch
    const message = `the batch at offset ${offset} has ${bytes} bytes, which exceeds the transport's frame limit, and a node that needs it cannot receive it in parts; upgrade that node, or raise the limit`
    yield { code: 'STORE_BATCH_EXCEEDS_FRAME', message, details: { offset, bytes } }
  }
  if (status.snapshotFailure !== undefined) {
    const message = `cannot save a snapshot; retrying after the next snapshot interval: ${status.snapshotFailure}`
    yield { code: 'STORE_MAINTENANCE_FAILED', message, details: { task: 'snapshot' } }
  }
  if (leaderId !== id) return
  for (const voter of status.voters) {
    const trouble = voter.id === id ? undefined : troubleOfVoter(voter.id, status)
    if (trouble !== undefined) yield trouble
  }
}

/** The causes that a node knows. */
export function whyNoLeader(status: RaftStatus, refusal: string | undefined): string | undefined {
  const { awaitedVoters } = status
  const causes = [
    refusal,
    awaitedVoters && describeWait(awaitedVoters),
    emptiedVoter(status),
    unknownVoter(status),
  ]
  return causes.filter((cause) => cause !== undefined).join('; ') || undefined
}

/** Such voters run and respond, so the usual advice would leave an operator without a next step. */
function emptiedVoter({ id, quorumId, endOffset, voters }: RaftStatus): string | undefined {
  if (quorumId === undefined || endOffset > 0 || !voters.some((voter) => voter.id === id)) return undefined
  return (
    `node ${id} has an empty log of an existing quorum, and has no vote if its disk is new; if a majority of the disks is missing, ` +
    'bring them back, or recover from a remaining one with `recoverStore` or `quorate store recover`'
  )
}

function unknownVoter({ id, quorumId, endOffset, voters }: RaftStatus): string | undefined {
  const unknown = voters.find((voter) => voter.id !== id && voter.directoryId === undefined)
  if (quorumId === undefined || endOffset === 0 || unknown === undefined) return undefined
  return `the log lacks the directory of voter ${unknown.id}, so its vote counts only if all voters run; if their disks are lost, recover from a remaining one`
}

/** A voter that sends but cannot receive is elected again and again. Such a term must not end the problem. */
function hasWorkingLeader({ id, leaderId, leaderHeardAgoMs, voters, replicas }: RaftStatus): boolean {
  if (leaderId !== id) return leaderId !== undefined && (leaderHeardAgoMs ?? Infinity) <= silentMs
  const hasFetched = (voter: { readonly id: NodeId }): boolean =>
    voter.id === id || replicas.some((each) => each.id === voter.id && each.lastFetchAgoMs !== undefined)
  return 2 * voters.filter(hasFetched).length > voters.length
}

function troubleOfVoter(nodeId: NodeId, { replicas, highWatermark }: RaftStatus): Trouble | undefined {
  const replica = replicas.find(({ id }) => id === nodeId)
  const details = { nodeId }
  if (replica?.voter !== true || (replica.lastFetchAgoMs ?? Infinity) > silentMs) {
    const message =
      replica?.voter === false
        ? `node ${nodeId} runs on another directory than the voter with its id; call \`members.join()\` on it`
        : `voter ${nodeId} does not fetch from the leader; start it, check its network, or remove it`
    return { code: 'STORE_VOTER_AWAY', message, details, afterMs: bounds.outageMs }
  }
  const lacksLog = (replica.lastCaughtUpAgoMs ?? Infinity) > silentMs
  if (!lacksLog && !(replica.isUnfit && (replica.appliedOffset ?? highWatermark) < highWatermark))
    return undefined
  const message = `voter ${nodeId} has not caught up with the leader, so it cannot take over; check its disk, its network and its load`
  return { code: 'STORE_NODE_BEHIND', message, details, afterMs: bounds.longMs }
}
