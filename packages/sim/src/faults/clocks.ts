import type { Cluster } from '../cluster/cluster.ts'

/** Sets all wall clocks to one time for good. It is later than any that a clock has shown, so no log is ahead of it. */
export function synchronizeClocks({ nodes, time }: Cluster): void {
  const offsets = nodes.map(
    ({ clockFault: { rate }, maxWallOffsetMs }) => Math.max(0, rate - 1) * time.nowMs + maxWallOffsetMs,
  )
  for (const { clockFault } of nodes) clockFault.syncedOffsetMs = Math.max(...offsets)
}
