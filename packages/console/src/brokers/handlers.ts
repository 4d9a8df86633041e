import { maxPayloadBytes } from '@quorate/base/internal'
import type { Replicas } from '@quorate/broker'
import type { ControllerImage } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import { type Api, handle, type HandledApi, RpcError } from '@quorate/transport'
import {
  type Addressed,
  type DescribedGroup,
  describeGroupsApi,
  endOffsetsApi,
  listGroupsApi,
  maxListedGroups,
  maxPartitionsInRequest,
  newestRecordsApi,
} from './apis.ts'
import { newestRecords } from './newest-records.ts'

/** A group on its coordinator. */
interface Group {
  /** @default 'classic' */
  readonly type?: 'classic' | 'consumer'
  readonly state: string
  readonly members: readonly {
    readonly memberId: string
    readonly clientId: string
    readonly host: string
    readonly assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
  }[]
  readonly offsets: readonly {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
  }[]
}

/** The groups that one broker coordinates. The `groups` of a Kafka server fit. */
export interface GroupSource {
  list(): Promise<readonly string[]>
  describe(groupId: string): Promise<Group | undefined>
}

/** What a broker shows to consoles. */
export interface BrokerSource {
  readonly image: ControllerImage
  readonly replicas: Pick<Replicas, 'fetch' | 'listOffset'>
  readonly groups: GroupSource
  /** The frame limit of the transport. Responses then have fewer records, members and partitions, so that they fit. @default none */
  readonly maxFrameBytes?: number | undefined
}

const maxShownMembers = 200
const maxIdLength = 300
const [earliest, latest] = [-2, -1]

/**
 * The RPC handlers with which a broker serves its records and groups to the consoles of all nodes. Pass them as `handlers` to
 * `openStore`, with `consoleNeeds` if it has an authorization.
 *
 * @param sourceOf - returns undefined until the broker has opened
 */
export function consoleHandlers(sourceOf: () => BrokerSource | undefined): HandledApi[] {
  const serve = <Request, Response>(
    api: Api<Addressed<Request>, Response>,
    handler: (request: Request, source: BrokerSource) => Promise<Response>,
  ): HandledApi =>
    handle(api, ({ clusterId, body }) => {
      const source = sourceOf()
      if (source?.image.clusterId === clusterId) return handler(body, source)
      throw new RpcError('CONSOLE_UNAVAILABLE', 'it is starting, or belongs to another cluster')
    })
  return [
    serve(newestRecordsApi, async (request, { replicas, maxFrameBytes }) => {
      const page = await newestRecords(replicas, request)
      return fitting(maxFrameBytes, (share) => {
        const rows = page.rows.slice(0, share(page.rows.length))
        return rows.length < page.rows.length ? { ...page, rows, older: rows.at(-1)!.offset } : page
      })
    }),
    serve(endOffsetsApi, ({ partitions }, { replicas }) =>
      Promise.all(
        partitions.map(async ([topicId, partitionId]): Promise<[number, number] | null> => {
          const start = await replicas.listOffset({ topicId, partitionId, timestamp: earliest })
          const end = await replicas.listOffset({ topicId, partitionId, timestamp: latest })
          return start.error === undefined && end.error === undefined ? [start.offset, end.offset] : null
        }),
      ),
    ),
    serve(listGroupsApi, async ({ search, after }, { groups }) => {
      const wanted = search.toLowerCase()
      const isWanted = (id: string): boolean =>
        (after === null || id > after) && id.toLowerCase().includes(wanted)
      return (await groups.list()).filter(isWanted).toSorted().slice(0, maxListedGroups)
    }),
    serve(describeGroupsApi, async ({ groupIds, maxPartitions }, { groups, image, maxFrameBytes }) => {
      const found = await Promise.all(groupIds.map((id) => groups.describe(id)))
      return fitting(maxFrameBytes, (share) =>
        found.flatMap((group, at) =>
          group
            ? [
                {
                  groupId: groupIds[at]!,
                  ...describe(group, image, share(maxPartitions), share(maxShownMembers)),
                },
              ]
            : [],
        ),
      )
    }),
  ]
}

/** Builds a response with half as many items, again and again, until it fits a frame. */
function fitting<Response>(
  maxFrameBytes: number | undefined,
  build: (share: (count: number) => number) => Response,
): Response {
  for (let divisor = 1; ; divisor *= 2) {
    const response = build((count) => Math.ceil(count / divisor))
    const fits = Buffer.byteLength(JSON.stringify(response)) <= maxPayloadBytes(maxFrameBytes)
    if (fits || divisor > maxPartitionsInRequest) return response
  }
}

function describe(
  group: Group,
  image: ControllerImage,
  maxPartitions: number,
  maxMembers: number,
): Omit<DescribedGroup, 'groupId'> {
  const rows = new Map<string, DescribedGroup['partitions'][number]>()
  let isPartial = false
  const set = (
    topicId: string,
    partition: number,
    fields?: { committed: number } | { member: number },
  ): void => {
    // Clients choose their assignments, and offsets outlive their topics.
    if (!image.partitions.rows.has([topicId, partition])) return
    const key = `${topicId} ${partition}`
    if (rows.size >= maxPartitions && !rows.has(key)) isPartial = true
    else rows.set(key, { topicId, partition, committed: null, member: -1, ...rows.get(key), ...fields })
  }
  for (const { topicId, partition, offset } of group.offsets)
    if (offset >= 0) set(topicId, partition, { committed: offset })
  const members = group.members.slice(0, maxMembers)
  for (const [member, { assignment }] of members.entries())
    for (const { topic, partitions } of assignment) {
      const topicId = topicNamed(image, topic)?.topicId ?? ''
      for (const partition of partitions.slice(0, maxPartitions)) set(topicId, partition, { member })
    }
  // The partitions of a group without members are known only by their topics.
  for (const topicId of new Set(Array.from(rows.values(), (row) => row.topicId)))
    for (const { partitionId } of image.partitions.rows.of(topicId)) {
      if (isPartial) break
      set(topicId, partitionId)
    }
  return {
    type: group.type ?? 'classic',
    state: group.state,
    memberCount: group.members.length,
    members: members.map(({ memberId, clientId, host }) => ({
      memberId: memberId.slice(0, maxIdLength),
      clientId: clientId.slice(0, maxIdLength),
      host,
    })),
    partitions: [...rows.values()],
    isPartial,
  }
}
