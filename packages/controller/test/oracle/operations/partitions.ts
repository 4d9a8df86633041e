import type { Partition } from '../../../src/state/partition.ts'
import type { World } from '../operation.ts'

/** A partition that is there; undefined if there is none. */
export function somePartition({
  image,
  random,
}: World): (Partition & { readonly topic: string }) | undefined {
  const topics = [...image.topics]
  if (topics.length === 0) return undefined
  const { topicId, name } = random.pick(topics)
  const partitionId = random.upTo(image.partitions.rows.count(topicId))
  return { ...image.partitions.get([topicId, partitionId])!, topic: name }
}

/** A partition as requests name it, seldom one that is not there. */
export function namedPartition(world: World): { readonly topic: string; readonly partitionId: number } {
  const { topic = 'zz', partitionId = 0 } = somePartition(world) ?? {}
  return world.random.chance(0.03)
    ? { topic: 'zz', partitionId }
    : { topic, partitionId: world.random.chance(0.02) ? 999 : partitionId }
}
