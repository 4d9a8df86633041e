import type { Partition, PartitionKey } from '../state/partition.ts'
import type { Topic } from '../state/topics.ts'

/** What changed in the topics that a client follows. Apply `topics` first, and then `partitions`. */
export interface TopicsChange {
  /** The position in the metadata log. With this change applied, the client has the state of its topics at this offset. */
  readonly offset: number
  /** Whether this change replaces everything that the client knows. `topics` then has every followed name. */
  readonly reset: boolean
  /**
   * The topics that were created, deleted, or both. `topicId` is undefined if the topic does not exist. Discard the earlier
   * partitions of each: `partitions` has all of its current ones.
   */
  readonly topics: readonly { readonly name: string; readonly topicId: string | undefined }[]
  /** The new and the changed partitions, each with the name of its topic. */
  readonly partitions: readonly (Partition & { readonly topic: string })[]
}

/** A change of the store's rows, which are keyed by topic id. */
export interface RowsChange {
  readonly offset: number
  readonly reset: boolean
  readonly rows: {
    readonly topics: Iterable<{ readonly key: string; readonly after: Topic | undefined }>
    /** Absent while no topic is selected. */
    readonly partitions?: Iterable<{ readonly key: PartitionKey; readonly after: Partition | undefined }>
  }
}

/** The names of the followed topics that exist, by id. */
export type NamesById = ReadonlyMap<string, string>

/** The topics that exist after a change. */
export function topicsAfter(before: NamesById, { reset, rows }: RowsChange): NamesById {
  const topics = new Map(reset ? [] : before)
  for (const { key, after } of rows.topics) {
    if (after === undefined) topics.delete(key)
    else topics.set(key, after.name)
  }
  return topics
}

/** Translates a change of rows, which leads from the topics `before` to the topics `after`, into a change by name. */
export function topicsChange(
  names: readonly string[],
  before: NamesById,
  after: NamesById,
  { offset, reset, rows }: RowsChange,
): TopicsChange {
  const partitions: TopicsChange['partitions'][number][] = []
  // A topic never loses a partition, unless it was deleted and then adopted with its old id.
  const adopted = new Set<string>()
  for (const { key, after: partition } of rows.partitions ?? []) {
    const topic = after.get(key[0])
    if (topic === undefined) continue
    if (partition === undefined) adopted.add(topic)
    else partitions.push({ topic, ...partition })
  }
  const oldIds = idsByName(before)
  const newIds = idsByName(after)
  const topics = names
    .filter((name) => reset || adopted.has(name) || oldIds.get(name) !== newIds.get(name))
    .map((name) => ({ name, topicId: newIds.get(name) }))
  return { offset, reset, topics, partitions }
}

function idsByName(topics: NamesById): ReadonlyMap<string, string> {
  return new Map(Array.from(topics, ([topicId, name]) => [name, topicId]))
}
