import { swarmOfSessions } from '../coordination/swarm.ts'
import type { Profile } from '../scenario/profiles.ts'
import type { SwarmConfiguration } from '../scenario/swarm.ts'

/** The run profiles, weighted by repetition. Disk and voter faults must not affect brokers either. */
const profiles: readonly Profile[] = [
  ...Array.from({ length: 6 }, () => 'sessions' as const),
  ...Array.from({ length: 4 }, () => 'disks' as const),
  'swarm',
  'swarm',
  'flapping',
  'two-leaders',
  'membership',
  'membership',
  'joining',
]

/**
 * The configuration of `seed` for controllers and brokers: like that for coordination, which also has sessions, but with more
 * observers.
 */
export function swarmOfBrokers(seed: number): SwarmConfiguration {
  const { cluster, crashes, faults, ...configuration } = swarmOfSessions(seed, profiles)
  // Snapshots in many chunks, so that faults hit their transfers.
  const tuning = seed % 2 === 0 ? { ...cluster.tuning, snapshotFetchMaxBytes: 300 } : cluster.tuning
  const isOfDisks = configuration.profile === 'disks'
  return {
    ...configuration,
    // Few nodes fetch a snapshot or old batches here, so a larger share of them must crash.
    crashes: isOfDisks ? { ...crashes, snapshotRate: 0.15 } : crashes,
    faults: isOfDisks ? [...faults, 'misdirect'] : faults,
    cluster: { ...cluster, tuning, observers: 2 + (seed % 3) },
  }
}

/** The configuration of `seed` for a run with one network partition and no random faults. */
export function swarmOfParted(seed: number): SwarmConfiguration {
  const { cluster, ...configuration } = swarmOfSessions(seed, ['parted'])
  return { ...configuration, cluster: { ...cluster, voters: 3, observers: 2 + (seed % 3) } }
}

/** The configuration of `seed` for a run with power cuts or lagging images, and no random faults: three to five brokers. */
export function swarmOfPowerCuts(seed: number): SwarmConfiguration {
  const { cluster, ...configuration } = swarmOfParted(seed)
  return { ...configuration, cluster: { ...cluster, observers: cluster.observers + 1 } }
}

/**
 * What `seed` decides for brokers with records: shorter runs with more crashes, since partitions fail over and recover only when
 * a process ends. Faults of the metadata's snapshots are left to {@link swarmOfBrokers}.
 */
export function swarmOfRecords(seed: number): SwarmConfiguration {
  const { cluster, faults, ...configuration } = swarmOfSessions(seed, [
    'sessions',
    'sessions',
    'sessions',
    'crashes',
    'disks',
    'swarm',
  ])
  return {
    ...configuration,
    steps: Math.min(configuration.steps, 40),
    faultRate: Math.max(configuration.faultRate, 0.4),
    faults: [...faults, ...Array.from({ length: 8 }, () => 'killAndStart' as const)],
    maxWrites: 1,
    cluster: {
      ...cluster,
      voters: Math.min(cluster.voters, 3),
      observers: 3 + (seed % 2),
      tuning: { ...cluster.tuning, snapshotIntervalBytes: 50_000 },
    },
  }
}
