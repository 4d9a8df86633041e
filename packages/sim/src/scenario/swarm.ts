import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { RaftTuning, ReadLeaseOptions } from '@quorate/raft'
import type { ClusterOptions } from '../cluster/cluster-options.ts'
import type { FaultName } from '../faults/actions.ts'
import type { CrashOptions, SentKind } from '../faults/crash-after-sending.ts'
import { messageFaults } from '../faults/message-faults.ts'
import type { Reach } from '../reach.ts'
import { chooseFaults, type Profile, profiles } from './profiles.ts'

/** Everything a seed decides. */
export interface SwarmConfiguration {
  readonly profile: Profile
  readonly cluster: Omit<ClusterOptions, 'application' | 'print'>
  readonly crashes: CrashOptions
  /** The faults that may be injected, weighted by repetition. */
  readonly faults: readonly FaultName[]
  /** Share of steps that begin with a fault. */
  readonly faultRate: number
  readonly steps: number
  /** No step begins after this many events. @default no limit */
  readonly maxEvents?: number
  /** No step begins once this holds. With many `steps`, a test gets a situation from any seed. @default never */
  readonly until?: (reach: Reach) => boolean
  /** Mean length of a step, in milliseconds. */
  readonly stepMs: number
  /** Writes a step makes at most. */
  readonly maxWrites: number
  readonly electionTimeoutMs: number
  /** Whether a majority of the bootstrap voters lose their disks at the end. */
  readonly losesMajority: boolean
}

/** An application's constraints on the random configuration. */
interface SwarmLimits {
  readonly profiles: readonly Profile[]
  readonly electionTimeoutsMs: readonly number[]
  /** How slow the slowest clock may run. */
  readonly minClockRate: number
}

const noLimits: SwarmLimits = { profiles, electionTimeoutsMs: [20, 150, 1_000, 1_000], minClockRate: 0.8 }

/**
 * Decides what happens to the cluster of `seed`. Not everything at once: a random subset of faults goes deeper than all of them, and
 * bugs hide in the ratio of faults to elections and of syncs to messages (swarm testing, Groce et al. 2012).
 */
export function swarm(seed: number, limits = noLimits): SwarmConfiguration {
  const random = seededRandom(seed)
  const profile = limits.profiles[seed % limits.profiles.length] as Profile
  const electionTimeoutMs = random.pick(limits.electionTimeoutsMs)
  const shared = {
    profile,
    electionTimeoutMs,
    faults: chooseFaults(profile, random),
    faultRate:
      profile === 'flapping' || profile === 'parted'
        ? 0
        : random.between(profile === 'leases' ? 0.6 : 0.1, 1),
    ...chooseSteps(profile, electionTimeoutMs, random),
    maxWrites: random.pick([1, 3, 10]),
    losesMajority: true,
  }
  const cluster = chooseCluster(seed, profile, electionTimeoutMs, limits, random)
  const crashes = chooseCrashes(profile, electionTimeoutMs, random)
  return { ...shared, cluster: { ...cluster, pipeliningRate: random.pick([0, 0.7, 1]) }, crashes }
}

/** A run with a lying node. Voters do not change and there are no leases: both trust what peers say. */
export function swarmOfLiar(seed: number): SwarmConfiguration {
  const configuration = swarm(seed, { ...noLimits, profiles: ['two-leaders', 'crashes'] })
  const { readLease: _, ...tuning } = configuration.cluster.tuning
  const cluster = { ...configuration.cluster, tuning, hasLiar: true }
  return { ...configuration, cluster, steps: Math.ceil(configuration.steps / 2), losesMajority: false }
}

/** Faults that need time to take effect get fewer and longer steps. */
function chooseSteps(
  profile: Profile,
  electionTimeoutMs: number,
  random: SeededRandom,
): Pick<SwarmConfiguration, 'steps' | 'stepMs'> {
  if (profile === 'leases') return { steps: 40 + random.upTo(40), stepMs: 7 * electionTimeoutMs }
  if (profile === 'sessions')
    return { steps: 40 + random.upTo(60), stepMs: electionTimeoutMs * random.pick([1, 4]) }
  if (profile === 'joining')
    return { steps: 40 + random.upTo(80), stepMs: electionTimeoutMs * random.pick([1, 3]) }
  const factors = profile === 'disks' ? [3, 6] : profile === 'membership' ? [0.5, 3, 6] : [0.1, 0.5, 3, 6]
  return { steps: 80 + random.upTo(150), stepMs: electionTimeoutMs * random.pick(factors) }
}

/** A lease whose drift bound equals the actual clock drift. */
function chooseLease(
  profile: Profile,
  electionTimeoutMs: number,
  minClockRate: number,
  random: SeededRandom,
): ReadLeaseOptions {
  const durationMs = electionTimeoutMs * random.pick(profile === 'leases' ? [1, 2] : [0.5, 1, 2])
  return { durationMs, maxClockDriftRatio: 1 / minClockRate ** 2 - 1 }
}

/** How slow the slowest clock runs; the fastest is as much faster. */
function chooseClockRate(profile: Profile, random: SeededRandom): number {
  if (profile === 'leases') return random.pick([0.8, 0.8, 1])
  return profile === 'swarm' && random.chance(0.4) ? 0.8 : 1
}

/** A process that crashes after every fourth message of any kind makes no progress, so the rate is lower then. */
function chooseCrashes(profile: Profile, electionTimeoutMs: number, random: SeededRandom): CrashOptions {
  const kinds = ['granted-vote', 'vote-request', 'fetch', 'batches'] as const
  const after: SentKind = random.pick(profile === 'crashes' ? kinds : ['anything', ...kinds])
  const maxRate = after === 'anything' ? 0.05 : 0.3
  const isCalm = profile === 'flapping' || profile === 'parted' || profile === 'leases'
  const isExempt = isCalm || (profile === 'swarm' && random.chance(0.5))
  const rate = isExempt ? 0 : random() * random() * maxRate
  const snapshotRate = isCalm ? 0 : random.pick([0, 0, 0.3])
  return { after, rate, snapshotRate, absenceMs: electionTimeoutMs * random.pick([0.02, 0.2, 1]) }
}

function chooseCluster(
  seed: number,
  profile: Profile,
  electionTimeoutMs: number,
  limits: SwarmLimits,
  random: SeededRandom,
): SwarmConfiguration['cluster'] {
  const isCalm = profile === 'flapping' || profile === 'parted'
  const isSwarm = profile === 'swarm'
  const isLeased = profile === 'leases'
  const isJoining = profile === 'joining'
  // A sync is either fast or as slow as an election, so that undurable state races with other nodes' decisions. A lease is
  // shorter than that, so an election during it needs fast syncs.
  const shares = isLeased ? [0.005, 0.02] : [0.005, 0.05, 0.5]
  const maxSyncMs = electionTimeoutMs * random.pick(shares)
  const maxDelayMs = electionTimeoutMs * Math.min(0.3, random.pick(shares))
  const minClockRate = Math.max(limits.minClockRate, chooseClockRate(profile, random))
  const hasLease = isLeased || random.chance(0.5)
  return {
    seed: seed + 1,
    voters: isSwarm ? 1 + random.upTo(7) : random.pick([3, 3, 5]),
    namesDirectories: !isJoining && random.chance(0.3),
    // A disk can be mistaken for another only if voters are named by id alone.
    omitsDirectories: random.chance(0.3),
    observers:
      profile === 'membership'
        ? 1 + random.upTo(3)
        : isSwarm && random.chance(0.5)
          ? random.upTo(6)
          : random.upTo(2),
    tuning: {
      electionTimeoutMs,
      fetchTimeoutMs: 2 * electionTimeoutMs,
      fetchMaxWaitMs: electionTimeoutMs / 2,
      requestTimeoutMs: electionTimeoutMs,
      electionJitterMs: electionTimeoutMs / (isLeased ? 20 : random.pick([5, 20])),
      electionBackoffMaxMs: electionTimeoutMs,
      retryBackoffMs: electionTimeoutMs / 20,
      outcomeTimeoutMs: electionTimeoutMs * random.pick([0.5, 10]),
      ...(isJoining || random.chance(0.5)
        ? { fetchMaxBytes: random.pick(isJoining ? [1, 30] : [1, 30, 200]) }
        : {}),
      maxSessions: random.pick([1, 2, 10]),
      ...(random.chance(0.5) ? { maxBundleBytes: random.pick([1, 60]) } : {}),
      ...(random.chance(0.5) ? { tailCacheBytes: random.pick([1, 500]) } : {}),
      ...(hasLease ? { readLease: chooseLease(profile, electionTimeoutMs, minClockRate, random) } : {}),
      ...(random.chance(0.2) ? { maxUncommittedBytes: 1_000 } : {}),
      ...chooseSnapshots(electionTimeoutMs, random),
    },
    network: messageFaults({
      minDelayMs: 0.1,
      maxDelayMs: isCalm ? 1 : 0.2 + maxDelayMs,
      stragglerRate: isSwarm && random.chance(0.3) ? 0.05 : 0,
      stragglerDelayMs: 5 * electionTimeoutMs,
      lossRate: isCalm || random.chance(0.5) ? 0 : random() * random() * 0.3,
      duplicationRate: isCalm || random.chance(0.5) ? 0 : random() * 0.5,
      corruptionRate: random.pick([0, 0, 0.05]),
    }),
    disk: { minSyncMs: 0.05, maxSyncMs: isCalm ? 1 : 0.1 + maxSyncMs },
    snapshotPaddingBytes: random.pick([0, 0, 300]),
    minClockRate,
    clocks: isLeased || random.chance(0.3) ? 'extreme' : 'between',
  }
}

/** Most clusters take snapshots constantly, so that a returning node finds the log compacted. */
function chooseSnapshots(electionTimeoutMs: number, random: SeededRandom): Partial<RaftTuning> {
  if (random.chance(0.3)) return {}
  return {
    snapshotIntervalBytes: random.pick([100, 500, 2_000]),
    snapshotIntervalMs: electionTimeoutMs * random.pick([5, 100]),
    snapshotRetainCount: random.pick([1, 2, 3]),
    snapshotFetchMaxBytes: random.pick([20, 100, 10_000]),
    ...(random.chance(0.3)
      ? { snapshotFetchBytesPerSecond: Math.ceil(random.pick([100_000, 1_000_000]) / electionTimeoutMs) }
      : {}),
  }
}
