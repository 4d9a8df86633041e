import type { Epoch } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { NodeId, ResponseEnvelope } from '../messages.ts'
import type { RoleName } from '../status.ts'
import { enterCandidate, enterProspective, tickElection } from './election/candidacy.ts'
import { enterFollower, leaveFollower, followerDeadline, tickFollower } from './follower/follower.ts'
import { enterLeader, leaveLeader, tickLeader } from './leader/leader.ts'
import { enterResigned } from './leader/resignation.ts'
import { extendVotePromise } from './follower/vote-promise.ts'
import type { Replica } from './state/replica.ts'
import type { Role, Transition } from './state/roles.ts'
import { enterUnattached, tickUnattached } from './election/unattached.ts'
import type { VoterHistoryStart } from './voters/voter-history.ts'

/** The allowed role transitions. Any other is a bug in this file. */
const successors: Readonly<Record<RoleName, readonly RoleName[]>> = {
  unattached: ['unattached', 'prospective', 'follower'],
  prospective: ['unattached', 'candidate', 'follower'],
  candidate: ['unattached', 'leader', 'follower'],
  leader: ['unattached', 'resigned', 'follower'],
  follower: ['unattached', 'prospective', 'candidate', 'follower'],
  resigned: ['unattached', 'follower'],
}

/** The role of a node, and the only place where it changes. */
export class RoleMachine {
  readonly replica: Replica
  #role: Role = { name: 'unattached', deadlineMs: Infinity, probe: undefined }
  /** The leadership that was last reported in an effect. */
  #told: { readonly epoch: Epoch; readonly leaderId: NodeId | undefined }

  constructor(replica: Replica) {
    this.replica = replica
    this.#told = { epoch: replica.epoch, leaderId: undefined }
  }

  get role(): Role {
    return this.#role
  }

  /** The leader of this node's epoch, unless it is unknown or known to be gone. */
  get leaderId(): NodeId | undefined {
    const role = this.#role
    if (role.name === 'leader') return this.replica.config.id
    return role.name === 'follower' && !role.leaderGone ? role.leaderId : undefined
  }

  /** The epoch, leader and quorum for a response, as far as this node knows them. */
  get envelope(): ResponseEnvelope {
    const { leaderId, replica } = this
    const { epoch, quorumId } = replica
    return {
      epoch,
      ...(leaderId === undefined ? {} : { leaderId }),
      ...(quorumId === undefined ? {} : { quorumId }),
    }
  }

  /** The next deadline of {@link settle}; `Infinity` if there is none. */
  get deadlineMs(): number {
    const role = this.#role
    return role.name === 'follower' ? followerDeadline(this.replica, role) : role.deadlineMs
  }

  /** Every node starts without a leader, including a former leader: it never leads the same epoch twice. */
  begin(voters: VoterHistoryStart): void {
    const { replica } = this
    replica.beginWith(voters)
    // A restart forgets any lease promise. A node that was never in an epoch has made none.
    if (replica.epoch > 0) extendVotePromise(replica)
    const isAlone = replica.isVoter && replica.voters.length === 1
    // Pre-votes are not disruptive, so a starting node need not wait as long as one that lost its leader.
    const waitMs = isAlone ? 0 : replica.randomBetween(0, replica.config.electionTimeoutMs / 4)
    this.#role = enterUnattached(replica, waitMs)
  }

  /** Runs the role's transitions until there are none left, and reports a changed leader. */
  settle(): void {
    for (let next = this.#tickRole(); next !== undefined; next = this.#tickRole()) this.become(next)
    const { epoch, leaderId } = this.#told
    if (epoch !== this.replica.epoch || leaderId !== this.leaderId) this.#tellLeadership()
  }

  #tickRole(): Transition | undefined {
    const role = this.#role
    switch (role.name) {
      case 'unattached':
        return tickUnattached(this.replica, role)
      case 'prospective':
      case 'candidate':
        return tickElection(this.replica, role)
      case 'leader':
        return tickLeader(this.replica, role)
      case 'follower':
        return tickFollower(this.replica, role)
      case 'resigned':
        return this.replica.now < role.deadlineMs
          ? undefined
          : { to: 'unattached', epoch: this.replica.epoch }
    }
  }

  /** Adopts a higher epoch, or the leader of this one, from any message (Raft §5.1). */
  learn(epoch: Epoch, leaderId: NodeId | undefined): void {
    const { replica } = this
    if (epoch < replica.epoch) return
    const isNewEpoch = epoch > replica.epoch
    replica.epochBudget.spend(epoch - replica.epoch, replica.now)
    if (leaderId === undefined || leaderId === replica.config.id) {
      if (isNewEpoch) this.become({ to: 'unattached', epoch })
      return
    }
    const role = this.#role
    assertInvariant(isNewEpoch || role.name !== 'leader', 'an epoch has one leader')
    if (role.name === 'follower' && !isNewEpoch) {
      assertInvariant(role.leaderId === leaderId, 'an epoch has one leader')
      return
    }
    // A voter that has not noticed the failure names the leader that this node just lost. Only a majority of such responses is
    // believed.
    if (role.name === 'prospective' && !isNewEpoch && role.lostLeaderId === leaderId) return
    this.become({ to: 'follower', epoch, leaderId })
  }

  /** Performs a role transition. */
  become(transition: Transition): void {
    const { replica } = this
    const before = this.#role
    assertInvariant(
      successors[before.name].includes(transition.to),
      `${before.name} never becomes ${transition.to}`,
    )
    const stands = transition.to === 'prospective' || transition.to === 'candidate'
    assertInvariant(!stands || replica.mayStand, 'an observer never starts an election')
    this.#role = this.#enter(transition)
    if (before.name === 'leader') leaveLeader(replica, before, this.leaderId)
    if (before.name === 'follower') leaveFollower(replica, before)
  }

  #enter(transition: Transition): Role {
    const { replica } = this
    switch (transition.to) {
      case 'unattached':
        if (transition.epoch > replica.epoch || transition.vote !== undefined) {
          replica.enterEpoch(transition.epoch, transition.vote)
        }
        return enterUnattached(replica, transition.delayMs)
      case 'prospective':
        return enterProspective(replica, transition.lostLeaderId)
      case 'candidate':
        return enterCandidate(replica)
      case 'leader':
        return enterLeader(replica, transition.grantedBy)
      case 'follower':
        if (transition.epoch > replica.epoch) replica.enterEpoch(transition.epoch, undefined)
        return enterFollower(replica, transition.leaderId, transition.inDoubt)
      case 'resigned':
        assertInvariant(this.#role.name === 'leader', 'only a leader resigns')
        return enterResigned(replica, this.#role, transition.successor)
    }
  }

  #tellLeadership(): void {
    const { replica, leaderId } = this
    const { epoch } = replica
    this.#told = { epoch, leaderId }
    const start = this.#role.name === 'leader' ? { epochStart: this.#role.epochStart } : {}
    replica.outbox.emit({ type: 'leadership', epoch, leaderId, ...start })
  }
}
