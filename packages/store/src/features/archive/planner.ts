/* Decides, without any I/O, when a base is due, what has expired, and where a restore begins. Bases are given oldest first. */
import type { PurgeStart } from '../../protocol/history/purge-state.ts'
import type { BaseName, ChunkName } from './format/names.ts'

/** The periods of an archive, in milliseconds. */
export interface Periods {
  readonly retainMs: number
  readonly baseIntervalMs: number
}

/** What decides about the next base. */
export interface BaseFacts extends Pick<Periods, 'baseIntervalMs'> {
  readonly bases: readonly BaseName[]
  readonly run: number
  /** The store's offset. */
  readonly offset: number
  readonly lastPurge: PurgeStart | undefined
  readonly nowMs: number
  /** The segments of the newest base, and the chunks after it. */
  readonly replay?: { readonly segments: number; readonly chunks: number }
}

/** A service that purges after each request gets one base for all the purges within this time. */
const purgeIntervalMs = 60_000

/** A restore reads at most this many chunks, or this many for each segment of its base, which then take about as much room as it does. */
const maxChunks = { least: 3_600, perSegment: 500 }

/** Why a base is due, if one is. */
export function whyBaseIsDue(facts: BaseFacts): 'gap' | 'purge' | 'interval' | 'chunks' | undefined {
  const { bases, run, offset, lastPurge, nowMs, baseIntervalMs } = facts
  const newest = bases.findLast((base) => base.run === run)
  if (newest === undefined) return 'gap'
  // The absolute value keeps a base that was taken by a clock far ahead from suspending new bases until that time.
  const ageMs = Math.abs(nowMs - newest.takenAtMs)
  if (isAfter(lastPurge, newest) && ageMs >= Math.min(purgeIntervalMs, baseIntervalMs)) return 'purge'
  if (offset <= newest.offset) return undefined
  if (ageMs >= baseIntervalMs) return 'interval'
  const { segments = 0, chunks = 0 } = facts.replay ?? {}
  return chunks >= Math.max(maxChunks.least, maxChunks.perSegment * segments) ? 'chunks' : undefined
}

/** Whether there is a purge that `base` does not reflect. */
export function isAfter(purge: PurgeStart | undefined, { offset, timeMs }: BaseName): purge is PurgeStart {
  return (
    purge !== undefined &&
    (purge.offset > offset || (purge.offset === offset && Math.floor(purge.timeMs) > timeMs))
  )
}

/** The bases from which every point after `cutoffMs` can be restored, best first. Everything before the chosen one can be deleted. */
export function floorsOf(bases: readonly BaseName[], cutoffMs: number): BaseName[] {
  return bases.filter(({ takenAtMs }) => takenAtMs <= cutoffMs).toReversed()
}

/**
 * Whether `floor` makes `base` unnecessary. A base of another run at the same offset stays: that run may
 * continue in another log, as after a move, and only its own base can begin it.
 */
export function isBaseExpired(base: BaseName, floor: BaseName): boolean {
  return (
    base.offset < floor.offset ||
    (base.offset === floor.offset && base.run === floor.run && base.takenAtMs < floor.takenAtMs)
  )
}

export function isChunkExpired(
  chunk: Pick<ChunkName, 'offset' | 'position' | 'run'>,
  floor: BaseName,
): boolean {
  return (
    chunk.offset < floor.offset ||
    (chunk.offset === floor.offset && chunk.run === floor.run && chunk.position <= floor.position)
  )
}

/**
 * A base that is still being written has no manifest to name its segments. It fails once it has taken this long, and so it began
 * after every floor was taken, and the base whose segments it shares has not expired.
 */
export function maxBaseMs({ retainMs }: Pick<Periods, 'retainMs'>): number {
  return retainMs / 2
}

/** Retention runs this often. */
export function retentionIntervalMs({ retainMs, baseIntervalMs }: Periods): number {
  return Math.min(3_600_000, retainMs / 4, baseIntervalMs / 4)
}

/**
 * The time by which data that was erased at `erasedAtMs` must have left the bucket. It includes a margin for
 * writing the next base and running retention.
 */
export function erasureDeadlineMs(erasedAtMs: number, periods: Periods): number {
  return erasedAtMs + periods.retainMs + periods.baseIntervalMs + 2 * retentionIntervalMs(periods)
}

/** The last write to restore: by its offset, by its time, or else the latest. */
export type Until = { readonly offset?: number; readonly timeMs?: number }

export function isBeyond(point: { readonly offset: number; readonly timeMs: number }, until: Until): boolean {
  return point.offset > (until.offset ?? Infinity) || point.timeMs > (until.timeMs ?? Infinity)
}

/**
 * The bases at which a restore can begin, best first, and the first base beyond `until`. No base after that
 * one is usable, even with an earlier time, because the log's time can go back.
 */
export function basesFor(
  bases: readonly BaseName[],
  until: Until,
): { readonly usable: BaseName[]; readonly next: BaseName | undefined } {
  const index = bases.findIndex((base) => isBeyond(base, until))
  return { usable: (index < 0 ? bases : bases.slice(0, index)).toReversed(), next: bases[index] }
}
