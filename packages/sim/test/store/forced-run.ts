import { messageFaults } from '../../src/faults/message-faults.ts'
import type { ReachName } from '../../src/reach.ts'
import { runScenario, type ScenarioReport } from '../../src/scenario/scenario.ts'
import { type ForcedStores, stores } from '../../src/store/stores.ts'
import { noFaults } from '../no-faults.ts'

/**
 * Runs three stores under faults that leave them a leader most of the time, so that every feature makes progress. The faults and the
 * workload continue until each of `awaited` has happened, so the seed decides only how long that takes.
 *
 * Do not await the end of a purge: under this workload, it may not finish before the faults end.
 */
export function runForced(
  seed: number,
  forced: ForcedStores,
  awaited: readonly ReachName[],
): Promise<ScenarioReport> {
  const electionTimeoutMs = 1_000
  const tuning = { ...noFaults.tuning, electionTimeoutMs, snapshotIntervalBytes: 20_000 }
  // On a faster network, fewer batches share a fetch, and a run has several times the events.
  const network = messageFaults({ minDelayMs: 2, maxDelayMs: 20 })
  return runScenario(seed, {
    application: (options) => stores(options, forced),
    configure: () => ({
      profile: 'crashes',
      cluster: { ...noFaults, seed: seed + 1, observers: 0, tuning, network },
      crashes: { after: 'anything', rate: 0, snapshotRate: 0, absenceMs: 0 },
      faults: ['killAndStart', 'killAndStartLeader', 'pauseBriefly', 'transfer', 'startAll'],
      faultRate: 0.15,
      steps: Infinity,
      maxEvents: 300_000,
      until: (reach) => awaited.every((name) => reach[name] > 0),
      stepMs: 300,
      maxWrites: 1,
      electionTimeoutMs,
      losesMajority: false,
    }),
  })
}
