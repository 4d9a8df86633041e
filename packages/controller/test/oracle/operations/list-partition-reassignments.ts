import {
  listPartitionReassignments as list,
  type TopicPartitions,
} from '../../../src/operations/partitions/list-partition-reassignments.ts'
import type { Operation } from '../operation.ts'
import { namedPartition } from './partitions.ts'

export const listPartitionReassignments: Operation = {
  unordered: ['topics', 'partitions'],
  request(world) {
    const { topic, partitionId } = namedPartition(world)
    return { topics: world.random.chance(0.5) ? null : [{ name: topic, partitionIndexes: [partitionId] }] }
  },
  ours({ engine, state }, request) {
    const { topics } = request as { readonly topics: readonly TopicPartitions[] | null }
    const found = Map.groupBy(list(engine.imageOf(state), topics ?? undefined), ({ topic }) => topic)
    return {
      errorCode: 'NONE',
      topics: Array.from(found, ([name, partitions]) => ({
        name,
        partitions: partitions.map(({ partitionId, replicas, addingReplicas, removingReplicas }) => ({
          partitionIndex: partitionId,
          replicas,
          addingReplicas,
          removingReplicas,
        })),
      })),
    }
  },
}
