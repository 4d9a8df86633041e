import { assertInvariant } from '@quorate/base/internal'
import type { NodeId, VoteRequest } from '../../messages.ts'
import { isVotePromised } from '../follower/vote-promise.ts'
import { envelopeOfLeader } from '../quorum-membership.ts'
import type { Replica } from '../state/replica.ts'
import type { Candidate, Prospective, Transition } from '../state/roles.ts'
import { majority } from '../voters/quorum.ts'
import { warnOfBootstrap } from '../warnings.ts'
import { waitsToBootstrap } from './bootstrap.ts'

/**
 * Prospective: requests pre-votes in its current epoch.
 *
 * | event                                  | becomes                                           |
 * |----------------------------------------|---------------------------------------------------|
 * | a majority would vote for it           | candidate                                         |
 * | no majority can be had, or no time left | follower of the leader it had lost, else unattached |
 * | another leader, or a higher epoch      | follower, unattached                              |
 */
export function enterProspective(replica: Replica, lostLeaderId: NodeId | undefined): Prospective {
  sendVoteRequests(replica, true)
  const unheard = new Set(replica.otherVoters().map(({ id }) => id))
  return { name: 'prospective', lostLeaderId, unheard, ...newElection(replica) }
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
  sendVoteRequests(replica, false)
  return { name: 'candidate', ...newElection(replica) }
}

function newElection(replica: Replica): { granted: Set<NodeId>; rejected: Set<NodeId>; deadlineMs: number } {
  const { electionTimeoutMs } = replica.config
  const deadlineMs = replica.now + replica.randomBetween(electionTimeoutMs, 2 * electionTimeoutMs)
  return { granted: new Set(), rejected: new Set(), deadlineMs }
}

export function sendVoteRequests(replica: Replica, preVote: boolean, to = replica.otherVoters()): void {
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

/** The result of a vote request; `silent` means that it failed without a response. */
export type VoteAnswer = 'granted' | 'rejected' | 'silent'

/** Counts one voter's response or failure. Responses to an earlier election are ignored. */
export function countVote(
  replica: Replica,
  role: Prospective | Candidate,
  voter: NodeId,
  request: VoteRequest,
  answer: VoteAnswer,
): void {
  const isThisElection = request.epoch === replica.epoch && request.preVote === (role.name === 'prospective')
  if (!isThisElection) return
  if (role.name === 'prospective' && answer !== 'silent') role.unheard.delete(voter)
  if (answer !== 'silent') replica.silentVoters.delete(voter)
  else if (replica.quorumId === undefined) replica.silentVoters.add(voter)
  if (answer === 'granted') {
    role.granted.add(voter)
    role.rejected.delete(voter)
  } else if (!role.granted.has(voter)) {
    role.rejected.add(voter)
  }
  // The vote is split, or another log is longer. An unresponsive voter must not delay the retry.
  if (answer === 'rejected' && role.name === 'candidate') {
    const pauseMs = replica.config.electionJitterMs + replica.electionBackoff()
    role.deadlineMs = Math.min(role.deadlineMs, replica.now + pauseMs)
  }
}

/** Evaluates the election; called after every event that can decide it. */
export function tickElection(replica: Replica, role: Prospective | Candidate): Transition | undefined {
  const { voters } = replica
  if (!replica.mayStand) return { to: 'unattached', epoch: replica.epoch }
  const ownVoteCounts = role.name === 'prospective' || replica.isHardStateDurable
  if (ownVoteCounts && replica.isVoter) role.granted.add(replica.config.id)
  const needed = majority(voters)
  if (role.granted.size >= needed) {
    if (role.name === 'candidate') return { to: 'leader', grantedBy: [...role.granted] }
    if (!waitsToBootstrap(replica, role)) {
      const isEmpty = replica.quorumId === undefined && replica.log.endOffset === 0
      if (isEmpty && role.unheard.size > 0) warnOfBootstrap(replica, [...role.unheard])
      return { to: 'candidate' }
    }
  }
  const lost = role.rejected.size > voters.length - needed || replica.now >= role.deadlineMs
  if (!lost) return undefined
  replica.lostElections += 1
  const isCutOff = role.name === 'prospective' && role.unheard.size > voters.length - needed
  if (isCutOff) replica.bootstrapMs = Infinity
  if (role.name === 'prospective' && role.lostLeaderId !== undefined) {
    return { to: 'follower', epoch: replica.epoch, leaderId: role.lostLeaderId, inDoubt: true }
  }
  return { to: 'unattached', epoch: replica.epoch, delayMs: replica.electionBackoff() }
}
