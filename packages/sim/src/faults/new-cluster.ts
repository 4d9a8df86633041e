import type { ClusterOptions } from '../cluster/cluster-options.ts'
import { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { registers } from '../registers/registers.ts'
import type { FaultContext } from './fault-context.ts'
import { messageFaults } from './message-faults.ts'

/**
 * Starts another cluster, and stops it at its first election. The faults of a quorum's first records need one, because a run's first
 * snapshot replaces those records.
 */
export async function electInNewCluster(
  { cluster: { options }, random }: FaultContext,
  more: Pick<ClusterOptions, 'omitsDirectories'>,
): Promise<{ readonly cluster: Cluster; readonly leader: SimulatedNode }> {
  const cluster = new Cluster({
    seed: options.seed,
    ...(options.print && { print: options.print }),
    voters: random.pick([3, 5]),
    observers: 0,
    application: registers,
    namesDirectories: false,
    tuning: { fetchTimeoutMs: 2_000, fetchMaxBytes: random.pick([1, 400, 1_048_576]) },
    network: messageFaults({ minDelayMs: 0.2, maxDelayMs: 5 }),
    disk: { minSyncMs: 0.1, maxSyncMs: 5 },
    minClockRate: 1,
    clocks: 'between',
    snapshotPaddingBytes: 0,
    largeWriteBytes: 60_000,
    ...more,
  })
  for (const node of cluster.nodes) await node.start()
  await cluster.run(20_000, () => cluster.leader !== undefined)
  return { cluster, leader: cluster.leader! }
}
