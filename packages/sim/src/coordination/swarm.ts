import { messageFaults } from '../faults/message-faults.ts'
import type { Profile } from '../scenario/profiles.ts'
import { type SwarmConfiguration, swarm } from '../scenario/swarm.ts'

/** The assumptions of sessions: clock drift up to a tenth, and a leader timeout well below the session timeout. */
const limits = {
  profiles: [...Array.from({ length: 8 }, () => 'sessions' as const), 'swarm', 'flapping'],
  electionTimeoutsMs: [150, 1_000, 1_000],
  minClockRate: 0.9,
} as const

/** The configuration of `seed` for coordination. */
export function swarmOfInstances(seed: number): SwarmConfiguration {
  return seed % 10 === 3 ? supplantedLeaders(seed) : swarmOfSessions(seed)
}

/** The configuration of `seed` for applications with sessions. Its faults target sessions, not disks. */
export function swarmOfSessions(
  seed: number,
  profiles: readonly Profile[] = limits.profiles,
): SwarmConfiguration {
  const { cluster, crashes, ...configuration } = swarm(seed, { ...limits, profiles })
  // A leader that cannot write cannot end sessions either.
  const { maxUncommittedBytes: _, snapshotIntervalBytes, ...tuning } = cluster.tuning
  // A flapping link needs several nodes.
  const isAlone = seed % 7 === 0 && configuration.profile !== 'flapping'
  return {
    ...configuration,
    // Most faults show their effect only after a session timeout, so leave time before the next one.
    faultRate: configuration.faultRate / (seed % 2 === 0 || isAlone ? 1 : 5),
    // A process that crashes every second never holds a lock.
    crashes: { ...crashes, rate: crashes.rate / 10, snapshotRate: crashes.snapshotRate / 10 },
    cluster: {
      ...cluster,
      // Some clusters have a single voter, which no other node replaces while it is paused.
      voters: isAlone ? 1 : cluster.voters,
      observers: Math.max(1, cluster.observers),
      minClockRate: 0.9,
      // A slightly too long timeout shows only with one clock at the slow limit and the other at the fast one.
      clocks: seed % 3 === 0 ? 'between' : 'extreme',
      tuning: {
        ...tuning,
        ...(snapshotIntervalBytes === undefined ? {} : { snapshotIntervalBytes: 20 * snapshotIntervalBytes }),
        // A node that lags for longer than a session timeout has no session.
        fetchMaxBytes: 10_000,
        snapshotFetchMaxBytes: 10_000,
        snapshotFetchBytesPerSecond: 1_000_000,
      },
    },
    steps: Math.min(configuration.steps, 100),
    stepMs: Math.max(configuration.stepMs, configuration.electionTimeoutMs),
    losesMajority: false,
  }
}

/**
 * Runs in which a deposed leader keeps acting for a while, and nothing else fails. Its own instance may then rely on a renewal
 * while the next leader ends its session.
 */
function supplantedLeaders(seed: number): SwarmConfiguration {
  const electionTimeoutMs = 1_000
  return {
    profile: 'sessions',
    cluster: {
      seed: seed + 1,
      voters: 3,
      observers: 1,
      namesDirectories: true,
      tuning: { electionTimeoutMs, fetchTimeoutMs: 2 * electionTimeoutMs },
      network: messageFaults({ minDelayMs: 0.2, maxDelayMs: 1 }),
      disk: { minSyncMs: 0.1, maxSyncMs: 1 },
      minClockRate: 0.9,
      clocks: 'extreme',
      snapshotPaddingBytes: 0,
    },
    crashes: { after: 'anything', rate: 0, snapshotRate: 0, absenceMs: 0 },
    faults: ['supplantLeader'],
    faultRate: 1,
    steps: 6,
    stepMs: 20 * electionTimeoutMs,
    maxWrites: 1,
    electionTimeoutMs,
    losesMajority: false,
  }
}
