import type { NodeId, VoteRequest } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Role, Transition } from '../state/roles.ts'
import { sendVoteRequests } from './candidacy.ts'
import { awaitedTarget } from './head-start.ts'

/**
 * Decides a vote request (Raft §5.2, §5.4.1; KIP-996 for pre-votes). It does not check that the candidate is a voter: this node
 * may lack the latest voter set, and the candidate's own log decides whether it may lead.
 *
 * A leader rejects pre-votes, and so does a follower that has no reason to doubt its leader: a node that returns from a
 * partition must not replace a healthy leader.
 */
export function decideVote(
  replica: Replica,
  role: Role,
  request: VoteRequest,
): { readonly granted: boolean; readonly transition?: Transition } {
  const mayGrant = request.preVote
    ? !hearsLeader(replica, role) && !hasPriority(replica, role, request) && !mustWait(replica, role, request)
    : mayVoteFor(replica, role, request)
  const isOfQuorum = replica.quorumId === undefined || replica.quorumId === request.quorumId
  const isUpToDate = replica.log.isUpToDate(request.lastEpoch, request.endOffset)
  const granted = mayGrant && isOfQuorum && isAsked(replica, request) && isUpToDate
  if (isOfQuorum && !isUpToDate) standInstead(replica, role)
  if (request.preVote && granted) postponeOwnElection(replica, role)
  if (request.preVote && !granted) askAgain(replica, role, request.candidateId)
  if (!granted || request.preVote || replica.vote !== undefined) return { granted }
  const vote = { id: request.candidateId, directoryId: request.candidateDirectoryId }
  return { granted, transition: { to: 'unattached', epoch: request.epoch, vote } }
}

/**
 * Whether this node may vote at all. The candidate may know a newer voter set, so a request that names this directory is
 * accepted. A request that names only an id is accepted only if this node knows itself to be a voter.
 */
function isAsked(replica: Replica, request: VoteRequest): boolean {
  return replica.isVoter || request.voterDirectoryId === replica.config.directoryId
}

/**
 * Whether this node leads, or has a live leader. Followers time out on a silent leader almost together, and those about to time
 * out must not reject the first one.
 */
export function hearsLeader(replica: Replica, role: Role): boolean {
  if (role.name !== 'follower') return role.name === 'leader'
  const isAboutToStand = replica.now >= role.deadlineMs - replica.config.fetchTimeoutMs / 4
  return !role.leaderGone && !isAboutToStand
}

/**
 * Whether this node is in an election itself and has priority. Of two simultaneous candidates with equal logs only the lower id
 * may win; otherwise they would split the vote.
 */
function hasPriority(replica: Replica, role: Role, request: VoteRequest): boolean {
  const { lastEpoch, endOffset } = replica.log
  const equalLogs = request.lastEpoch === lastEpoch && request.endOffset === endOffset
  return role.name === 'prospective' && equalLogs && replica.config.id < request.candidateId
}

/** Whether the candidate would overtake a voter for which this node waits. */
function mustWait(replica: Replica, role: Role, request: VoteRequest): boolean {
  const target = awaitedTarget(replica, role)
  return target !== undefined && target !== request.candidateId
}

/** After granting a pre-vote, this node delays its own election, so that it does not compete with that candidate. */
function postponeOwnElection(replica: Replica, role: Role): void {
  if (role.name !== 'follower' && role.name !== 'unattached') return
  const pauseMs = replica.config.electionJitterMs + replica.electionBackoff()
  role.deadlineMs = Math.max(role.deadlineMs, replica.now + pauseMs)
}

/**
 * This node rejects a candidate with a shorter log. If most voters do, that candidate never wins, so one of them starts an
 * election soon. A resigning leader may name the wrong successor, because it knows only the last fetch offsets.
 */
function standInstead(replica: Replica, role: Role): void {
  if (role.name !== 'unattached' || !replica.mayStand) return
  const freeMs = Math.max(replica.now, replica.promisedUntilMs)
  role.deadlineMs = Math.min(role.deadlineMs, freeMs + replica.electionBackoff())
}

/** Retries a voter that rejected this node because it had a leader, and is now requesting votes itself. */
function askAgain(replica: Replica, role: Role, voter: NodeId): void {
  if (role.name !== 'prospective' || !role.rejected.delete(voter)) return
  sendVoteRequests(
    replica,
    true,
    replica.otherVoters().filter(({ id }) => id === voter),
  )
}

function mayVoteFor(replica: Replica, role: Role, request: VoteRequest): boolean {
  if (role.name === 'leader' || role.name === 'follower') return false
  const { vote } = replica
  if (vote === undefined) return role.name !== 'resigned'
  return vote.id === request.candidateId && vote.directoryId === request.candidateDirectoryId
}
