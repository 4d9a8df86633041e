import type { NetworkPartitionName } from '../brokers/network-partitions.ts'
import type { reachNames } from '../reach.ts'
import type { ApplicationName } from './run.ts'

/** A mode has the name of its application, and of its list of coverage events. */
export type ModeName = keyof typeof reachNames

/** The flag of each mode but Raft's, which is the default. If several are given, the last of this table applies. */
export const modeFlags: Readonly<
  Record<Exclude<ModeName, 'registers'>, { readonly flag: string; readonly description: string }>
> = {
  stores: { flag: '--store', description: 'simulate stores instead of registers' },
  instances: {
    flag: '--coordination',
    description: 'simulate coordination: locks, leader election and configuration',
  },
  client: { flag: '--client', description: 'simulate the clients of a store whose nodes restart and change' },
  fleet: { flag: '--fleet', description: 'simulate a fleet, and clients that follow its rows' },
  brokers: { flag: '--cluster', description: 'simulate controllers and brokers' },
  liar: { flag: '--liar', description: "alter one node's messages, then clone or roll back a voter's disk" },
  'shared-log': {
    flag: '--shared-log',
    description: 'simulate stores on a shared log, with and without `listen`',
  },
  records: {
    flag: '--records',
    description: 'simulate controllers and brokers with records, producers and consumers',
  },
  transactions: {
    flag: '--transactions',
    description: "simulate brokers with Kafka's transactions and a KIP-848 group",
  },
}

/** What a command line selects. */
export interface Mode {
  readonly name: ModeName
  readonly application: ApplicationName
  /** The arguments that select it. */
  readonly flags: readonly string[]
}

/** The mode `name`, or with `partition` its variant that has no other fault. */
export function modeOf(name: ModeName, partition?: NetworkPartitionName): Mode {
  const flags = name === 'registers' ? [] : [modeFlags[name].flag]
  if (partition === undefined) return { name, application: name, flags }
  const application: ApplicationName = name === 'records' ? `records-${partition}` : partition
  return { name, application, flags: [...flags, '--partition', partition] }
}

/** What `--all` runs. */
export const allModes: readonly Mode[] = ['registers', ...Object.keys(modeFlags)].map((name) =>
  modeOf(name as ModeName),
)
