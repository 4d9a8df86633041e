import type { SeededRandom } from '@quorate/base/testing'
import type { Limits } from '../../src/limits.ts'

/** The settings of one seed. */
export interface Profile {
  /** The servers have a definition, and so the built-in storage and one topic. */
  readonly hasTables: boolean
  /** Of the definition. */
  readonly shards: number
  /** Of the definition. Without it, that has no events, and the seed no subscribers. */
  readonly keepEventsMs: number | undefined
  /** All shards of the first topic begin on the same servers, with the same leader. */
  readonly isAligned: boolean
  /** With 2, the faults also change it for a while. */
  readonly minimum: 1 | 2
  /** It leaves the assumptions, with unclean elections and old disks. Writes may be lost and reads stale, but replicas must converge. */
  readonly mayLose: boolean
  /** Of the second topic, when it is created. */
  readonly replicas: number
  readonly controllers: number
  readonly hasBalancer: boolean
  readonly maxCopiesPerFollower: number
  readonly watching: { readonly watchesPeers: boolean; readonly peerTimeoutMs?: number }
  readonly limits: Partial<Limits>
}

export function drawProfile(random: SeededRandom, hasTables: boolean): Profile {
  const mayLose = random.chance(0.12)
  const keepEventsMs = hasTables ? random.pick([undefined, 1_500, 6_000, Infinity, Infinity]) : undefined
  // Each event repeats its key, so groups and snapshots are larger. A copy could otherwise never keep up with the load.
  const scale = keepEventsMs === undefined ? 1 : 5
  return {
    hasTables,
    shards: 4,
    keepEventsMs,
    isAligned: hasTables && random.chance(0.5),
    minimum: random.chance(0.1) ? 1 : 2,
    mayLose,
    replicas: random.chance(0.15) ? 1 : random.pick([2, 2, 3]),
    controllers: random.chance(0.25) ? 3 : 1,
    hasBalancer: random.chance(0.8),
    maxCopiesPerFollower: random.pick([1, 8]),
    watching: random.pick([
      { watchesPeers: false },
      { watchesPeers: true },
      { watchesPeers: true },
      { watchesPeers: true, peerTimeoutMs: 600 },
    ]),
    // A retained group counts about 500 bytes, or twice that with tables, a mark in a snapshot 12, and a waiting request 2,000.
    limits: {
      ...(random.chance(0.6) && { recentBytes: random.pick([1_500, 4_000]) * (hasTables ? 2 : 1) }),
      ...(random.chance(0.2) && { pinnedBytes: 6_000 * scale }),
      ...(random.chance(0.6) && { pieceBytes: random.pick([150, 600]) * scale }),
      ...(random.chance(0.3) && { groupBytes: hasTables ? 200 : 25 }),
      ...(random.chance(0.2) && { waitingBytes: 30_000 }),
      ...(random.chance(0.5) && { backups: random.pick([1, 2]) }),
      ...(random.chance(0.2) && { copies: 2 }),
    },
  }
}
