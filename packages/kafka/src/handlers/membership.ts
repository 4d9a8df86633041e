import { randomId } from '@quorate/base'
import {
  FindCoordinator,
  Heartbeat,
  JoinGroup,
  LeaveGroup,
  SyncGroup,
} from '@quorate/kafka-protocol/messages'
import { liveBrokersOn } from '../cluster/end-points.ts'
import { offsetsTopic } from '../cluster/topic-creator.ts'
import { partitionOfGroup } from '../coordinator/group-coordinator.ts'
import { codeOf, failure, isFailure, statusOf } from '../failure.ts'
import { serve } from './handler.ts'

const groupKeyType = 0
const transactionKeyType = 1
const firstVersionWithManyKeys = 4
const firstVersionWithManyMembers = 3

/** A rebalance lasts as long as its members choose. Clients retry after this error. */
const shortOfMemory = failure('COORDINATOR_NOT_AVAILABLE', 'the broker needs the memory of this request')

export const findCoordinator = serve(FindCoordinator, async (request, call, services) => {
  const { controller, topicCreator, store, logger } = services
  const { clientId, remoteAddress } = call
  // librdkafka retries this refusal until its timeout, and does not report the cause.
  if (request.keyType === transactionKeyType)
    logger.warn(
      { clientId, remoteAddress },
      'transactions are not supported; remove transactional.id from the producer',
    )
  const keys = call.version >= firstVersionWithManyKeys ? request.coordinatorKeys : [request.key]
  const rejections = keys.map((key) =>
    request.keyType === groupKeyType
      ? call.access.denial('describe', 'group', key)
      : failure(
          'UNSUPPORTED_VERSION',
          'only consumer groups are supported, not transactions or share groups',
        ),
  )
  const needsTopic = rejections.includes(undefined) && !partitionOfGroup(await controller.currentImage(), '')
  const creation = needsTopic ? await topicCreator.create(offsetsTopic, call) : undefined
  const unavailable = failure('COORDINATOR_NOT_AVAILABLE', creation?.message ?? 'no coordinator is available')
  const live = liveBrokersOn(store.image, call.listener)
  const coordinators = Array.from(keys, (key, index) => {
    const found =
      rejections[index] ?? live.get(partitionOfGroup(store.image, key)?.leader ?? -1) ?? unavailable
    return { key, ...(isFailure(found) ? { nodeId: -1, port: -1 } : found), ...statusOf(found) }
  })
  return { ...coordinators[0], coordinators }
})

export const joinGroup = serve(JoinGroup, async (request, call, { groups, random }) => {
  const { version, clientId, remoteAddress } = call
  const clientHost = `/${remoteAddress.replaceAll(/^\[|]?:\d+$/g, '')}`
  const result =
    call.access.denial('read', 'group', request.groupId) ??
    (await call.memory.unlessNeeded(
      groups.submit('join', { ...request, version, clientId, clientHost, nonce: randomId(random) }),
      shortOfMemory,
    ))
  return isFailure(result)
    ? { errorCode: codeOf(result), memberId: request.memberId, protocolName: null }
    : result
})

export const syncGroup = serve(SyncGroup, async (request, { access, memory }, { groups }) => {
  const result =
    access.denial('read', 'group', request.groupId) ??
    (await memory.unlessNeeded(groups.submit('sync', request), shortOfMemory))
  return isFailure(result) ? { errorCode: codeOf(result) } : result
})

export const heartbeat = serve(Heartbeat, async (request, { access }, { groups }) => ({
  errorCode: codeOf(
    access.denial('read', 'group', request.groupId) ?? (await groups.submit('heartbeat', request)),
  ),
}))

export const leaveGroup = serve(LeaveGroup, async (request, { access, version }, { groups }) => {
  const { groupId, memberId } = request
  const hasList = version >= firstVersionWithManyMembers
  const members = hasList ? request.members : [{ memberId, groupInstanceId: null }]
  const results =
    access.denial('read', 'group', groupId) ?? (await groups.submit('leave', { groupId, members }))
  if (isFailure(results)) return { errorCode: codeOf(results) }
  if (!hasList) return { errorCode: codeOf(results[0]) }
  return {
    members: members.map((member, index) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      errorCode: codeOf(results[index]),
    })),
  }
})
