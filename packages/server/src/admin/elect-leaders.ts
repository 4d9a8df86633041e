import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { renderTable } from '../render/table.ts'
import { chunks } from './chunks.ts'
import { pages } from '../client/pages.ts'
import type { Controllers } from './controllers.ts'
import { refusalFields, refusalOf } from './outcome.ts'

/** The output of `elect-leaders --json`: the requested partitions or, for all partitions, those whose leader changed. */
export const electionsOutput = z.array(
  z.strictObject({ topic: z.string(), partition: z.int(), isElected: z.boolean(), ...refusalFields }),
)
type Elections = z.output<typeof electionsOutput>

/** Which leaders are to be elected. */
export interface ElectOptions {
  /** `preferred`: the first replica. `unclean`: any live replica, for leaderless partitions; records may be lost. */
  readonly electionType: 'preferred' | 'unclean'
  /** @default all topics */
  readonly topics?: readonly string[]
  /** Of the one topic that is named. @default all of them */
  readonly partitions?: readonly number[]
}

/** The controller's limit for the topics and partitions of a request together. */
const maxNamed = 10_000
const atOnce = maxNamed - 1
const notNeeded = 'ELECTION_NOT_NEEDED'

/** Elects leaders. Partitions that are led as they should be are left as they are. */
export async function electLeaders(
  { execute }: Controllers,
  { electionType: election, topics = [], partitions }: ElectOptions,
): Promise<Elections> {
  if (partitions !== undefined && topics.length !== 1)
    throw new ServerError('USAGE', '--partition needs exactly one topic', 'Pass one --topic')
  const elections: Elections = []
  for await (const topicPartitions of partitionsOf({ execute }, topics, partitions)) {
    const answer = await execute.electLeaders({ election, topicPartitions })
    for (const { topic, partitions: outcomes } of answer.topics) {
      for (const { partitionId: partition, ...outcome } of outcomes) {
        const { error } = outcome as { readonly error?: string }
        if (error === notNeeded && topics.length === 0) continue
        const refusal = error === notNeeded ? {} : refusalOf(`${topic}-${partition}`, outcome)
        elections.push({ topic, partition, isElected: error === undefined, ...refusal })
      }
    }
  }
  return elections
}

interface TopicPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** In pieces that one request takes. */
async function* partitionsOf(
  { execute }: Pick<Controllers, 'execute'>,
  names: readonly string[],
  partitions: readonly number[] | undefined,
): AsyncGenerator<readonly TopicPartitions[], void, undefined> {
  if (partitions !== undefined) return yield* slicesOf(names[0]!, partitions).map((slice) => [slice])
  const first = { topics: names.length === 0 ? null : [...names] }
  for await (const { topics } of pages((input) => execute.describeTopics(input), first)) {
    const slices = topics.flatMap(({ name, partitions: length }) =>
      slicesOf(
        name,
        Array.from({ length }, (_, id) => id),
      ),
    )
    yield* chunks(slices, {
      mostItems: 1_000,
      mostWeight: maxNamed,
      weightOf: ({ partitions }) => 1 + partitions.length,
    })
  }
}

/** Partitions of a topic, in groups that fit one request. */
function slicesOf(topic: string, ids: readonly number[]): readonly TopicPartitions[] {
  return Array.from(chunks(ids, { mostItems: atOnce }), (partitions) => ({ topic, partitions }))
}

/** One line a partition. */
export function electionsTable(elections: Elections): string {
  const rows = elections
    .filter(({ error }) => error === undefined)
    .map(({ topic, partition, isElected }) => [topic, partition, isElected ? 'elected' : 'not needed'])
  return renderTable([{ title: 'topic' }, { title: 'partition', align: 'right' }, { title: 'leader' }], rows)
}
