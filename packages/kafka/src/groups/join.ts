import { KafkaCode } from '@quorate/kafka-protocol'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { Ticket } from '../machine/machine.ts'
import type { JoinRequest } from './events.ts'
import { fitted } from '../machine/batch-limit.ts'
import { type Group, maxGroupBytes, noBytes } from './group.ts'
import { fencedInstance, type Member, type Profile, type Protocol, sizeOf } from './members.ts'
import {
  extendInitialDelay,
  joinResponse,
  rebalance,
  rebalancing,
  removeMember,
  renewSession,
  selectProtocol,
} from './rebalance.ts'
import type { Step } from './step.ts'

const firstVersionWithMemberIdRequired = 4
const firstVersionWithSkipAssignment = 9
const maxProtocols = 100

/** Handles JoinGroup. The response is deferred until the join phase ends, unless the member needs no rebalance. */
export function join(group: Group, request: JoinRequest, ticket: Ticket, step: Step): void {
  const { members } = group
  const { memberId, groupInstanceId } = request
  const isNew = memberId === '' || (groupInstanceId === null && members.pending.has(memberId))
  const before = isNew ? members.byInstance(groupInstanceId) : members.identify(request)
  if (isFailure(before)) return step.respond(ticket, before)
  const profile = profileOf(request, before)
  const fault = faultOf(group, request, profile, before, step)
  if (fault !== undefined) return step.respond(ticket, fault)

  // A client whose JoinGroup times out retries with the same id, instead of adding another member each time (KIP-394).
  if (memberId === '' && groupInstanceId === null && request.version >= firstVersionWithMemberIdRequired) {
    members.pending.set(profile.memberId, step.deadline(profile.sessionTimeoutMs))
    return step.respond(ticket, { errorCode: KafkaCode.MEMBER_ID_REQUIRED, memberId: profile.memberId })
  }

  const member = { ...profile, assignment: before?.assignment ?? noBytes, expiresAtMs: Infinity }
  renewSession(member, step)
  const isRestart = before !== undefined && isNew
  if (isRestart) removeMember(group, before, fencedInstance, step)
  members.pending.delete(memberId)
  members.set(member)
  group.protocolType = request.protocolType
  if (before === undefined) extendInitialDelay(group, step)
  else if (isRestart && resumeStaticMember(group, before, member, request, ticket, step)) return
  else if (!isRestart && isRetry(group, before, member))
    return step.respond(ticket, joinResponse(group, memberId))

  step.respond(members.joining.get(member.memberId), rebalancing)
  members.joining.set(member.memberId, ticket)
  rebalance(group, step)
}

function profileOf(request: JoinRequest, before: Member | undefined): Profile {
  const { clientId, clientHost, sessionTimeoutMs, rebalanceTimeoutMs } = request
  const instanceId = before?.instanceId ?? request.groupInstanceId
  const protocols = new Map<string, Protocol>()
  for (const { name, metadata } of request.protocols)
    if (!protocols.has(name)) protocols.set(name, { name, metadata: new Uint8Array(metadata) })
  return {
    memberId: request.memberId || `${(instanceId ?? clientId).slice(0, 250).toWellFormed()}-${request.nonce}`,
    instanceId,
    clientId,
    clientHost,
    sessionTimeoutMs,
    // Version 0 has no rebalance timeout.
    rebalanceTimeoutMs: rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
    protocols: [...protocols.values()],
  }
}

function faultOf(
  { members, protocolType }: Group,
  request: JoinRequest,
  profile: Profile,
  before: Member | undefined,
  { settings }: Step,
): Failure | undefined {
  const { groupMinSessionTimeoutMs: min, groupMaxSessionTimeoutMs: max, groupMaxSize } = settings
  if (request.sessionTimeoutMs < min || request.sessionTimeoutMs > max)
    return failure('INVALID_SESSION_TIMEOUT', `the session timeout must be between ${min} and ${max} ms`)
  const isCompatible =
    request.protocolType !== '' &&
    (members.size === 0 || request.protocolType === protocolType) &&
    profile.protocols.length <= maxProtocols &&
    profile.protocols.some(({ name }) => members.allSupport(name, before))
  if (!isCompatible)
    return failure('INCONSISTENT_GROUP_PROTOCOL', 'the member has no protocol in common with the group')
  const needsPlace = before === undefined && request.memberId === ''
  if (needsPlace && members.size + members.pending.size >= groupMaxSize)
    return failure('GROUP_MAX_SIZE_REACHED', `the group has reached its limit of ${groupMaxSize} members`)
  const maxBytes = fitted(maxGroupBytes, settings)
  if (members.bytes + sizeOf(profile) - (before === undefined ? 0 : sizeOf(before)) > maxBytes)
    return failure('GROUP_MAX_SIZE_REACHED', `the group's subscriptions would exceed ${maxBytes} bytes`)
  return undefined
}

/** Whether the member has only missed the response of the current generation. The leader of a stable group asks for a new one. */
function isRetry({ state, leaderId }: Group, before: Member, after: Member): boolean {
  if (state === 'PreparingRebalance' || (state === 'Stable' && after.memberId === leaderId)) return false
  return (
    before.protocols.length === after.protocols.length &&
    before.protocols.every(({ name, metadata }, index) => {
      const other = after.protocols[index]!
      return name === other.name && Buffer.compare(metadata, other.metadata) === 0
    })
  )
}

/** Gives a restarted static member its old assignment without a rebalance (KIP-345). @returns whether that was possible */
function resumeStaticMember(
  group: Group,
  before: Member,
  { memberId }: Member,
  { version }: JoinRequest,
  ticket: Ticket,
  step: Step,
): boolean {
  const wasLeader = group.leaderId === before.memberId
  if (wasLeader) group.leaderId = memberId
  if (group.state !== 'Stable' || selectProtocol(group) !== group.protocolName) return false
  step.records.push(group.toRecord())
  const response = joinResponse(group, memberId)
  if (version >= firstVersionWithSkipAssignment)
    step.respond(ticket, { ...response, skipAssignment: wasLeader })
  // An older client that saw itself as the leader would compute an assignment that is never distributed (KIP-814).
  else step.respond(ticket, wasLeader ? { ...response, leader: before.memberId, members: [] } : response)
  return true
}
