export interface Topic {
  readonly topicId: string
  readonly partitionCount: number
}

/** Partition numbers in ascending order, by topic id. No list is empty. */
export type Assignment = ReadonlyMap<string, readonly number[]>

export interface Assignee {
  readonly memberId: string
  readonly instanceId: string | null
  /** The result of the previous run. It may name partitions that no longer exist, or that another member has too. */
  readonly target: Assignment
}

/** Members with the same subscription. Most groups have one cohort, which keeps the cost independent of members times topics. */
export interface Cohort {
  readonly topics: readonly Topic[]
  /** At least one. */
  readonly members: readonly Assignee[]
}

/** Gives every partition of the subscribed topics to one of its subscribers. @returns each member's share, by member id */
export type Assignor = (cohorts: readonly Cohort[]) => ReadonlyMap<string, Assignment>

export function isSameAssignment(a: Assignment, b: Assignment): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, partitions] of a) if (!isSameList(partitions, b.get(topicId) ?? [])) return false
  return true
}

export function isSameList<Item>(a: readonly Item[], b: readonly Item[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index])
}
