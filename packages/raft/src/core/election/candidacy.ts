import { assertInvariant } from '@quorate/base/internal'
import type { NodeId, VoteRequest, VoteResponse, Voter } from '../../messages.ts'
import { isVotePromised } from '../follower/vote-promise.ts'
import { envelopeOfLeader } from '../quorum-membership.ts'
import type { Replica } from '../state/replica.ts'
import type { Candidate, Prospective, Transition } from '../state/roles.ts'
import { majority } from '../voters/quorum.ts'
import { warnOfUnknownDirectory } from '../warnings.ts'
import { bootstraps, firstVoters, unlistedBy } from './bootstrap.ts'

/**
 * Prospective: requests pre-votes in its current epoch. In this role and the next, some logs need all voters: see {@link elects}.
 *
 * | event                                  | becomes                                           |
 * |----------------------------------------|---------------------------------------------------|
 * | a majority would vote for it           | candidate                                         |
 * | no majority can be had, or no time left | follower of the leader it had lost, else unattached |
 * | another leader, or a higher epoch      | follower, unattached                              |
 */
export function enterProspective(replica: Replica, lostLeaderId: NodeId | undefined): Prospective {
  replica.firstDirectories.clear()
  sendVoteRequests(replica, true, replica.otherVoters())
  return { name: 'prospective', lostLeaderId, ...newElection(replica) }
}

/**
 * Candidate: requests votes in a new epoch. Its own vote counts once it is durable.
 *
 * | event                                  | becomes              |
 * |----------------------------------------|----------------------|
 * | a majority voted for it                | leader               |
 * | no majority can be had, or no time left; less is left after a rejection | unattached, to pause |
 * | another leader, or a higher epoch      | follower, unattached |
 */
export function enterCandidate(replica: Replica): Candidate {
  const { id, directoryId } = replica.config
  assertInvariant(!isVotePromised(replica), 'a node that promised not to vote does not vote for itself')
  replica.enterEpoch(replica.epoch + 1, { id, directoryId })
  const voters = bootstraps(replica) ? firstVoters(replica) : replica.voters
  const others = voters.filter((voter) => voter.id !== id)
  sendVoteRequests(replica, false, others)
  return { name: 'candidate', ...newElection(replica) }
}

function newElection(replica: Replica): { granted: Set<NodeId>; rejected: Set<NodeId>; deadlineMs: number } {
  const { electionTimeoutMs, requestTimeoutMs } = replica.config
  // A bootstrap also needs the slowest voter, for which the election timeout is not chosen.
  const slowestMs = bootstraps(replica) ? requestTimeoutMs : 0
  const deadlineMs = replica.now + slowestMs + replica.randomBetween(electionTimeoutMs, 2 * electionTimeoutMs)
  return { granted: new Set(), rejected: new Set(), deadlineMs }
}

export function sendVoteRequests(replica: Replica, preVote: boolean, to: readonly Voter[]): void {
  const request = {
    type: 'vote',
    ...envelopeOfLeader(replica),
    candidateId: replica.config.id,
    candidateDirectoryId: replica.config.directoryId,
    lastEpoch: replica.log.lastEpoch,
    endOffset: replica.log.endOffset,
    preVote,
  } as const
  for (const { id, directoryId } of to) {
    replica.outbox.send(id, {
      ...request,
      voterId: id,
      ...(directoryId === undefined ? {} : { voterDirectoryId: directoryId }),
    })
  }
}

/** Counts one voter's response, or without one the failure of its request. Responses to an earlier election are ignored. */
export function countVote(
  replica: Replica,
  role: Prospective | Candidate,
  voter: NodeId,
  request: VoteRequest,
  response?: VoteResponse,
): void {
  const isThisElection = request.epoch === replica.epoch && request.preVote === (role.name === 'prospective')
  if (!isThisElection) return
  if (response?.granted === true && unlistedBy(replica, response).length === 0) {
    if (request.preVote && bootstraps(replica) && response.directoryId !== undefined)
      replica.firstDirectories.set(voter, response.directoryId)
    role.granted.add(voter)
    role.rejected.delete(voter)
  } else if (!role.granted.has(voter)) {
    role.rejected.add(voter)
  }
  // The vote is split, or another log is longer. An unresponsive voter must not delay the retry.
  if (response?.granted === false && role.name === 'candidate') {
    const pauseMs = replica.config.electionJitterMs + replica.electionBackoff()
    role.deadlineMs = Math.min(role.deadlineMs, replica.now + pauseMs)
  }
}

/** Evaluates the election; called after every event that can decide it. */
export function tickElection(replica: Replica, role: Prospective | Candidate): Transition | undefined {
  if (!replica.mayStand) return { to: 'unattached', epoch: replica.epoch }
  const ownVoteCounts = role.name === 'prospective' || replica.isHardStateDurable
  if (ownVoteCounts && replica.isVoter) role.granted.add(replica.config.id)
  if (elects(replica, (id) => role.granted.has(id)))
    return role.name === 'candidate' ? { to: 'leader', grantedBy: [...role.granted] } : { to: 'candidate' }
  const mayWin = elects(replica, (id) => !role.rejected.has(id))
  if (mayWin && replica.now < role.deadlineMs) return undefined
  replica.lostElections += 1
  if (!mayWin && !bootstraps(replica)) explainLoss(replica, role.rejected)
  if (role.name === 'prospective' && role.lostLeaderId !== undefined) {
    return { to: 'follower', epoch: replica.epoch, leaderId: role.lostLeaderId, inDoubt: true }
  }
  return { to: 'unattached', epoch: replica.epoch, delayMs: replica.electionBackoff() }
}

/**
 * Whether these votes elect this node. A voter that the log names by id alone may respond from a replaced disk, and have forgotten a
 * commit. Its vote counts only if all voters agree, because any disk that has the commit then refuses.
 */
function elects(replica: Replica, votes: (id: NodeId) => boolean): boolean {
  const { voters } = replica
  const votersFor = voters.filter(({ id }) => votes(id))
  if (votersFor.length === voters.length) return true
  const known = votersFor.filter((voter) => isKnown(replica, voter))
  return !bootstraps(replica) && known.length >= majority(voters)
}

/** A node's own stored abstention tells it whether its disk may be a replaced one. */
function isKnown({ self }: Replica, voter: Voter): boolean {
  return voter === self || voter.directoryId !== undefined
}

/** Warns if an election was lost although a majority may have voted for this node. */
function explainLoss(replica: Replica, rejected: ReadonlySet<NodeId>): void {
  const remaining = replica.voters.filter(({ id }) => !rejected.has(id))
  const unknown = remaining.find((voter) => !isKnown(replica, voter))
  if (unknown !== undefined && remaining.length >= majority(replica.voters))
    warnOfUnknownDirectory(replica, unknown.id)
}
