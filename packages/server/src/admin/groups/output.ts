import { lagText } from '@quorate/console/internal'
import { z } from 'zod'
import { renderTable } from '../../render/table.ts'

const partition = z.object({
  topic: z.string(),
  partition: z.int(),
  /** Null if the group has not committed one. */
  committedOffset: z.int().nullable(),
  /** The high watermark. Null if the leader is unavailable. */
  endOffset: z.int().nullable(),
  lag: z.int().nullable(),
  /** Equal to `lag`. Without a committed offset, the number of offsets in the log. */
  maxLag: z.int().nullable(),
  memberId: z.string().nullable(),
})

const group = z.object({
  groupId: z.string(),
  /** The group's protocol: `consumer` is that of KIP-848. */
  type: z.enum(['classic', 'consumer']),
  state: z.string(),
  coordinator: z.int(),
  /** The sum over the partitions with a committed offset. Null if there is none, or if an end offset is unknown. */
  lag: z.int().nullable(),
  /** The sum over all partitions, so it exceeds `lag` if one has records and no committed offset. */
  maxLag: z.int().nullable(),
  members: z.array(z.object({ memberId: z.string(), clientId: z.string(), host: z.string() })),
  partitions: z.array(partition),
})

/** The `--json` output of `groups list` and `groups describe`. */
export const groupsOutput = z.array(group)

/** A consumer group with its lag. */
export type Group = z.output<typeof group>

const right = (title: string) => ({ title, align: 'right' as const })

/** One row for each group. */
export function groupsView(groups: readonly Group[]): string {
  return renderTable(
    [
      { title: 'group' },
      { title: 'state' },
      ...['members', 'partitions', 'lag'].map(right),
      { title: 'type' },
    ],
    groups.map((one) => [
      one.groupId,
      one.state,
      one.members.length,
      one.partitions.length,
      lagText(one) ?? '-',
      one.type,
    ]),
  )
}

/** One row for each partition of each group. */
export function groupPartitionsView(groups: readonly Group[]): string {
  const numbers = ['partition', 'committed', 'end', 'lag'].map(right)
  return renderTable(
    [{ title: 'group' }, { title: 'topic' }, ...numbers, { title: 'member' }],
    groups.flatMap(({ groupId, partitions }) =>
      partitions.map((one) =>
        [
          groupId,
          one.topic,
          one.partition,
          one.committedOffset,
          one.endOffset,
          lagText(one),
          one.memberId,
        ].map((cell) => cell ?? '-'),
      ),
    ),
  )
}
