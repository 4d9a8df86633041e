import { errorCode, sleep, systemClock } from '@quorate/base'
import { type LogRange, partitionLag, totalLag } from '@quorate/console/internal'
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
type Row = Pick<Partition, 'committedOffset' | 'memberId' | 'partition' | 'topic'>
/** A group as its coordinator knows it. */
type Described = Omit<Group, 'lag' | 'maxLag' | 'partitions'> & { readonly partitions: readonly Row[] }
type Ranges = ReadonlyMap<string, ReadonlyMap<number, LogRange | null>>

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
const [earliestTimestamp, latestTimestamp] = [-2, -1]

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
      const groups: Described[] = []
      for (const groupId of new Set(groupIds ?? (await listGroups(cluster)))) {
        try {
          groups.push(await describeGroup(cluster, groupId))
        } catch (error) {
          // A listed group can be deleted in the meantime.
          if (groupIds !== undefined || errorCode(error) !== 'GROUP_ID_NOT_FOUND') throw error
        }
      }
      const topics = new Set(groups.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)))
      const ranges = await logRanges(cluster, topics)
      return groups.map((group) => withLag(group, ranges))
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

async function describeGroup({ brokers, first }: Cluster, groupId: string): Promise<Described> {
  const found = accepted(
    groupId,
    (await first.request(FindCoordinator, { coordinatorKeys: [groupId] })).coordinators,
  )
  const coordinator = brokers.at(joinAddress(found))
  const { type, state, members } = await describeMembers(coordinator, groupId)
  const offsets = await coordinator.request(OffsetFetch, { groups: [{ groupId, topics: null }] })

  const rows = new Map<string, Row>()
  const rowOf = (topic: string, partition: number): Row =>
    rows.getOrInsert(keyOf(topic, partition), emptyRow(topic, partition))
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
    members: members.map(({ memberId, clientId, host }) => ({ memberId, clientId, host })),
    partitions: [...rows.values()],
  }
}

/** The offsets in each partition of the topics, by topic and partition; null if its leader is unavailable. */
async function logRanges(
  { brokers, first, addresses }: Cluster,
  names: ReadonlySet<string>,
): Promise<Ranges> {
  const request = { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false }
  const metadata = await first.request(Metadata, request)
  const offsetsAt = async (timestamp: number): Promise<ReadonlyMap<string, number>> => {
    const offsets = new Map<string, number>()
    for (const [id, address] of addresses) {
      const topics = metadata.topics
        .map(({ name, partitions }) => ({
          name: name ?? '',
          partitions: partitions
            .filter(({ leaderId }) => leaderId === id)
            .map(({ partitionIndex }) => ({ partitionIndex, timestamp })),
        }))
        .filter(({ partitions }) => partitions.length > 0)
      if (topics.length === 0) continue
      const response = await brokers.at(address).request(ListOffsets, { replicaId: -1, topics })
      for (const { name, partitions } of response.topics)
        for (const partition of partitions)
          if (partition.errorCode === 0) offsets.set(keyOf(name, partition.partitionIndex), partition.offset)
    }
    return offsets
  }
  const [starts, ends] = [await offsetsAt(earliestTimestamp), await offsetsAt(latestTimestamp)]
  const rangeOf = (key: string): LogRange | null =>
    starts.has(key) && ends.has(key) ? [starts.get(key)!, ends.get(key)!] : null
  return new Map(
    metadata.topics.map(({ name, partitions }) => [
      name ?? '',
      new Map(
        partitions.map(({ partitionIndex }) => [partitionIndex, rangeOf(keyOf(name ?? '', partitionIndex))]),
      ),
    ]),
  )
}

function withLag(group: Described, ranges: Ranges): Group {
  const rows = new Map(group.partitions.map((row) => [keyOf(row.topic, row.partition), row]))
  // The partitions of a group without members are known only by their topics.
  for (const topic of new Set(group.partitions.map((row) => row.topic)))
    for (const [partition, range] of ranges.get(topic) ?? [])
      if (partitionLag(null, range).maxLag !== 0)
        rows.getOrInsert(keyOf(topic, partition), emptyRow(topic, partition))
  const partitions = Array.from(rows.values(), ({ memberId, ...row }): Partition => {
    const range = ranges.get(row.topic)?.get(row.partition) ?? null
    return { ...row, endOffset: range?.[1] ?? null, ...partitionLag(row.committedOffset, range), memberId }
  }).toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1))
  return { ...group, ...totalLag(partitions, ({ committedOffset }) => committedOffset !== null), partitions }
}

function emptyRow(topic: string, partition: number): Row {
  return { topic, partition, committedOffset: null, memberId: null }
}

function keyOf(topic: string, partition: number): string {
  return `${topic}-${partition}`
}
