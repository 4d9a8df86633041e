import type { Assignee, Assignor } from './assignor.ts'

/**
 * Splits each topic into consecutive ranges, in the same order of members. Topics with the same subscribers and partition count are
 * therefore co-partitioned. Static members come first, by instance id, so that a restart does not move their partitions.
 */
export const range: Assignor = (cohorts) => {
  const ordered = cohorts.flatMap(({ members }) => members).toSorted(compareMembers)
  const rankOf = new Map(ordered.map((member, rank) => [member, rank]))
  const subscribers = new Map<string, { readonly partitionCount: number; readonly ranks: number[] }>()
  for (const { topics, members } of cohorts) {
    const ranks = Int32Array.from(members, (member) => rankOf.get(member)!).toSorted()
    for (const { topicId, partitionCount } of topics) {
      const topic = subscribers.getOrInsertComputed(topicId, () => ({ partitionCount, ranks: [] }))
      // Members beyond the number of partitions get none.
      for (let index = 0; index < Math.min(partitionCount, ranks.length); index++)
        topic.ranks.push(ranks[index]!)
    }
  }
  const shares = ordered.map(() => new Map<string, number[]>())
  for (const [topicId, { partitionCount, ranks }] of subscribers) {
    const sorted = Int32Array.from(ranks).toSorted()
    for (let index = 0, next = 0; next < partitionCount; index++) {
      const end = next + Math.ceil((partitionCount - next) / (sorted.length - index))
      const partitions = []
      while (next < end) partitions.push(next++)
      shares[sorted[index]!]!.set(topicId, partitions)
    }
  }
  return new Map(ordered.map(({ memberId }, rank) => [memberId, shares[rank]!]))
}

function compareMembers(a: Assignee, b: Assignee): number {
  if ((a.instanceId === null) !== (b.instanceId === null)) return a.instanceId === null ? 1 : -1
  return (a.instanceId ?? a.memberId) < (b.instanceId ?? b.memberId) ? -1 : 1
}
