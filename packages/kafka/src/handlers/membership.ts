import { randomId } from '@quorate/base/internal'
import { Heartbeat, JoinGroup, LeaveGroup, SyncGroup } from '@quorate/kafka-protocol/messages'
import { codeOf, failure, isFailure } from '../failure.ts'
import { clientHostOf } from './client-call.ts'
import { serve } from './handler.ts'

const firstVersionWithManyMembers = 3

/** A rebalance lasts as long as its members choose. Clients retry after this error. */
const shortOfMemory = failure('COORDINATOR_NOT_AVAILABLE', 'the broker needs the memory of this request')

export const joinGroup = serve(JoinGroup, async (request, call, { groups, random }) => {
  const { version, clientId } = call
  const clientHost = clientHostOf(call)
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
