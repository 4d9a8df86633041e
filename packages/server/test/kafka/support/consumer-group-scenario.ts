import { setTimeout as delay } from 'node:timers/promises'
import { kafkaCodeName } from '@quorate/kafka-protocol'
import type { Encodable } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import { wireClient } from './wire-client.ts'

type Heartbeat = Encodable<typeof api.ConsumerGroupHeartbeat.request>

const codes = (...results: readonly { readonly errorCode: number }[]): string =>
  results.map(({ errorCode }) => kafkaCodeName(errorCode)).join()

/** Takes a KIP-848 group through its life on a new single broker, which may be Apache Kafka. @returns a line for each response */
export async function consumerGroupScenario(address: string): Promise<string[]> {
  using client = await wireClient(address)
  const lines: string[] = []
  const note = (what: string, ...result: unknown[]) => lines.push(`${what}: ${result.join(' ')}`.trim())
  const groupId = 'g'
  const created = await client.request(api.CreateTopics, {
    timeoutMs: 10_000,
    topics: [{ name: 't', numPartitions: 2, replicationFactor: 1 }],
  })
  const { topicId } = created.topics[0]!
  const owning = (...partitions: number[]) => ({ topicPartitions: [{ topicId, partitions }] })
  const joining = {
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['t'],
    serverAssignor: 'range',
    topicPartitions: [],
  }

  async function beat(
    what: string,
    memberId: string,
    memberEpoch: number,
    more: Heartbeat = {},
    version = 1,
  ) {
    const request = { groupId, memberId, memberEpoch, ...(memberEpoch === 0 && joining), ...more }
    const response = await client.request(api.ConsumerGroupHeartbeat, request, version)
    const assigned = response.assignment?.topicPartitions.flatMap(({ partitions }) => partitions)
    note(what, codes(response), response.memberEpoch, assigned ? `[${assigned.join()}]` : '')
  }
  async function commit(what: string, memberId: string, generationIdOrMemberEpoch: number, version = 9) {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 7 }] }]
    const response = await client.request(
      api.OffsetCommit,
      { groupId, memberId, generationIdOrMemberEpoch, topics },
      version,
    )
    note(what, codes(...response.topics[0]!.partitions))
  }
  async function fetch(what: string, memberId: string | null, memberEpoch: number) {
    const { groups } = await client.request(api.OffsetFetch, {
      groups: [{ groupId, memberId, memberEpoch, topics: null }],
    })
    note(what, codes(...groups), groups[0]!.topics[0]?.partitions[0]!.committedOffset)
  }
  async function list(filters: Encodable<typeof api.ListGroups.request> = {}) {
    const { groups } = await client.request(api.ListGroups, filters)
    note(`list ${Object.values(filters).join()}`.trim(), ...groups.flatMap((group) => Object.values(group)))
  }
  async function describe(id = groupId) {
    const { groups } = await client.request(api.ConsumerGroupDescribe, { groupIds: [id] })
    const { groupState, groupEpoch, assignorName, members } = groups[0]!
    note(`describe "${id}"`, codes(...groups), groupState, groupEpoch, assignorName)
    for (const member of members.toSorted((a, b) => a.memberId.localeCompare(b.memberId)))
      note('  member', JSON.stringify(member).replaceAll(topicId, 'ID'))
  }
  const classicJoin = () =>
    client.request(
      api.JoinGroup,
      {
        groupId,
        sessionTimeoutMs: 30_000,
        rebalanceTimeoutMs: 30_000,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: Buffer.from('000000000001000174ffffffff', 'hex') }],
      },
      3,
    )
  async function leave(what: string, ...members: { memberId?: string; groupInstanceId?: string }[]) {
    const response = await client.request(api.LeaveGroup, { groupId, members })
    note(what, codes(response, ...response.members))
  }
  const deleteGroup = async () =>
    note('delete', codes(...(await client.request(api.DeleteGroups, { groupsNames: [groupId] })).results))
  async function deleteOffset() {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0 }] }]
    const response = await client.request(api.OffsetDelete, { groupId, topics })
    note('delete offset', codes(response, ...response.topics.flatMap(({ partitions }) => partitions)))
  }

  await client.request(api.FindCoordinator, { coordinatorKeys: [groupId] })
  while (
    codes(...(await client.request(api.DescribeGroups, { groups: [groupId] })).groups) !==
    'GROUP_ID_NOT_FOUND'
  )
    await delay(20)

  await beat('no group id', 'a', 0, { groupId: ' ' })
  await beat('no member id', '', 0)
  await beat('no member id in version 0', '', 0, { groupId: 'old' }, 0)
  await beat('empty instance id', 'a', 0, { instanceId: '' })
  await beat('empty rack', 'a', 0, { rackId: '' })
  await beat('no rebalance timeout', 'a', 0, { rebalanceTimeoutMs: -1 })
  await beat('no partitions', 'a', 0, { topicPartitions: null })
  await beat('joins with partitions', 'a', 0, owning(0))
  await beat('no subscription', 'a', 0, { subscribedTopicNames: null })
  await beat('unknown assignor', 'a', 0, { serverAssignor: 'sticky' })
  await beat('invalid regex', 'a', 0, { subscribedTopicRegex: '(' })
  await beat('invalid epoch', 'a', -3)
  await beat('temporary leave of a dynamic member', 'a', -2)
  await beat('unknown group', 'a', 1)
  await beat('leaves an unknown group', 'a', -1)
  await commit('commit to an unknown group', 'a', 1)
  await describe()
  await describe('')

  await commit('commit without a member', '', -1)
  await beat('a joins', 'a', 0, { instanceId: 'i', rackId: 'r' })
  await beat('a acknowledges', 'a', 1, owning(0, 1))
  await beat('unknown member', 'x', 1)
  await beat('unknown member leaves', 'x', -1)
  await beat('future epoch', 'a', 2)
  await beat('instance id in use', 'x', 0, { instanceId: 'i' })
  await beat('instance id of another', 'x', 1, { instanceId: 'i' })
  await beat('unknown instance id', 'a', 1, { instanceId: 'j' })
  await beat('b joins', 'b', 0)
  await beat('a is told to revoke', 'a', 1)
  await describe()
  await beat('b waits', 'b', 2)
  await beat('a has revoked', 'a', 1, owning(0))
  await beat('a missed that response', 'a', 1, { ...joining, ...owning(0) })
  await beat('old epoch with a revoked partition', 'a', 1, owning(0, 1))
  await beat('b gets the partition', 'b', 2)
  await list({ typesFilter: ['Consumer'], statesFilter: ['stable'] })
  await list({ typesFilter: ['classic'] })
  await commit('commit', 'a', 2)
  await commit('commit in an older epoch', 'a', 1)
  await commit("commit of another's partition in an older epoch", 'b', 1)
  await commit('commit in a future epoch', 'a', 3)
  await commit('commit in version 8', 'a', 2, 8)
  await commit('commit of an unknown member', 'x', 2)
  await commit('commit without a member', '', -1)
  await fetch('fetch', 'a', 2)
  await fetch('fetch in an older epoch', 'a', 1)
  await fetch('fetch of an unknown member', 'x', 2)
  await fetch('fetch without a member', null, -1)
  for (const version of [5, 6]) {
    const { groups } = await client.request(api.DescribeGroups, { groups: [groupId] }, version)
    note(`DescribeGroups ${version}`, codes(...groups), groups[0]!.groupState)
  }
  note('classic join', codes(await classicJoin()))
  note(
    'classic heartbeat',
    codes(await client.request(api.Heartbeat, { groupId, memberId: 'a', generationId: 2 })),
  )
  await deleteOffset()
  await deleteGroup()

  await beat('a stops', 'a', -2, { instanceId: 'i' })
  await beat('c replaces a', 'c', 0, { instanceId: 'i', rackId: 'r' })
  await beat('a is fenced', 'a', 2, { instanceId: 'i' })
  await leave(
    'remove wrong members',
    { memberId: 'x' },
    { groupInstanceId: 'j' },
    { memberId: 'b', groupInstanceId: 'i' },
  )
  await leave('remove c', { groupInstanceId: 'i' })
  await list({ statesFilter: ['Assigning'] })
  await beat('b gets both', 'b', 2)
  await leave('remove b', { memberId: 'b' })
  await describe()

  const { memberId, ...joined } = await classicJoin()
  note('classic join', codes(joined), joined.generationId)
  await list({ typesFilter: ['classic'] })
  await beat('joins a classic group', 'a', 0)
  await describe()
  await leave('classic leave', { memberId })
  await beat('joins the empty classic group', 'a', 0)
  await beat('a leaves', 'a', -1)
  await fetch('the offset is retained', null, -1)
  await deleteOffset()
  await deleteGroup()
  await describe()
  return lines
}
