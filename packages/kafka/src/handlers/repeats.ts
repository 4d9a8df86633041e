/**
 * Groups the partitions of a request by topic and number, in the order in which they first appear. As in Kafka, a response has one
 * entry for a partition however often the request names it.
 */
export function groupRepeats<Topic, Partition>(
  topics: readonly Topic[],
  topicKey: (topic: Topic) => string,
  partitionsOf: (topic: Topic) => readonly Partition[],
  partitionKey: (partition: Partition) => number,
): { readonly topic: Topic; readonly partitions: readonly (readonly Partition[])[] }[] {
  return Array.from(Map.groupBy(topics, topicKey).values(), (same) => ({
    topic: same[0]!,
    partitions: [
      ...Map.groupBy(
        same.length === 1 ? partitionsOf(same[0]!) : same.flatMap(partitionsOf),
        partitionKey,
      ).values(),
    ],
  }))
}
