import { brokers } from '../brokers/brokers.ts'
import type { NetworkPartitionName } from '../brokers/network-partitions.ts'
import { parted } from '../brokers/parted.ts'
import { swarmOfBrokers, swarmOfParted, swarmOfPowerCuts, swarmOfRecords } from '../brokers/swarm.ts'
import type { Reach } from '../reach.ts'
import { instances } from '../coordination/instances.ts'
import { runFleet } from '../fleet/scenario.ts'
import { powerCuts } from '../records/power-cuts.ts'
import { records, undisturbedRecords } from '../records/records.ts'
import { linkChoices, withLimitedLinks } from '../scenario/limited-links.ts'
import { swarm, swarmOfLiar } from '../scenario/swarm.ts'
import { registers } from '../registers/registers.ts'
import { swarmOfInstances } from '../coordination/swarm.ts'
import { runScenario, type ScenarioOptions } from '../scenario/scenario.ts'
import { stores, swarmOfStores } from '../store/stores.ts'
import { transactions } from '../transactions/transaction-plane.ts'
import { runOnSharedLog } from '../shared-log/scenario.ts'

const runOf = (name: NetworkPartitionName, open?: Parameters<typeof parted>[1]): ScenarioOptions => ({
  application: parted(name, open),
  configure: swarmOfParted,
})

/** What can run on the nodes, by name; controllers and brokers also by the partition that the run is about. */
export const applications = {
  registers: { application: registers, configure: withLimitedLinks(swarm, linkChoices.registers) },
  liar: { application: registers, configure: swarmOfLiar },
  stores: { application: stores, configure: withLimitedLinks(swarmOfStores, linkChoices.stores) },
  'shared-log': { instead: runOnSharedLog },
  instances: { application: instances, configure: swarmOfInstances },
  fleet: { instead: runFleet },
  brokers: { application: brokers, configure: withLimitedLinks(swarmOfBrokers, linkChoices.brokers) },
  'lone-broker': runOf('lone-broker'),
  'between-brokers': runOf('between-brokers'),
  'from-controllers': runOf('from-controllers'),
  'from-active-controller': runOf('from-active-controller'),
  records: {
    application: records,
    configure: (seed) =>
      seed % 4 === 0 ? { ...swarmOfPowerCuts(seed), application: powerCuts } : swarmOfRecords(seed),
  },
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
