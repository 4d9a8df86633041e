import { type Api, defineApi, type NeedsOf } from '@quorate/transport'
import { z } from 'zod'

// What a console asks of brokers. The asking node has checked its user's ACLs, so only nodes may call these.

export const maxListedGroups = 1_000
export const maxPartitionsInRequest = 10_000

const count = z.int().nonnegative()
const groupId = z.string().max(4_096)
const preview = z
  .object({ text: z.string(), isHex: z.boolean(), bytes: count, isCut: z.boolean() })
  .nullable()

function api<Request, Response>(
  key: number,
  name: string,
  version: number,
  request: z.ZodType<Request>,
  response: z.ZodType<Response>,
): Api<Addressed<Request>, Response> {
  return defineApi({
    key,
    name,
    minVersion: version,
    versions: [{ request: z.object({ clusterId: z.string(), body: request }), response }],
  })
}

/** A request names its cluster, because another cluster's broker may have taken over the address. */
export interface Addressed<Request> {
  readonly clusterId: string
  readonly body: Request
}

export const newestRecordsApi = api(
  1_040,
  'ConsoleNewestRecords',
  1,
  z.object({ topicId: z.string(), partitionId: count, before: count }),
  z.object({
    startOffset: count,
    stableOffset: count,
    endOffset: count,
    rows: z
      .array(
        z.object({
          offset: count,
          timestamp: z.number(),
          key: preview,
          value: preview,
          headers: z.array(z.object({ key: z.string(), value: preview })).readonly(),
          headerCount: count,
        }),
      )
      .readonly(),
    older: count.nullable(),
  }),
)

/** The log start offset and the high watermark of each partition; null if the broker is not its leader. */
export const endOffsetsApi = api(
  1_041,
  'ConsoleEndOffsets',
  1,
  z.object({ partitions: z.array(z.tuple([z.string(), count])).max(maxPartitionsInRequest) }),
  z.array(z.tuple([count, count]).nullable()),
)

/** The first group ids after `after` that contain `search`. */
export const listGroupsApi = api(
  1_042,
  'ConsoleListGroups',
  0,
  z.object({ search: groupId, after: groupId.nullable() }),
  z.array(groupId).max(maxListedGroups),
)

const describedGroup = z.object({
  groupId,
  state: z.string(),
  memberCount: count,
  members: z.array(z.object({ memberId: z.string(), clientId: z.string(), host: z.string() })),
  /** `member` is an index into `members`, or -1. */
  partitions: z.array(
    z.object({ topicId: z.string(), partition: count, committed: z.number().nullable(), member: z.int() }),
  ),
  /** The group has more partitions than were requested. */
  isPartial: z.boolean(),
  type: z.enum(['classic', 'consumer']),
})
export type DescribedGroup = z.output<typeof describedGroup>

/** Those of the groups that the broker coordinates. */
export const describeGroupsApi = api(
  1_043,
  'ConsoleDescribeGroups',
  1,
  z.object({ groupIds: z.array(groupId).max(100), maxPartitions: count.max(maxPartitionsInRequest) }),
  z.array(describedGroup),
)

/** The permissions that `consoleHandlers` require, by API key: `clusterAction` on the cluster. */
export const consoleNeeds: ReadonlyMap<number, NeedsOf> = new Map(
  [newestRecordsApi, endOffsetsApi, listGroupsApi, describeGroupsApi].map(({ key }) => [
    key,
    () => [{ operation: 'clusterAction', resourceType: 'cluster', resourceName: 'kafka-cluster' }],
  ]),
)
