import { seededRandom } from '@quorate/base/testing'
import { Cluster } from '../cluster/cluster.ts'
import { synchronizeClocks } from '../faults/clocks.ts'
import { drills } from '../faults/drills.ts'
import { messageFaults } from '../faults/message-faults.ts'
import { runDrill, stopIfAllowed } from '../scenario/diagnosis.ts'
import { reportOf, type ScenarioReport } from '../scenario/scenario.ts'
import { stores } from './stores.ts'

/** In the order in which consecutive seeds run them. */
export const drillNames = Object.keys(drills) as readonly (keyof typeof drills)[]

/** One drill on a store without other faults. Few runs with random faults end healthy enough for one. @throws Violation */
export async function runDrillAlone(seed: number): Promise<ScenarioReport> {
  const cluster = new Cluster({
    seed,
    voters: seed % 3 === 2 ? 5 : 3,
    observers: 0,
    application: stores,
    namesDirectories: true,
    tuning: { fetchTimeoutMs: 2_000 },
    network: messageFaults({ minDelayMs: 0.2, maxDelayMs: 1 }),
    disk: { minSyncMs: 0.1, maxSyncMs: 1 },
    minClockRate: 0.8,
    clocks: 'between',
    snapshotPaddingBytes: 0,
  })
  cluster.application.heal!()
  synchronizeClocks(cluster)
  for (const node of cluster.nodes) await node.start()
  await cluster.run(20_000)
  const context = { cluster, random: seededRandom(seed), electionTimeoutMs: 1_000 }
  await runDrill(context, drillNames[seed % drillNames.length]!)
  await stopIfAllowed(context)
  return reportOf(seed, 'parted', cluster)
}
