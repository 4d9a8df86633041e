import { maxPayloadBytes } from '@quorate/base/internal'
import { seededRandom } from '@quorate/base/testing'
import type { SwarmConfiguration } from './swarm.ts'

/** What an application's network may be limited to. Both are small beside its data. */
export interface LinkChoices {
  /** Bytes that a link carries in one election timeout. */
  readonly capacities: readonly number[]
  readonly frameLimits: readonly number[]
  /** Bytes that are added to each snapshot. */
  readonly snapshotPaddingBytes: number
}

/** The choices for each application that runs on limited links. */
export const linkChoices = {
  registers: {
    capacities: [16_000, 32_000, 128_000],
    frameLimits: [8_192, 32_768],
    snapshotPaddingBytes: 50_000,
  },
  stores: {
    capacities: [24_000, 48_000, 128_000],
    frameLimits: [8_192, 32_768, 262_144],
    snapshotPaddingBytes: 0,
  },
  brokers: {
    capacities: [16_000, 32_000, 128_000],
    frameLimits: [4_096, 16_384, 262_144],
    snapshotPaddingBytes: 0,
  },
} as const satisfies Readonly<Record<string, LinkChoices>>

/** The size of the largest write of a register, unless the frame limit is lower. It takes the slowest link three timeouts. */
const largestWriteBytes = 48_000

/** Gives most seeds of `configure` links with a capacity, a frame limit, or both. The others stay as they are. */
export function withLimitedLinks(
  configure: (seed: number) => SwarmConfiguration,
  choices: LinkChoices,
): (seed: number) => SwarmConfiguration {
  return (seed) => {
    const configuration = configure(seed)
    const { cluster, faults, electionTimeoutMs, profile } = configuration
    const random = seededRandom(seed + 0x11e5)
    if (random.chance(0.35)) return configuration
    const hasCapacity = random.chance(0.85)
    const maxFrameBytes = !hasCapacity || random.chance(0.6) ? random.pick(choices.frameLimits) : undefined
    // A leader must stay while a link flaps, so there the first pieces of all followers must cross within a timeout.
    const capacities = profile === 'flapping' ? [1_000_000] : choices.capacities
    const base = random.pick(capacities) / electionTimeoutMs
    const links = {
      sharing: random.pick(['fair', 'fifo'] as const),
      capacities: Array.from({ length: 7 }, () => base * random.pick([1, 1, 2, 8])),
    }
    // The link decides the size of the pieces, and not the tuning.
    const { snapshotFetchMaxBytes: _chunk, snapshotFetchBytesPerSecond: _rate, ...tuning } = cluster.tuning
    const slowdowns = hasCapacity ? Math.ceil(faults.length / 10) : 0
    return {
      ...configuration,
      faults: [...faults, ...Array.from({ length: slowdowns }, () => 'slowLink' as const)],
      cluster: {
        ...cluster,
        tuning,
        ...(hasCapacity && { links }),
        maxFrameBytes,
        largeWriteBytes: Math.min(largestWriteBytes, maxPayloadBytes(maxFrameBytes)),
        snapshotPaddingBytes: cluster.snapshotPaddingBytes + choices.snapshotPaddingBytes,
      },
    }
  }
}
