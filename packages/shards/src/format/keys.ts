import { type PartitionName, rememberKeys } from '@quorate/broker/internal-shards'

/** The key of a replica in the storage. A topic's id is never reused, although its name can be. */
export const keyOf: (partition: PartitionName) => string = rememberKeys(
  (topicId, partitionId) => `shard-${topicId}-${partitionId}`,
)

/** Undefined for a key that {@link keyOf} has not made. */
export function partitionOfKey(key: string): PartitionName | undefined {
  const [, topicId, partitionId] = /^shard-([\w-]{22})-(0|[1-9]\d{0,9})$/.exec(key) ?? []
  return topicId === undefined ? undefined : { topicId, partitionId: Number(partitionId) }
}
