import { type Viewer } from '@quorate/monitor/internal'
import { type DescribedGroup, endOffsetsApi } from '../brokers/apis.ts'
import { type LogRange, partitionLag, totalLag } from '../lag.ts'
import type { GroupRow, OffsetRow } from '../pages.ts'
import type { Sources } from './view.ts'
import { onTopic } from '../permissions.ts'

type PartitionKey = [topicId: string, partition: number]

/** A request fits a frame of 256 KiB. */
const partitionsInRequest = 5_000

interface GroupWithLag {
  readonly summary: GroupRow
  readonly members: DescribedGroup['members']
  readonly rows: readonly OffsetRow[]
  readonly isPartial: boolean
}

/** Adds the end offsets from the partitions' leaders. Topics that are deleted, or that the viewer may not describe, are left out. */
export async function withLag(
  byCoordinator: readonly (readonly [number, readonly DescribedGroup[]])[],
  sources: Sources,
  viewer: Viewer,
  warnings: Set<string>,
): Promise<GroupWithLag[]> {
  const groups = byCoordinator.flatMap(([coordinator, some]) => some.map((group) => ({ coordinator, group })))
  const partitions = groups.flatMap(({ group }) => group.partitions)
  const names = new Map<string, string>()
  for (const topicId of new Set(partitions.map((one) => one.topicId))) {
    const name = sources.store.image.topics.get(topicId)?.name
    if (name !== undefined && viewer.allows(onTopic('describe', name))) names.set(topicId, name)
  }
  const keys = partitions
    .filter(({ topicId }) => names.has(topicId))
    .map((one): PartitionKey => [one.topicId, one.partition])
  const ends = await endOffsets(keys, sources, warnings)
  return groups.map(({ coordinator, group }) => {
    const { groupId, type, state, members, memberCount, isPartial } = group
    const rows = group.partitions
      .filter(({ topicId }) => names.has(topicId))
      .map(({ topicId, partition, committed, member }): OffsetRow => {
        const range = ends.get(String([topicId, partition])) ?? null
        const { lag, maxLag } = partitionLag(committed, range)
        return {
          topic: names.get(topicId)!,
          partition,
          committed,
          end: range?.[1] ?? null,
          lag,
          maxLag,
          memberId: members[member]?.memberId ?? null,
        }
      })
      .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1))
    const topics = [...new Set(rows.map(({ topic }) => topic))]
    const summary = {
      groupId,
      type,
      state,
      coordinator,
      memberCount,
      topics,
      ...totalLag(isPartial ? [] : rows, ({ committed }) => committed !== null),
    }
    return { summary, members, rows, isPartial }
  })
}

async function endOffsets(
  keys: readonly PartitionKey[],
  { store: { image }, brokers }: Sources,
  warnings: Set<string>,
): Promise<ReadonlyMap<string, LogRange | null | undefined>> {
  const distinct = new Map(keys.map((key) => [String(key), key])).values()
  const byLeader = Map.groupBy(distinct, (key) => image.partitions.get(key)?.leader ?? -1)
  byLeader.delete(-1)
  const ends = new Map<string, LogRange | null | undefined>()
  const ask = async (id: number, led: readonly PartitionKey[]): Promise<void> => {
    for (let from = 0; from < led.length; from += partitionsInRequest) {
      const partitions = led.slice(from, from + partitionsInRequest)
      const [response] = await brokers.requestEach([id], endOffsetsApi, () => ({ partitions }), warnings)
      if (response === undefined) return
      for (const [at, key] of partitions.entries()) ends.set(String(key), response[1][at])
    }
  }
  await Promise.all(Array.from(byLeader, ([id, led]) => ask(id, led)))
  return ends
}
