import { randomId } from '@quorate/base/internal'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { ConsumerGroupDescribe, ConsumerGroupHeartbeat } from '@quorate/kafka-protocol/messages'
import type { ConsumerGroupDescription } from '../consumer-groups/describe.ts'
import { type HeartbeatRequest, requestFault } from '../consumer-groups/heartbeat-request.ts'
import type { PartitionList } from '../consumer-groups/member.ts'
import { type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { compilePattern } from '../pattern.ts'
import { clientHostOf } from './client-call.ts'
import { type Call, serve, type Services } from './handler.ts'
import { mapInTurns } from './in-turns.ts'
import { catchUpFor } from './topic-lookup.ts'

/** The `memberType` of a member that uses the consumer protocol. */
const consumerMember = 1
const maxDescribedProfileBytes = 48 * 1024 * 1024

/** Admin clients request these groups again. */
const responseFull = failure('COORDINATOR_LOAD_IN_PROGRESS', 'the response is full; request this group again')
const disabled = failure(
  'UNSUPPORTED_VERSION',
  'group.coordinator.rebalance.protocols lacks consumer; add it, or set group.protocol=classic',
)
const abandoned = failure('COORDINATOR_NOT_AVAILABLE', 'the connection has closed')
const hiddenTopics = failure(
  'TOPIC_AUTHORIZATION_FAILED',
  'the group has topics that the client may not describe',
)

export const consumerGroupHeartbeat = serve(ConsumerGroupHeartbeat, async (request, call, services) => {
  const { access, clientId } = call
  const { settings, features, random } = services
  const names = request.subscribedTopicNames ?? []
  const rejection =
    (settings.groupProtocols.includes('consumer') ? undefined : disabled) ??
    access.denial('read', 'group', request.groupId) ??
    requestFault(request, call.version, settings) ??
    firstDenial(names, call) ??
    (await features.consumerGroups()) ??
    (await deferredRegexFault(request))
  if (rejection !== undefined) return statusOf(rejection)
  await catchUpFor(names, services)
  const memberId = request.memberId || randomId(random)
  const result = await submit(
    { ...request, memberId, clientId, clientHost: clientHostOf(call) },
    call,
    services,
  )
  return isFailure(result) ? statusOf(result) : result
})

/** The group stores a regular expression beside listed topics before it is matched, so an invalid one must be refused here. */
async function deferredRegexFault(
  request: KafkaRequest<typeof ConsumerGroupHeartbeat>,
): Promise<Failure | undefined> {
  const { subscribedTopicRegex: regex, subscribedTopicNames: names } = request
  const compiled = regex && names?.length !== 0 ? await compilePattern(regex) : undefined
  return isFailure(compiled) ? compiled : undefined
}

function firstDenial(names: readonly string[], { access }: Call): Failure | undefined {
  for (const name of names) {
    const denied = access.denial('describe', 'topic', name)
    if (denied !== undefined) return denied
  }
  return undefined
}

/** Submits a heartbeat, and again with the topics of its regular expression if the group needs them. */
async function submit(request: HeartbeatRequest, call: Call, services: Services) {
  const { groups, controller } = services
  for (let attempt = request; ;) {
    // The member's retry on a new connection may have overtaken this request, whose list would then release partitions that it owns.
    if (request.memberEpoch >= 0 && call.signal.aborted) return abandoned
    const result = await groups.submit('consumerHeartbeat', attempt)
    if (!('regexToMatch' in result)) return result
    if (request.subscribedTopicRegex !== null) await controller.currentImage()
    const isVisible = (name: string): boolean => call.access.allows('describe', 'topic', name)
    const matched = await groups.matchTopics(result.regexToMatch, isVisible, call.signal)
    if (isFailure(matched)) return matched
    attempt = { ...request, matched }
  }
}

export const consumerGroupDescribe = serve(ConsumerGroupDescribe, async (request, call, services) => {
  const { access } = call
  let room = maxDescribedProfileBytes
  const describe = async (groupId: string) => {
    const found =
      access.denial('describe', 'group', groupId) ??
      (groupId === '' ? failure('INVALID_GROUP_ID', 'the group id is empty') : undefined) ??
      (await services.groups.submit('describeConsumers', { groupId }))
    const result = isFailure(found) ? found : withTopicNames(found, call, services)
    if (isFailure(result)) return { groupId, ...statusOf(result) }
    if ((room -= result.profileBytes) < 0) return { groupId, ...statusOf(responseFull) }
    const authorizedOperations = access.operationMask(request.includeAuthorizedOperations, 'group', groupId)
    return { ...result, groupId, authorizedOperations }
  }
  return { groups: await mapInTurns(new Set(request.groupIds), describe) }
})

/** Leaves out deleted topics. As in Kafka, an assigned topic that the client may not describe hides the whole group. */
function withTopicNames(group: ConsumerGroupDescription, { access }: Call, { store: { image } }: Services) {
  const names = new Set<string>()
  const named = (list: PartitionList) => ({
    topicPartitions: list.flatMap(({ topicId, partitions }) => {
      const topicName = image.topics.get(topicId)?.name
      if (topicName === undefined) return []
      names.add(topicName)
      return [{ topicId, topicName, partitions }]
    }),
  })
  const members = group.members.map(({ topicNames, regex, assigned, target, ...member }) => ({
    ...member,
    subscribedTopicNames: topicNames,
    subscribedTopicRegex: regex ?? '',
    assignment: named(assigned),
    targetAssignment: named(target),
    memberType: consumerMember,
  }))
  const isVisible = [...names].every((name) => access.allows('describe', 'topic', name))
  return isVisible ? { ...group, members } : hiddenTopics
}
