import { topicNamed } from '@quorate/controller/internal'
import { ConsoleError, wholeNumber } from '@quorate/monitor/internal'
import { z } from 'zod'
import { describeGroupsApi, listGroupsApi, maxListedGroups, maxPartitionsInRequest } from '../brokers/apis.ts'
import type { GroupPage, Pages } from '../pages.ts'
import { withLag } from './group-lag.ts'
import { pageOf, type Sources, view } from './view.ts'
import { onGroup } from '../permissions.ts'

/** Each group of a page costs a lookup for every one of its partitions. */
const groupsInPage = 20
const groupId = z.string().max(4_096)

export const groups = view({
  query: z.strictObject({ search: groupId.trim().default(''), after: groupId.optional() }),
  needs: () => [],
  isFiltered: true,
  async read({ search, after = null }, sources, viewer): Promise<Pages['groups']> {
    const { brokers } = sources
    const warnings = new Set<string>()
    const lists = await brokers.requestEach(
      coordinators(sources, warnings),
      listGroupsApi,
      () => ({ search, after }),
      warnings,
    )
    const coordinatorOf = new Map(lists.flatMap(([id, groupIds]) => groupIds.map((one) => [one, id])))
    // Each broker returned its first groups, so the merged list is complete only up to the same length.
    const listed = [...coordinatorOf.keys()].toSorted().slice(0, maxListedGroups)
    const visible = listed.filter((one) => viewer.allows(onGroup('describe', one)))
    const shown = visible.slice(0, groupsInPage)
    const byCoordinator = Map.groupBy(shown, (one) => coordinatorOf.get(one)!)
    const maxPartitions = maxPartitionsInRequest / groupsInPage
    const request = (id: number) => ({ groupIds: byCoordinator.get(id)!, maxPartitions })
    const described = await brokers.requestEach(byCoordinator.keys(), describeGroupsApi, request, warnings)
    const found = await withLag(described, sources, viewer, warnings)
    const isPartial = listed.length === maxListedGroups && visible.length <= groupsInPage
    return {
      rows: found.map(({ summary }) => summary).toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1)),
      next: visible.length > groupsInPage || isPartial ? (shown.at(-1) ?? null) : null,
      isPartial,
      warnings: [...warnings],
    }
  },
})

export const group = view({
  query: z.strictObject({ group: groupId, after: wholeNumber.default(0) }),
  needs: (query) => [onGroup('describe', query.group)],
  isFiltered: true,
  async read({ group: id, after }, sources, viewer): Promise<GroupPage> {
    const warnings = new Set<string>()
    const request = () => ({ groupIds: [id], maxPartitions: maxPartitionsInRequest })
    const described = await sources.brokers.requestEach(
      coordinators(sources, warnings),
      describeGroupsApi,
      request,
      warnings,
    )
    const [found] = await withLag(described, sources, viewer, warnings)
    if (found === undefined && warnings.size > 0)
      throw new ConsoleError('CONSOLE_UNAVAILABLE', [...warnings].join(' '))
    if (found === undefined) throw new ConsoleError('CONSOLE_NOT_FOUND', `The group "${id}" does not exist.`)
    const { summary, members, rows, isPartial } = found
    return { ...summary, ...pageOf(rows, after, isPartial), members, warnings: [...warnings] }
  },
})

/** The brokers that lead a partition of `__consumer_offsets`. */
function coordinators({ store: { image } }: Sources, warnings: Set<string>): Set<number> {
  const topicId = topicNamed(image, '__consumer_offsets')?.topicId ?? ''
  const leaders = new Set(Array.from(image.partitions.rows.of(topicId), ({ leader }) => leader))
  if (leaders.delete(-1)) warnings.add('Groups may be missing, because a coordinator is offline.')
  return leaders
}
