import { brokers } from '../brokers/brokers.ts'
import type { NetworkPartitionName } from '../brokers/network-partitions.ts'
import { parted } from '../brokers/parted.ts'
import { swarmOfBrokers, swarmOfParted, swarmOfPowerCuts, swarmOfRecords } from '../brokers/swarm.ts'
import { addReach, type Reach } from '../reach.ts'
import { runBursts } from '../client/bursts/scenario.ts'
import { runClients } from '../client/scenario.ts'
import { instances } from '../coordination/instances.ts'
import { runFleet } from '../fleet/scenario.ts'
import { handlers } from '../handlers/scenario.ts'
import { laggingImages } from '../records/lagging-images.ts'
import { powerCuts } from '../records/power-cuts.ts'
import { records, undisturbedRecords } from '../records/records.ts'
import { swappedDisks } from '../records/swapped-disks.ts'
import { linkChoices, withLimitedLinks } from '../scenario/limited-links.ts'
import { swarm, swarmOfLiar } from '../scenario/swarm.ts'
import { registers } from '../registers/registers.ts'
import { swarmOfInstances } from '../coordination/swarm.ts'
import { runScenario, type ScenarioOptions, type ScenarioReport } from '../scenario/scenario.ts'
import { runDrillAlone } from '../store/drill-scenario.ts'
import { hasHandlerFaults } from '../store/handler-faults.ts'
import { stores, swarmOfStores } from '../store/stores.ts'
import { transactions } from '../transactions/transaction-plane.ts'
import { runOnSharedLog } from '../shared-log/scenario.ts'

const runOf = (name: NetworkPartitionName, open?: Parameters<typeof parted>[1]): ScenarioOptions => ({
  application: parted(name, open),
  configure: swarmOfParted,
})

const storeSwarm = { application: stores, configure: withLimitedLinks(swarmOfStores, linkChoices.stores) }

/** A seed with faults of handlers first runs a cluster that has no others. Only there do the bounds of those faults hold. */
async function runStores(seed: number, print?: (line: string) => void): Promise<ScenarioReport> {
  const printing = print && { print }
  const first = hasHandlerFaults(seed) ? await runScenario(seed, { ...handlers, ...printing }) : undefined
  const report = await runScenario(seed, { ...storeSwarm, ...printing })
  return first === undefined ? report : joined(first, report)
}

/** A seed of the clients first runs their bursts, in a cluster with small limits. */
async function runAllClients(seed: number, print?: (line: string) => void): Promise<ScenarioReport> {
  return joined(await runBursts(seed, print), await runClients(seed, print))
}

function joined(first: ScenarioReport, report: ScenarioReport): ScenarioReport {
  addReach(report.reach, first.reach)
  return {
    ...report,
    virtualMs: first.virtualMs + report.virtualMs,
    events: first.events + report.events,
    traceHash: `${first.traceHash}+${report.traceHash}`,
  }
}

/** What can run on the nodes, by name; controllers and brokers also by the partition that the run is about. */
export const applications = {
  registers: { application: registers, configure: withLimitedLinks(swarm, linkChoices.registers) },
  liar: { application: registers, configure: swarmOfLiar },
  stores: { instead: runStores },
  handlers,
  drills: { instead: runDrillAlone },
  'shared-log': { instead: runOnSharedLog },
  instances: { application: instances, configure: swarmOfInstances },
  client: { instead: runAllClients },
  bursts: { instead: runBursts },
  fleet: { instead: runFleet },
  brokers: { application: brokers, configure: withLimitedLinks(swarmOfBrokers, linkChoices.brokers) },
  'lone-broker': runOf('lone-broker'),
  'between-brokers': runOf('between-brokers'),
  'from-controllers': runOf('from-controllers'),
  'from-active-controller': runOf('from-active-controller'),
  records: {
    application: records,
    configure: (seed) => {
      if (seed % 4 === 0) return { ...swarmOfPowerCuts(seed), application: powerCuts }
      if (seed % 8 === 6) return { ...swarmOfPowerCuts(seed), application: swappedDisks }
      return seed % 8 === 2 ? { ...swarmOfPowerCuts(seed), application: laggingImages } : swarmOfRecords(seed)
    },
  },
  /** Only the seeds of `records` that swap disks, for the injected bugs that need those. */
  volumes: { application: swappedDisks, configure: swarmOfPowerCuts },
  transactions: { application: transactions, configure: swarmOfRecords },
  'records-lone-broker': runOf('lone-broker', undisturbedRecords),
  'records-between-brokers': runOf('between-brokers', undisturbedRecords),
  'records-from-controllers': runOf('from-controllers', undisturbedRecords),
  'records-from-active-controller': runOf('from-active-controller', undisturbedRecords),
} satisfies Readonly<Record<string, ScenarioOptions>>

/** One of {@link applications}. */
export type ApplicationName = keyof typeof applications

/** The result of one seed. */
export type RunResult =
  | {
      readonly seed: number
      readonly events: number
      /** Simulated time. */
      readonly virtualMs: number
      readonly reach: Reach
    }
  | FailedSeed

/** A seed that broke a rule: which, and how. */
export interface FailedSeed {
  readonly seed: number
  readonly message: string
}

/** Runs the cluster that `seed` decides. */
export async function runSeed(seed: number, application: ApplicationName = 'registers'): Promise<RunResult> {
  try {
    const { reach, events, virtualMs } = await runScenario(seed, applications[application])
    return { seed, reach, events, virtualMs }
  } catch (error) {
    return { seed, message: (error as Error).message }
  }
}
