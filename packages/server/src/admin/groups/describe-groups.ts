import { errorCode, sleep, systemClock } from '@quorate/base'
import {
  FindCoordinator,
  ListGroups,
  ListOffsets,
  Metadata,
  OffsetFetch,
} from '@quorate/kafka-protocol/messages'
import type { Address } from '@quorate/transport'
import type { KafkaBrokers } from '../../client/kafka-brokers.ts'
import { assertNoError, type KafkaConnection } from '../../client/kafka-connection.ts'
import { joinAddress } from '../../config/address.ts'
import { accepted, describeMembers } from './describe-members.ts'
import type { Group } from './output.ts'

type Partition = Group['partitions'][number]

interface Cluster {
  readonly brokers: KafkaBrokers
  readonly first: KafkaConnection
  readonly addresses: ReadonlyMap<number, Address>
}

const coordinatorMoving = new Set([
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
])
const attempts = 20
const retryMs = 250
const latestTimestamp = -1

/**
 * Describes the groups `groupIds`, or all groups, with their lag. Retries for 5 s while a coordinator moves.
 *
 * @throws KAFKA_UNREACHABLE; RefusedError, such as GROUP_ID_NOT_FOUND
 */
export async function describeGroups(
  brokers: KafkaBrokers,
  bootstrap: readonly Address[],
  groupIds?: readonly string[],
): Promise<Group[]> {
  for (let attempt = 1; ; attempt++) {
    const cluster = { brokers, ...(await brokers.discover(bootstrap)) }
    try {
      const groups: Group[] = []
      for (const groupId of new Set(groupIds ?? (await listGroups(cluster)))) {
        try {
          groups.push(await describeGroup(cluster, groupId))
        } catch (error) {
          // A listed group can be deleted in the meantime.
          if (groupIds !== undefined || errorCode(error) !== 'GROUP_ID_NOT_FOUND') throw error
        }
      }
      const topics = new Set(groups.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)))
      const ends = await endOffsets(cluster, topics)
      return groups.map((group) => withLag(group, ends))
    } catch (error) {
      if (attempt === attempts || !coordinatorMoving.has(errorCode(error) ?? '')) throw error
      await sleep(systemClock, retryMs)
    }
  }
}

async function listGroups({ brokers, addresses }: Cluster): Promise<string[]> {
  const groupIds: string[] = []
  for (const [id, address] of addresses) {
    const response = await brokers.at(address).request(ListGroups, {})
    assertNoError(response.errorCode, `broker ${id} cannot list its groups`)
    for (const { groupId } of response.groups) groupIds.push(groupId)
  }
  return groupIds.toSorted()
}

async function describeGroup({ brokers, first }: Cluster, groupId: string): Promise<Group> {
  const found = accepted(
    groupId,
    (await first.request(FindCoordinator, { coordinatorKeys: [groupId] })).coordinators,
  )
  const coordinator = brokers.at(joinAddress(found))
  const { type, state, members } = await describeMembers(coordinator, groupId)
  const offsets = await coordinator.request(OffsetFetch, { groups: [{ groupId, topics: null }] })

  const rows = new Map<string, Partition>()
  const rowOf = (topic: string, partition: number): Partition => {
    const unknown = { committedOffset: null, endOffset: null, lag: null, memberId: null }
    return rows.getOrInsertComputed(keyOf(topic, partition), () => ({ topic, partition, ...unknown }))
  }
  for (const { name, partitions } of accepted(groupId, offsets.groups).topics)
    for (const { partitionIndex, committedOffset } of partitions)
      if (committedOffset >= 0) rowOf(name, partitionIndex).committedOffset = committedOffset
  for (const { memberId, assignment } of members)
    for (const { topic, partitions } of assignment)
      for (const partition of partitions) rowOf(topic, partition).memberId = memberId
  return {
    groupId,
    type,
    state,
    coordinator: found.nodeId,
    lag: null,
    members: members.map(({ memberId, clientId, host }) => ({ memberId, clientId, host })),
    partitions: [...rows.values()].toSorted((a, b) =>
      a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
    ),
  }
}

/** The high watermarks of the partitions whose leader is available. */
async function endOffsets(
  { brokers, first, addresses }: Cluster,
  names: ReadonlySet<string>,
): Promise<ReadonlyMap<string, number>> {
  const request = { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false }
  const metadata = await first.request(Metadata, request)
  const ends = new Map<string, number>()
  for (const [id, address] of addresses) {
    const topics = metadata.topics
      .map(({ name, partitions }) => ({
        name: name ?? '',
        partitions: partitions
          .filter(({ leaderId }) => leaderId === id)
          .map(({ partitionIndex }) => ({ partitionIndex, timestamp: latestTimestamp })),
      }))
      .filter(({ partitions }) => partitions.length > 0)
    if (topics.length === 0) continue
    const response = await brokers.at(address).request(ListOffsets, { replicaId: -1, topics })
    for (const { name, partitions } of response.topics)
      for (const partition of partitions)
        if (partition.errorCode === 0) ends.set(keyOf(name, partition.partitionIndex), partition.offset)
  }
  return ends
}

function withLag(group: Group, ends: ReadonlyMap<string, number>): Group {
  const partitions = group.partitions.map((row) => {
    const endOffset = ends.get(keyOf(row.topic, row.partition)) ?? null
    const { committedOffset } = row
    const lag = endOffset === null || committedOffset === null ? null : endOffset - committedOffset
    return { ...row, endOffset, lag }
  })
  const lags = partitions.filter(({ committedOffset }) => committedOffset !== null).map(({ lag }) => lag)
  const isKnown = lags.length > 0 && !lags.includes(null)
  // An offset that was committed beyond the end must not hide the lag of other partitions.
  const lag = isKnown ? lags.reduce((sum: number, one) => sum + Math.max(0, one ?? 0), 0) : null
  return { ...group, lag, partitions }
}

function keyOf(topic: string, partition: number): string {
  return `${topic}-${partition}`
}
