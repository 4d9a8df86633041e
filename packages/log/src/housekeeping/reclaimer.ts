import { readKeys } from '../database.ts'
import type { Operation } from '../database.ts'
import type { Admission } from '../disk/disk-space.ts'
import { LogError } from '../errors.ts'
import type { KeyBounds } from '../format/keys.ts'
import { liveShare, overlay } from '../storage/extent.ts'
import type { Extent } from '../storage/extent.ts'
import { extentsOf, nextRun, stateOf } from '../storage/log-state.ts'
import { ExtentReader } from '../volume/extent-reader.ts'
import type { StoredLog } from '../volume/stored-log.ts'
import { rangesOf } from '../volume/summary-codec.ts'
import { recordOverheadBytes } from '../volume/volume.ts'
import type { Volume } from '../volume/volume.ts'
import { chunkOf, putChunk } from '../writing/encode-chunks.ts'
import type { GroupWriter } from '../writing/group-writer.ts'
import type { VolumeDisk } from '../writing/volume-disk.ts'

const mebibyte = 1024 * 1024

/** Which segments a pass frees. */
export interface ReclaimPolicy {
  /** Segments in which at most this share is still needed. The rest of them is copied to the active segment. */
  readonly maxLiveShare: number
  /** The pass does nothing unless it frees this much. */
  readonly minBytes: number
  readonly includesActive: boolean
}

/** Under load, only nearly dead segments are worth it: retention will probably drop the rest of the others soon. */
export const policies = {
  underLoad: { maxLiveShare: 0.1, minBytes: 96 * mebibyte, includesActive: false },
  periodic: { maxLiveShare: 0.6, minBytes: 0, includesActive: true },
  requested: { maxLiveShare: 0.9, minBytes: 0, includesActive: true },
} as const satisfies Record<string, ReclaimPolicy>

// Appends wait during a step, so these bound their delay.
const maxMovedBytes = 4 * mebibyte
const maxDeletedKeys = 16_384
/** Bounds the extra disk space that the copies need before their originals are freed. */
const maxBytesOfRound = 256 * mebibyte

/** Dependencies of a {@link Reclaimer}. */
export interface ReclaimerParts {
  readonly volume: Volume
  readonly writer: GroupWriter
  readonly disk: VolumeDisk
  readonly admission: Admission | undefined
}

/**
 * Frees the space of storage segments that are mostly dead. It copies what is still needed to the active segment, writes
 * a summary that no longer lists the old segments, deletes their keys and compacts their range. A crash at any point
 * leaves either both copies or keys that the summary marks for deletion.
 */
export class Reclaimer {
  readonly #parts: ReclaimerParts
  #passes: Promise<unknown> = Promise.resolve()
  #running = 0
  #stopped = false

  constructor(parts: ReclaimerParts) {
    this.#parts = parts
  }

  get isRunning(): boolean {
    return this.#running > 0
  }

  /** Runs a pass after the current one. @throws LOG_DISK_FULL, LOG_CORRUPT (a segment was left), LOG_FAILED, LOG_IO */
  reclaim(policy: ReclaimPolicy): Promise<void> {
    this.#running += 1
    const pass = this.#passes.then(() => this.#pass(policy)).finally(() => (this.#running -= 1))
    // The caller gets the error; the next pass only waits for its turn.
    this.#passes = pass.catch(() => {})
    return pass
  }

  /** Ends the current pass after its current step. */
  async stop(): Promise<void> {
    this.#stopped = true
    await this.#passes
  }

  async #pass(policy: ReclaimPolicy): Promise<void> {
    const { volume, writer, disk } = this.#parts
    if (this.#stopped) return
    await this.#erase()
    const segments = choose(volume, policy)
    const active = volume.segment
    if (segments.some(({ segment }) => segment === active))
      await writer.exclusive(async () => (volume.segment === active ? disk.seal() : undefined))
    let obstacle: LogError | undefined
    while (segments.length > 0 && !this.#stopped) {
      const round = new Set<number>()
      for (let bytes = 0; bytes < maxBytesOfRound && segments.length > 0; bytes += segments.shift()!.bytes)
        round.add(segments[0]!.segment)
      const error = await this.#evacuate(round)
      obstacle ??= error
      if (this.#stopped) break
      await writer.exclusive(() => this.#retire(round))
      await this.#erase()
    }
    if (obstacle !== undefined) throw obstacle
  }

  /** Moves the live extents out of `segments`. @returns why some of them had to stay */
  async #evacuate(segments: ReadonlySet<number>): Promise<LogError | undefined> {
    const { volume, writer, disk } = this.#parts
    const skipped = new Set<Extent>()
    const nextOf = (log: StoredLog): Extent | undefined =>
      extentsOf(log.planned).find((extent) => segments.has(extent.segment) && !skipped.has(extent))
    const logs = [...volume.logs.values()].filter((log) => nextOf(log) !== undefined)
    let obstacle: LogError | undefined
    const step = async (): Promise<void> => {
      const operations: Operation[] = []
      const moved = new Set<StoredLog>()
      const limit = volume.segmentBytes + maxMovedBytes
      while (logs.length > 0 && volume.segmentBytes < limit) {
        const log = logs.at(-1)!
        const extent = volume.logs.get(log.name) === log ? nextOf(log) : undefined
        if (extent === undefined) logs.pop()
        else
          await this.#move(operations, log, extent).then(
            () => moved.add(log),
            (error: unknown) => {
              if (!(error instanceof LogError)) throw writer.fail(error)
              obstacle ??= error
              skipped.add(extent)
            },
          )
      }
      for (const log of moved) operations.push(volume.putEntry(log))
      if (operations.length > 0) await disk.write(operations)
      for (const log of moved) {
        const before = log.state
        log.state = log.planned
        log.revision += 1
        for (const observer of log.observers) observer.written(before, undefined)
      }
    }
    while (logs.length > 0 && !this.#stopped) await writer.exclusive(step)
    return obstacle
  }

  /** Plans a copy of `extent` in the active segment. The batches keep their sequence numbers. */
  async #move(operations: Operation[], log: StoredLog, extent: Extent): Promise<void> {
    const { volume, admission } = this.#parts
    admission?.admit(Math.ceil(extent.bytes * liveShare(extent)))
    const chunks = await new ExtentReader(volume, log.id).rest(extent)
    const run = nextRun(log.planned.run)
    const place = { segment: volume.segment, run, origin: extent.origin, group: extent.group }
    let previous: Extent | undefined
    for (const { batches, sequence } of chunks) {
      const at = { log: log.id, place, previous, beginsSegment: false, sequence }
      previous = putChunk(volume, operations, at, chunkOf(batches))
    }
    const extents = extentsOf(log.planned)
    overlay(extents, previous!)
    log.planned = stateOf(log.planned.tail, nextRun(run), extents)
  }

  /** Writes a summary without those of `segments` that have no live extent. It takes over what only their summaries held. */
  async #retire(segments: Set<number>): Promise<void> {
    const { volume, disk } = this.#parts
    for (const log of volume.logs.values())
      for (const { segment } of extentsOf(log.planned)) segments.delete(segment)
    if (segments.size === 0) return
    for (const log of volume.logs.values()) {
      if (segments.has(log.checkpointHome)) log.checkpointHome = volume.segment
      if (segments.has(log.home) || log.checkpointHome === volume.segment) volume.changed.add(log)
    }
    for (const segment of segments) volume.sealed.delete(segment)
    volume.dropping = [...segments]
    await disk.seal()
  }

  /** Deletes the keys of retired segments. Tombstones get memtables of their own, or LevelDB would rewrite live tables. */
  async #erase(): Promise<void> {
    const { volume } = this.#parts
    for (const { first, count } of rangesOf(volume.dropping)) {
      const range = volume.keys.segments(first, first + count - 1)
      let compaction: { readonly done: Promise<void> } | undefined
      for (let { gte } = range; compaction === undefined;) {
        if (this.#stopped) return
        const keys = await readKeys(volume.database, { gte, lt: range.lt, limit: maxDeletedKeys })
        gte = keys.at(-1) ?? gte
        compaction = await this.#delete(keys, keys.length < maxDeletedKeys ? range : undefined)
      }
      await compaction.done
    }
    volume.dropping = []
  }

  /** Deletes `keys`, and then starts the compaction of `range` if it is given. */
  async #delete(
    keys: readonly Uint8Array[],
    range: KeyBounds | undefined,
  ): Promise<{ readonly done: Promise<void> } | undefined> {
    const { volume, writer, disk } = this.#parts
    let compaction: { readonly done: Promise<void> } | undefined
    await writer.exclusive(async () => {
      if (volume.segmentBytes > 0) await disk.seal()
      if (keys.length > 0) await disk.write(keys.map((key) => ({ type: 'del', key })))
      if (range === undefined) await disk.switchMemtable()
      else compaction = await disk.startCompaction(range)
    })
    return compaction
  }
}

/** The segments to free, ascending. */
function choose(volume: Volume, policy: ReclaimPolicy): { segment: number; bytes: number }[] {
  const live = new Map<number, number>()
  const add = (segment: number, bytes: number): unknown => live.set(segment, (live.get(segment) ?? 0) + bytes)
  for (const { planned, checkpointHome } of volume.logs.values()) {
    add(checkpointHome, planned.tail.checkpoint?.byteLength ?? 0)
    for (const extent of extentsOf(planned))
      add(extent.segment, (extent.bytes + extent.chunks * recordOverheadBytes) * liveShare(extent))
  }
  const all = Array.from(volume.sealed, ([segment, { bytes }]) => ({ segment, bytes }))
  if (policy.includesActive && volume.segmentBytes > 0)
    all.push({ segment: volume.segment, bytes: volume.segmentBytes })
  const chosen = all.filter(({ segment, bytes }) => (live.get(segment) ?? 0) <= bytes * policy.maxLiveShare)
  return chosen.reduce((sum, { bytes }) => sum + bytes, 0) >= policy.minBytes ? chosen : []
}
