/** A line of a group member. All members read the same monotonic clock. */
export interface MemberEvent {
  readonly member: string
  readonly time: number
  /** `confirmed`: the coordinator accepted a commit that the member began at `time`. `released`: revoked or lost. */
  readonly kind: 'assigned' | 'confirmed' | 'released'
  readonly partitions: readonly string[]
}

interface Tenure {
  readonly member: string
  readonly partition: string
  readonly from: number
  to: number
}

/**
 * Finds partitions with two owners. A member can be fenced without knowing it, so it counts as an owner only from its assignment
 * callback to the last commit that the coordinator accepted before the release. Each member's events must be in order.
 *
 * @returns the violations, and how many confirmed assignments were compared
 */
export function checkOwnership(events: readonly MemberEvent[]): {
  readonly violations: string[]
  readonly assignments: number
} {
  const tenures: Tenure[] = []
  for (const [member, own] of Map.groupBy(events, (event) => event.member)) {
    const owned = new Map<string, Tenure>()
    for (const { kind, time, partitions } of own) {
      if (kind === 'confirmed') for (const tenure of owned.values()) tenure.to = time
      for (const partition of partitions) {
        owned.delete(partition)
        if (kind !== 'assigned') continue
        owned.set(partition, { member, partition, from: time, to: time })
        tenures.push(owned.get(partition)!)
      }
    }
  }
  const confirmed = tenures.filter(({ from, to }) => to > from).toSorted((a, b) => a.from - b.from)
  const violations: string[] = []
  const latest = new Map<string, Tenure>()
  for (const tenure of confirmed) {
    const { partition, member, from, to } = tenure
    const other = latest.get(partition)
    if (other !== undefined && other.to > from)
      violations.push(
        `two owners: ${member} got ${partition} at ${from}, and ${other.member} had it until ${other.to}`,
      )
    if (other === undefined || other.to < to) latest.set(partition, tenure)
  }
  return { violations, assignments: confirmed.length }
}
