import type { Image } from '@quorate/store'
import type { cluster } from '../../state/cluster.ts'
import { topicNamed } from '../topics/find-topic.ts'
import { beforeAll } from '../../state/packed/partition-rows.ts'
import type { Partition, PartitionKey } from '../../state/partition.ts'

/** Selects partitions of a topic. */
export interface TopicPartitions {
  readonly name: string
  readonly partitionIndexes: readonly number[]
}

/**
 * Yields the partitions with a reassignment in progress, with their adding and removing replicas: the given ones, or all. The
 * scan is lazy; in a large cluster, yield to the event loop between items.
 */
export function* listPartitionReassignments(
  { topics, partitions }: Pick<Image<typeof cluster>, 'topics' | 'partitions'>,
  asked?: readonly TopicPartitions[],
): Generator<Partition & { readonly topic: string }, void, undefined> {
  const { rows } = partitions
  for (const { name, partitionIndexes } of asked ?? []) {
    const topicId = topicNamed({ topics }, name)?.topicId
    for (const partitionId of topicId === undefined ? [] : partitionIndexes) {
      const partition = rows.get([topicId!, partitionId])
      if (partition && partition.addingReplicas.length + partition.removingReplicas.length > 0)
        yield { ...partition, topic: name }
    }
  }
  if (asked !== undefined || rows.reassigning === 0) return
  for (let after: PartitionKey | undefined = beforeAll; after !== undefined;) {
    const slice: ReturnType<typeof rows.those> = rows.those('isReassigning', after)
    for (const partition of slice.partitions)
      yield { ...partition, topic: topics.get(partition.topicId)!.name }
    after = slice.next
  }
}
