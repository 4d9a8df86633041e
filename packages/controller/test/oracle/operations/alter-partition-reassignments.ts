import type { Partition } from '../../../src/state/partition.ts'
import { coded } from '../answers.ts'
import type { Operation, World } from '../operation.ts'
import { namedPartition } from './partitions.ts'
import { replicas } from './topics.ts'

function isMoving({ addingReplicas, removingReplicas }: Partition): boolean {
  return addingReplicas.length + removingReplicas.length > 0
}

function movingPartition({ image, random }: World): { topic: string; partitionId: number } | undefined {
  const moving = Array.from(image.partitions).filter(isMoving)
  if (moving.length === 0) return undefined
  const { topicId, partitionId } = random.pick(moving)
  return { topic: image.topics.get(topicId)!.name, partitionId }
}

/**
 * Whether a reassignment to `target` avoids a documented difference. When one overlaps another, Kafka replaces the earlier lists of
 * added and removed replicas only with lists that are not empty, and never counts a replica as added twice.
 */
function isComparable(before: Partition, target: readonly number[]): boolean {
  const { replicas: current, addingReplicas, removingReplicas } = before
  const kept = addingReplicas.filter((id) => target.includes(id))
  const adds = target.some((id) => !current.includes(id))
  const removes = current.some((id) => !target.includes(id))
  return kept.length === (adds ? 0 : addingReplicas.length) && (removes || removingReplicas.length === 0)
}

export const alterPartitionReassignments: Operation = {
  weight: 4,
  request(world) {
    const { random } = world
    const { topic, partitionId } =
      (random.chance(0.4) ? movingPartition(world) : undefined) ?? namedPartition(world)
    const [{ topicId } = { topicId: '' }] = world.image.topics.where({ name: topic })
    const before = world.image.partitions.get([topicId, partitionId])
    const targets = Array.from({ length: 5 }, () => replicas(world, 1 + random.upTo(3)))
    const target = targets.find((candidate) => before === undefined || isComparable(before, candidate))
    const cancels = random.chance(before !== undefined && isMoving(before) ? 0.3 : 0.1)
    const partition = { partitionIndex: partitionId, replicas: cancels ? null : (target ?? null) }
    return {
      topics: [{ name: topic, partitions: [partition] }],
      allowReplicationFactorChange: random.chance(0.8),
    }
  },
  ours(controller, request) {
    const answer = controller.run('alterPartitionReassignments', request) as {
      readonly topics: readonly { readonly name: string; readonly partitions: readonly object[] }[]
    }
    const { allowReplicationFactorChange } = request as { readonly allowReplicationFactorChange: boolean }
    return {
      allowReplicationFactorChange,
      errorCode: 'NONE',
      responses: answer.topics.map(({ name, partitions }) => ({ name, partitions: coded(partitions) })),
    }
  },
}
