// A group uses the classic protocol or that of KIP-848. An empty group takes the protocol of its next member, and keeps its offsets.
import { ConsumerGroup } from '../consumer-groups/consumer-group.ts'
import { heartbeat } from '../consumer-groups/heartbeat.ts'
import { Epoch } from '../consumer-groups/member.ts'
import { failure } from '../failure.ts'
import type { Ticket } from '../machine/machine.ts'
import type { RequestOf, ResponseOf } from './events.ts'
import type { Group } from './group.ts'
import { join } from './join.ts'
import type { Step } from './step.ts'

// Admin clients try the other protocol's request after this code.
export const notConsumerGroup = failure('GROUP_ID_NOT_FOUND', 'the group uses the classic protocol')
export const notClassicGroup = failure('GROUP_ID_NOT_FOUND', 'the group uses the consumer protocol')

export function consumerHeartbeat(
  group: Group,
  request: RequestOf<'consumerHeartbeat'>,
  step: Step,
): ResponseOf<'consumerHeartbeat'> {
  step.isAtomic = true
  if (group.consumers !== undefined) return heartbeat(group.consumers, request, step)
  if (group.state !== 'Empty' || request.memberEpoch !== Epoch.join) return notConsumerGroup
  const consumers = new ConsumerGroup(group.id)
  const response = heartbeat(consumers, request, step)
  if (consumers.members.size === 0) return response
  if (group.protocolType !== '')
    step.records.unshift({ type: 'group', key: { groupId: group.id }, value: null })
  group.restore(null)
  group.consumers = consumers
  return response
}

export function classicJoin(group: Group, request: RequestOf<'join'>, ticket: Ticket, step: Step): void {
  const { consumers, members } = group
  if (consumers !== undefined && consumers.members.size > 0)
    return step.respond(ticket, failure('INCONSISTENT_GROUP_PROTOCOL', notClassicGroup.message))
  join(group, request, ticket, step)
  if (consumers === undefined || members.size + members.pending.size === 0) return
  step.isAtomic = true
  consumers.delete(step)
  group.consumers = undefined
  // Until the first rebalance is stored, this record keeps the offsets from expiring by their commit times.
  const { protocolType } = request
  const empty = { protocolType, generation: 0, protocolName: null, leaderId: null, members: [] }
  group.protocolType = protocolType
  if (group.state === 'Empty') group.stateTimestamp = step.wallTimeMs
  step.records.push({
    type: 'group',
    key: { groupId: group.id },
    value: { ...empty, stateTimestamp: step.wallTimeMs },
  })
}
