import type { TestCluster } from '../../support/cluster.ts'

/** Where the parts of one seed report to. */
export interface Observer {
  /** Fails the seed. The product would catch a thrown error. */
  readonly violate: (message: string) => void
  readonly count: (what: string) => void
  /** Absent unless the seed is traced. */
  readonly trace: ((line: string) => void) | undefined
}

export function observerOf(
  cluster: TestCluster,
  violate: Observer['violate'],
  print: Observer['trace'],
): Observer & { readonly counts: Readonly<Record<string, number>> } {
  const counts: Record<string, number> = {}
  const count = (what: string): void => void (counts[what] = (counts[what] ?? 0) + 1)
  return { violate, counts, count, trace: print && tracer(cluster, print) }
}

/** Before each line, it prints the partitions that have changed. A timer for that would change the run. */
function tracer(cluster: TestCluster, print: (line: string) => void): (line: string) => void {
  const last = new Map<string, string>()
  return (line) => {
    const time = cluster.clock.now().toFixed(1).padStart(9)
    for (const row of cluster.active === undefined ? [] : cluster.image.partitions) {
      const {
        topicId,
        partitionId,
        leader,
        leaderEpoch,
        replicas,
        isr,
        eligibleLeaderReplicas,
        lastKnownElr,
      } = row
      const empty = cluster.image.emptyReplicas.get([topicId, partitionId])?.replicas
      const state = JSON.stringify({
        leader,
        leaderEpoch,
        replicas,
        isr,
        eligibleLeaderReplicas,
        lastKnownElr,
        empty,
      })
      const key = `shard-${topicId}-${partitionId}`
      if (state !== last.get(key)) print(`${time} ${key} is ${state}`)
      last.set(key, state)
    }
    print(`${time} ${line}`)
  }
}
