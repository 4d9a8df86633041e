import type { ClusterView } from '../consumer-groups/context.ts'
import { describeConsumers } from '../consumer-groups/describe.ts'
import { Epoch } from '../consumer-groups/member.ts'
import { evict, expireMembers } from '../consumer-groups/membership.ts'
import { StoredGroups } from '../consumer-groups/stored-groups.ts'
import { failure } from '../failure.ts'
import type { DriverEvent, Effects, Instant, Machine } from '../machine/machine.ts'
import type { Settings } from '../settings.ts'
import type { GroupEvent, RequestEvent, RequestType, ResponseOf } from './events.ts'
import { Group } from './group.ts'
import { describe, heartbeat, leave, sync } from './membership.ts'
import { commit, deleteOffsets, expireOffsets, fetchOffsets, nonEmptyGroup, removeOffset } from './offsets.ts'
import { OpenTransactions } from './open-transactions.ts'
import { classicJoin, consumerHeartbeat, notClassicGroup, notConsumerGroup } from './protocols.ts'
import { checkDeadlines, renewSession } from './rebalance.ts'
import type { GroupRecord } from './records.ts'
import { Step } from './step.ts'

type GroupRequest = Exclude<RequestEvent, { readonly type: 'list' | 'marker' }>

const notFound = failure('GROUP_ID_NOT_FOUND', 'the group does not exist')

const noTopics: ClusterView = { version: 0, topic: () => undefined, groupConfig: () => undefined }

/** The groups of one partition of `__consumer_offsets`. */
export class GroupMachine implements Machine<GroupEvent, GroupRecord> {
  readonly #settings: Settings
  readonly #cluster: ClusterView
  readonly #stored = new StoredGroups()
  readonly #groups = new Map<string, Group>()
  readonly #transactions = new OpenTransactions()

  constructor(settings: Settings, cluster = noTopics) {
    this.#cluster = cluster
    this.#settings = settings
  }

  replay(record: GroupRecord, producerId?: number): void {
    if (record.type !== 'group' && record.type !== 'offset') return this.#stored.replay(record)
    const { groupId } = record.key
    const group = this.#groups.get(groupId) ?? new Group(groupId)
    if (record.type === 'group') {
      group.restore(record.value)
    } else {
      const { topic, partition } = record.key
      if (record.value === null) group.deleteOffset(record.key)
      else group.setOffset({ topic, partition, ...record.value }, producerId)
      if (producerId !== undefined) this.#transactions.written(producerId, group)
    }
    this.#retainIfUsed(group)
  }

  replayMarker(producerId: number, isCommit: boolean): void {
    this.#dropUnused(this.#transactions.end(producerId, isCommit))
  }

  needsRoom({ type }: GroupEvent): boolean {
    return type === 'commit'
  }

  step(event: DriverEvent | GroupEvent, at: Instant): Effects<GroupRecord> {
    const step = new Step(this.#settings, at, this.#cluster)
    switch (event.type) {
      case 'loaded':
        for (const consumers of this.#stored.load(step)) {
          const group = this.#groups.get(consumers.groupId) ?? new Group(consumers.groupId)
          group.consumers = consumers
          this.#retainIfUsed(group)
        }
        for (const group of this.#groups.values())
          for (const member of group.members.all()) renewSession(member, step)
        break
      case 'tick':
        for (const group of this.#groups.values()) {
          if (group.consumers === undefined) checkDeadlines(group, step)
          else expireMembers(group.consumers, step)
          this.#retainIfUsed(group)
        }
        break
      case 'expire':
        for (const group of this.#groups.values()) {
          expireOffsets(group, event.topicExists, step)
          if (group.isEmpty && !group.hasOffsets && group.members.pending.size === 0)
            this.#delete(group, step)
        }
        break
      case 'list':
        step.respond(event.ticket, this.#list())
        break
      case 'marker':
        step.transactional = { ticket: event.ticket, marker: event.request }
        break
      case 'written':
        this.#dropUnused(this.#transactions.settle(event.write, event.rejection === undefined))
        step.respond(event.write.ticket, event.rejection)
        break
      default:
        this.#serve(event, step)
    }
    return step
  }

  /** An unknown group is treated as an empty one, and is retained only if the request leaves something in it. */
  #serve(event: GroupRequest, step: Step): void {
    const { groupId } = event.request
    const known = this.#groups.get(groupId)
    const rejection = known === undefined ? this.#rejectUnknown(event) : undefined
    if (rejection !== undefined) return step.respond(event.ticket, rejection)
    const group = known ?? new Group(groupId)
    if (event.type === 'delete')
      return step.respond(event.ticket, group.isEmpty ? this.#delete(group, step) : nonEmptyGroup)
    dispatch(group, event, step)
    if (step.transactional !== undefined) this.#transactions.writing(step.transactional, group)
    this.#retainIfUsed(group)
  }

  #rejectUnknown({ type, request }: GroupRequest): ResponseOf<RequestType> {
    if (type === 'consumerHeartbeat' && request.memberEpoch !== Epoch.join) return notFound
    if (type === 'describe' || type === 'describeConsumers' || type === 'delete' || type === 'deleteOffsets')
      return notFound
    if (type === 'commit' && request.generationId >= 0) return failure('ILLEGAL_GENERATION', notFound.message)
    const limit = this.#settings.maxGroupsPerPartition
    const createsGroup = type === 'join' || type === 'consumerHeartbeat' || type === 'commit'
    if (!createsGroup || this.#groups.size < limit) return undefined
    return failure('POLICY_VIOLATION', `the coordinator has reached its limit of ${limit} groups`)
  }

  #retainIfUsed(group: Group): void {
    const { id, consumers, hasOffsets, members, protocolType } = group
    if (consumers !== undefined || protocolType !== '' || hasOffsets || members.pending.size > 0)
      this.#groups.set(id, group)
    else this.#groups.delete(id)
  }

  /** A group that was deleted during a transaction stays deleted. */
  #dropUnused(groups: readonly Group[]): void {
    for (const group of groups) if (this.#groups.get(group.id) === group) this.#retainIfUsed(group)
  }

  #delete(group: Group, step: Step): undefined {
    for (const offset of [...group.offsets.values(), ...group.pendingOffsets.partitions()])
      removeOffset(group, offset, step)
    if (group.consumers === undefined)
      step.records.push({ type: 'group', key: { groupId: group.id }, value: null })
    else group.consumers.delete(step)
    this.#groups.delete(group.id)
  }

  #list(): ResponseOf<'list'> {
    return Array.from(this.#groups.values(), ({ id: groupId, consumers, protocolType, state }) =>
      consumers === undefined
        ? { groupId, protocolType, groupState: state, groupType: 'classic' }
        : { groupId, protocolType: 'consumer', groupState: consumers.state, groupType: 'consumer' },
    )
  }
}

function dispatch(group: Group, event: Exclude<GroupRequest, { readonly type: 'delete' }>, step: Step): void {
  const { ticket } = event
  const { consumers } = group
  switch (event.type) {
    case 'join':
      return classicJoin(group, event.request, ticket, step)
    case 'sync':
      return sync(group, event.request, ticket, step)
    case 'heartbeat':
      return step.respond(ticket, heartbeat(group, event.request, step))
    case 'consumerHeartbeat':
      return step.respond(ticket, consumerHeartbeat(group, event.request, step))
    case 'leave':
      return step.respond(
        ticket,
        consumers ? evict(consumers, event.request.members, step) : leave(group, event.request, step),
      )
    case 'commit':
      return commit(group, event.request, ticket, step)
    case 'fetchOffsets':
      return step.respond(ticket, fetchOffsets(group, event.request))
    case 'deleteOffsets':
      return step.respond(ticket, deleteOffsets(group, event.request, step))
    case 'describe':
      return step.respond(ticket, consumers ? notClassicGroup : describe(group))
    case 'describeConsumers':
      return step.respond(ticket, consumers ? describeConsumers(consumers, step) : notConsumerGroup)
  }
}
