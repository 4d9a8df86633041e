import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import type { ConsumerGroupHeartbeat } from '@quorate/kafka-protocol/messages'
import { isSameList } from '../assignors/assignor.ts'
import { type Failure, failure } from '../failure.ts'
import { fitted } from '../machine/batch-limit.ts'
import type { Settings } from '../settings.ts'
import { bytesOfNames, limits } from './limits.ts'
import { Epoch, type Profile } from './member.ts'

type WireRequest = KafkaRequest<typeof ConsumerGroupHeartbeat>

/** The topics that a regular expression matches in one version of the cluster's metadata. Their names are sorted. */
export interface MatchResult {
  readonly regex: string
  readonly topicNames: readonly string[]
  readonly version: number
}

/** A heartbeat that {@link requestFault} has accepted. It has a member id. */
export interface HeartbeatRequest extends WireRequest {
  readonly clientId: string
  readonly clientHost: string
  /** The result that the first attempt asked for. */
  readonly matched?: MatchResult
}

const firstVersionWithOwnMemberId = 1

/** Checks what does not depend on the group. */
export function requestFault(request: WireRequest, version: number, settings: Settings): Failure | undefined {
  const reason = whyInvalid(request, version, fitted(limits.nameBytes, settings))
  if (reason !== undefined) return failure('INVALID_REQUEST', reason)
  const supported: readonly string[] = settings.groupConsumerAssignors
  if (request.serverAssignor === null || supported.includes(request.serverAssignor)) return undefined
  return failure(
    'UNSUPPORTED_ASSIGNOR',
    `the supported assignors are ${supported.join(', ')}, not ${request.serverAssignor}`,
  )
}

function whyInvalid(request: WireRequest, version: number, maxNameBytes: number): string | undefined {
  const { groupId, memberId, memberEpoch, instanceId, rackId, subscribedTopicNames: names } = request
  const needsNoId = version < firstVersionWithOwnMemberId && memberEpoch === Epoch.join && memberId === ''
  if (groupId.trim() === '') return 'the group id is empty'
  for (const [name, id] of Object.entries({
    member: needsNoId ? null : memberId,
    instance: instanceId,
    rack: rackId,
  }))
    if (id !== null && (id.trim() === '' || id.length > limits.idLength))
      return `the ${name} id must have 1 to ${limits.idLength} characters`
  if (names !== null && (names.length > limits.topics || bytesOfNames(names) > maxNameBytes))
    return `a member may subscribe to ${limits.topics} topics, with ${maxNameBytes} bytes of names`
  if (request.rebalanceTimeoutMs < -1) return 'the rebalance timeout is negative'
  if (memberEpoch < Epoch.staticLeave) return `${memberEpoch} is not a member epoch`
  if (memberEpoch === Epoch.staticLeave && instanceId === null)
    return 'only a static member can leave temporarily'
  if (memberEpoch !== Epoch.join) return undefined
  if (request.rebalanceTimeoutMs === -1) return 'a joining member must send its rebalance timeout'
  if (request.topicPartitions?.length !== 0) return 'a joining member must send an empty list of partitions'
  if (names === null && request.subscribedTopicRegex === null)
    return 'a joining member must send topic names or a regular expression'
  return undefined
}

/** Clients send every field after an error or a timeout, when they may have missed an assignment. */
export function isFull(request: WireRequest): boolean {
  const hasSubscription = request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null
  return hasSubscription && request.rebalanceTimeoutMs !== -1 && request.topicPartitions !== null
}

/** Applies a request's fields. Null means unchanged, except in a join. @returns `before` itself if nothing has changed */
export function updatedProfile(before: Profile, request: HeartbeatRequest): Profile {
  const kept = request.memberEpoch === Epoch.join ? undefined : before
  const { subscribedTopicNames: given } = request
  const names = given === null ? (kept?.topicNames ?? []) : [...new Set(given)].toSorted()
  const after: Profile = {
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? kept?.rackId ?? null,
    clientId: request.clientId,
    clientHost: request.clientHost,
    topicNames:
      names === before.topicNames || isSameList(names, before.topicNames) ? before.topicNames : names,
    regex: request.subscribedTopicRegex ?? kept?.regex ?? null,
    rebalanceTimeoutMs:
      request.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    assignor: request.serverAssignor ?? kept?.assignor ?? null,
  }
  const fields = Object.keys(after) as (keyof Profile)[]
  return fields.every((field) => after[field] === before[field]) ? before : after
}
