import { type Failure, failure, isFailure } from '../failure.ts'
import type { Ticket } from '../machine/machine.ts'
import type { MemberIdentity, RequestOf, ResponseOf } from './events.ts'
import { fitted } from '../machine/batch-limit.ts'
import { type Group, maxGroupBytes } from './group.ts'
import { type Member, unknownMember } from './members.ts'
import {
  completeSyncPhase,
  rebalance,
  rebalancing,
  removeMember,
  renewSession,
  syncResponse,
  tryCompleteJoinPhase,
} from './rebalance.ts'
import type { Step } from './step.ts'

/** Finds the sender of a request in the current generation, and renews its session. */
export function currentMember(
  group: Group,
  request: MemberIdentity & { readonly generationId: number },
  step: Step,
): Member | Failure {
  const member = group.members.identify(request)
  if (isFailure(member)) return member
  if (request.generationId !== group.generation)
    return failure('ILLEGAL_GENERATION', `the generation is ${group.generation}, not ${request.generationId}`)
  renewSession(member, step)
  return member
}

/** Handles SyncGroup. During the sync phase, the response is deferred until the leader has sent the assignment. */
export function sync(group: Group, request: RequestOf<'sync'>, ticket: Ticket, step: Step): void {
  const { members, protocolType, protocolName } = group
  const member = currentMember(group, request, step)
  if (isFailure(member)) return step.respond(ticket, member)
  if (
    (request.protocolType ?? protocolType) !== protocolType ||
    (request.protocolName ?? protocolName) !== protocolName
  )
    return step.respond(ticket, failure('INCONSISTENT_GROUP_PROTOCOL', `the group uses ${protocolName}`))
  if (group.state === 'PreparingRebalance') return step.respond(ticket, rebalancing)
  members.unsynced.delete(member.memberId)
  if (group.state === 'Stable') return step.respond(ticket, syncResponse(group, member))

  const isLeader = member.memberId === group.leaderId
  const maxBytes = fitted(maxGroupBytes, step.settings)
  if (isLeader && request.assignments.reduce((sum, each) => sum + each.assignment.length, 0) > maxBytes) {
    step.respond(ticket, failure('GROUP_MAX_SIZE_REACHED', `the assignments exceed ${maxBytes} bytes`))
    return rebalance(group, step)
  }
  step.respond(members.syncing.get(member.memberId), rebalancing)
  members.syncing.set(member.memberId, ticket)
  if (isLeader)
    completeSyncPhase(
      group,
      new Map(request.assignments.map((each) => [each.memberId, each.assignment])),
      step,
    )
}

export function heartbeat(
  group: Group,
  request: RequestOf<'heartbeat'>,
  step: Step,
): ResponseOf<'heartbeat'> {
  const member = currentMember(group, request, step)
  if (isFailure(member)) return member
  return group.state === 'PreparingRebalance' ? rebalancing : undefined
}

/** Handles LeaveGroup. An administrator removes a static member by its instance id alone. */
export function leave(group: Group, request: RequestOf<'leave'>, step: Step): ResponseOf<'leave'> {
  const { members } = group
  const sizeBefore = members.size
  const results = request.members.map((identity) => {
    if (members.pending.delete(identity.memberId)) return undefined
    const member =
      identity.memberId === ''
        ? (members.byInstance(identity.groupInstanceId) ?? unknownMember)
        : members.identify(identity)
    if (isFailure(member)) return member
    removeMember(group, member, unknownMember, step)
    return undefined
  })
  if (members.size < sizeBefore) rebalance(group, step)
  else tryCompleteJoinPhase(group, step)
  return results
}

/** Subscriptions and assignments are reported only while the group is stable. */
export function describe(group: Group): ResponseOf<'describe'> {
  const isStable = group.state === 'Stable'
  return {
    groupState: group.state,
    protocolType: group.protocolType,
    protocolData: isStable ? (group.protocolName ?? '') : '',
    members: group.members.all().map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.instanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: isStable ? group.subscriptionOf(member) : undefined,
      memberAssignment: isStable ? member.assignment : undefined,
    })),
  }
}
