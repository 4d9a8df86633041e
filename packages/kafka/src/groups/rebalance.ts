// A rebalance has two phases. In the join phase (PreparingRebalance) the coordinator collects every member's JoinGroup request. In the
// sync phase (CompletingRebalance) it waits for the leader's assignment. Cooperative rebalancing is two such rounds, driven by clients.
import { assertInvariant } from '@quorate/base/internal'
import { type Failure, failure } from '../failure.ts'
import type { GroupState, ResponseOf } from './events.ts'
import { type Group, noBytes } from './group.ts'
import { type Member, unknownMember } from './members.ts'
import type { Step } from './step.ts'

export const rebalancing = failure('REBALANCE_IN_PROGRESS', 'the group is rebalancing; join again')

/** Starts a join phase unless one is running, and ends it if every member has joined. */
export function rebalance(group: Group, step: Step): void {
  if (group.state !== 'PreparingRebalance') beginJoinPhase(group, step)
  tryCompleteJoinPhase(group, step)
}

function beginJoinPhase(group: Group, step: Step): void {
  const { members } = group
  for (const [memberId, ticket] of members.syncing) {
    step.respond(ticket, rebalancing)
    renewSession(members.get(memberId)!, step)
  }
  members.syncing.clear()
  members.unsynced.clear()
  const timeoutMs = rebalanceTimeoutOf(group)
  if (group.state === 'Empty') {
    group.initialDelayLimitMs = step.nowMs + timeoutMs
    extendInitialDelay(group, step)
  } else {
    group.phaseDeadlineMs = step.deadline(timeoutMs)
  }
  enter(group, 'PreparingRebalance', step)
}

/** Lets members that start together join one generation. Does nothing after the first join phase. */
export function extendInitialDelay(group: Group, step: Step): void {
  if (group.initialDelayLimitMs === undefined) return
  const leftMs = group.initialDelayLimitMs - step.nowMs
  group.phaseDeadlineMs = step.deadline(Math.min(step.settings.groupInitialRebalanceDelayMs, leftMs))
}

export function tryCompleteJoinPhase(group: Group, step: Step): void {
  if (group.state !== 'PreparingRebalance') return
  const { members } = group
  const haveAllJoined = members.joining.size === members.size && members.pending.size === 0
  const isDelayed = group.initialDelayLimitMs !== undefined && members.size > 0
  if (step.nowMs < group.phaseDeadlineMs && (!haveAllJoined || isDelayed)) return

  group.initialDelayLimitMs = undefined
  // Static members keep their place until their session expires.
  for (const member of members.all())
    if (member.instanceId === null && !members.joining.has(member.memberId)) members.delete(member)
  if (members.size === 0) return becomeEmpty(group, step)
  const [first] = members.joining.keys()
  if (first === undefined) group.phaseDeadlineMs = step.deadline(Math.max(1, rebalanceTimeoutOf(group)))
  else beginSyncPhase(group, members.joining.has(group.leaderId ?? '') ? group.leaderId! : first, step)
}

function becomeEmpty(group: Group, step: Step): void {
  group.generation++
  group.protocolName = null
  group.leaderId = null
  group.phaseDeadlineMs = Infinity
  enter(group, 'Empty', step)
  step.records.push(group.toRecord())
}

function beginSyncPhase(group: Group, leaderId: string, step: Step): void {
  const { members } = group
  group.generation++
  group.leaderId = leaderId
  group.protocolName = selectProtocol(group)
  group.phaseDeadlineMs = step.deadline(rebalanceTimeoutOf(group))
  enter(group, 'CompletingRebalance', step)
  for (const member of members.all()) {
    member.assignment = noBytes
    members.unsynced.add(member.memberId)
  }
  for (const [memberId, ticket] of members.joining) {
    step.respond(ticket, joinResponse(group, memberId))
    renewSession(members.get(memberId)!, step)
  }
  members.joining.clear()
}

/** Stores the leader's assignment and sends each waiting member its share. */
export function completeSyncPhase(
  group: Group,
  assignments: ReadonlyMap<string, Uint8Array>,
  step: Step,
): void {
  const { members } = group
  for (const member of members.all())
    member.assignment = new Uint8Array(assignments.get(member.memberId) ?? [])
  enter(group, 'Stable', step)
  step.records.push(group.toRecord())
  for (const [memberId, ticket] of members.syncing) {
    const member = members.get(memberId)!
    step.respond(ticket, syncResponse(group, member))
    renewSession(member, step)
  }
  members.syncing.clear()
}

/** Each member votes for the first of its protocols that all members support. */
export function selectProtocol({ members }: Group): string {
  const votes = new Map<string, number>()
  for (const { protocols } of members.all()) {
    const choice = protocols.find(({ name }) => members.allSupport(name))
    assertInvariant(choice !== undefined, 'the members of a group have a protocol in common')
    votes.set(choice.name, (votes.get(choice.name) ?? 0) + 1)
  }
  return [...votes].reduce((best, other) => (other[1] > best[1] ? other : best))[0]
}

/** The current generation. Only the leader is given the members. */
export function joinResponse(group: Group, memberId: string): Exclude<ResponseOf<'join'>, Failure> {
  const { generation: generationId, protocolType, protocolName, leaderId } = group
  const members = (memberId === leaderId ? group.members.all() : []).map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    metadata: group.subscriptionOf(member),
  }))
  return { generationId, protocolType, protocolName, leader: leaderId ?? '', memberId, members }
}

export function syncResponse(
  { protocolType, protocolName }: Group,
  { assignment }: Member,
): ResponseOf<'sync'> {
  return { protocolType, protocolName, assignment }
}

export function renewSession(member: Member, step: Step): void {
  member.expiresAtMs = step.deadline(member.sessionTimeoutMs)
}

/** Removes a member and fails its waiting requests. The caller starts the rebalance. */
export function removeMember({ members }: Group, member: Member, reason: Failure, step: Step): void {
  step.respond(members.joining.get(member.memberId), reason)
  step.respond(members.syncing.get(member.memberId), reason)
  members.delete(member)
}

/** Acts on every deadline of the group that has passed, and asks for a tick at the next one. */
export function checkDeadlines(group: Group, step: Step): void {
  const { members } = group
  const hasPassed = (deadlineMs: number): boolean => {
    if (deadlineMs > step.nowMs) step.wakeAt(deadlineMs)
    return deadlineMs <= step.nowMs
  }
  for (const [memberId, expiresAtMs] of members.pending)
    if (hasPassed(expiresAtMs)) members.pending.delete(memberId)
  const isPhaseOver = hasPassed(group.phaseDeadlineMs)
  const expired = members.all().filter(({ memberId, expiresAtMs }) => {
    if (isPhaseOver && members.unsynced.has(memberId)) return true
    return !members.joining.has(memberId) && !members.syncing.has(memberId) && hasPassed(expiresAtMs)
  })
  for (const member of expired) removeMember(group, member, unknownMember, step)
  if (expired.length > 0) rebalance(group, step)
  else tryCompleteJoinPhase(group, step)
}

function rebalanceTimeoutOf({ members }: Group): number {
  return members.all().reduce((longest, member) => Math.max(longest, member.rebalanceTimeoutMs), 0)
}

function enter(group: Group, state: GroupState, step: Step): void {
  group.state = state
  group.stateTimestamp = step.wallTimeMs
}
