import { sleep } from '@quorate/base'
import type { Clock } from '@quorate/base'
import { readSomeKeys } from '../database.ts'
import type { Operation } from '../database.ts'
import type { Admission } from '../disk/disk-space.ts'
import { LogError } from '../errors.ts'
import type { Chunk } from '../format/chunk-codec.ts'
import type { KeyBounds } from '../format/keys.ts'
import type { VerifyTables } from '../scrub/scrub-tables.ts'
import { overlay } from '../storage/extent.ts'
import type { Extent } from '../storage/extent.ts'
import { extentsOf, nextRun, stateOf } from '../storage/log-state.ts'
import { ExtentReader } from '../volume/extent-reader.ts'
import type { StoredLog } from '../volume/stored-log.ts'
import { rangesOf } from '../volume/summary-codec.ts'
import type { Volume } from '../volume/volume.ts'
import { chunkOf, putChunk } from '../writing/encode-chunks.ts'
import type { GroupWriter } from '../writing/group-writer.ts'
import type { VolumeDisk } from '../writing/volume-disk.ts'
import { chooseSegments, chooseSmallSegments, merging } from './choose-segments.ts'
import type { ReclaimPolicy, SegmentUse } from './choose-segments.ts'
import { joinableExtents, joinChunks } from './joining.ts'

const mebibyte = 1024 * 1024

// Appends wait during a step, so these bound their delay.
const maxMovedBytes = 4 * mebibyte
const maxDeletedKeys = 16_384
/** Bounds the extra disk space that the copies need before their originals are freed. */
const maxBytesOfRound = 256 * mebibyte
/** One block of a table. */
const maxJoinedBytes = 16 * 1024

/** Runs a step of a pass, and then pauses if anything was appended since the step before. */
type Paced = (step: () => Promise<void>) => Promise<void>

/** Dependencies of a {@link Reclaimer}. */
export interface ReclaimerParts {
  readonly volume: Volume
  readonly writer: GroupWriter
  readonly disk: VolumeDisk
  readonly admission: Admission | undefined
  readonly clock: Clock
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
  readonly #stopping = new AbortController()

  constructor(parts: ReclaimerParts) {
    this.#parts = parts
  }

  get isRunning(): boolean {
    return this.#running > 0
  }

  /** Runs a pass after the current one. @throws LOG_DISK_FULL, LOG_CORRUPT (a segment was left), LOG_FAILED, LOG_IO */
  reclaim(policy: ReclaimPolicy): Promise<void> {
    return this.#enqueue(() => this.#pass(policy))
  }

  /**
   * Merges the small segments of earlier openings, if there are many and the disk has room.
   *
   * @throws LOG_CORRUPT (the damaged segment stays), LOG_FAILED, LOG_IO, or what the file system throws
   */
  mergeSmall(verifyTables: VerifyTables, maxChunkBytes: number): Promise<void> {
    return this.#enqueue(async () => {
      const { volume, admission } = this.#parts
      const segments = chooseSmallSegments(volume)
      if (segments.length === 0) return
      if (admission !== undefined && (await admission.roomForCopies()) < 2 * merging.maxBytes) return
      // The merge deletes or rewrites these tables, which would remove the evidence of damage.
      const first = Math.min(segments[0]!.segment, volume.dropping[0] ?? Infinity)
      for await (const _ of verifyTables(volume.keys.segments(first).gte));
      await this.#erase()
      // The tail of a set finds the order of its batches by the origins of their extents, so those must stay apart.
      const joinBytes = volume.scope === undefined ? 0 : Math.min(maxChunkBytes, maxJoinedBytes)
      await this.#free(segments, (step) => step(), joinBytes)
    })
  }

  #enqueue(run: () => Promise<void>): Promise<void> {
    this.#running += 1
    const pass = this.#passes.then(run).finally(() => (this.#running -= 1))
    // The caller gets the error; the next pass only waits for its turn.
    this.#passes = pass.catch(() => {})
    return pass
  }

  /** Ends the current pass after its current step. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#passes
  }

  get #stopped(): boolean {
    return this.#stopping.signal.aborted
  }

  async #pass(policy: ReclaimPolicy): Promise<void> {
    const { volume, writer, disk } = this.#parts
    if (this.#stopped) return
    await this.#erase()
    const segments = chooseSegments(volume, policy)
    if (segments.length === 0) return
    const active = volume.segment
    if (segments.some(({ segment }) => segment === active))
      await writer.exclusive(async () => (volume.segment === active ? disk.seal() : undefined))
    await this.#free(segments, this.#pacing(policy), 0)
  }

  /** @param joinBytes Unless it is 0, neighbouring extents are joined, and their chunks up to this size. */
  async #free(segments: SegmentUse[], paced: Paced, joinBytes: number): Promise<void> {
    const { writer } = this.#parts
    let obstacle: LogError | undefined
    while (segments.length > 0 && !this.#stopped) {
      const round = await this.#nextRound(segments)
      const error = await this.#evacuate(round, paced, joinBytes)
      obstacle ??= error
      if (this.#stopped) break
      await writer.exclusive(() => this.#retire(round))
      await paced(() => this.#erase())
    }
    // Refused appends resume without waiting for the next check.
    await this.#parts.admission?.roomForCopies()
    if (obstacle !== undefined) throw obstacle
  }

  #pacing({ pauseShare = 0 }: ReclaimPolicy): Paced {
    const { volume, clock } = this.#parts
    let { sequence } = volume
    return async (step) => {
      const beganMs = clock.now()
      await step()
      const pauseMs = volume.sequence === sequence ? 0 : pauseShare * (clock.now() - beganMs)
      sequence = volume.sequence
      // It rejects only when the reclaimer stops, which the pass checks.
      if (pauseMs > 0) await sleep(clock, pauseMs, this.#stopping.signal).catch(() => {})
    }
  }

  /**
   * Takes as many of `segments` as the disk has room to copy. On a full disk the copies use the reserve, and each round makes
   * room for a larger one.
   *
   * @throws LOG_DISK_FULL
   */
  async #nextRound(segments: SegmentUse[]): Promise<Set<number>> {
    let room = (await this.#parts.admission?.roomForCopies()) ?? Infinity
    const round: number[] = []
    for (let bytes = 0; bytes < maxBytesOfRound && segments.length > 0;) {
      const [{ liveBytes }] = segments as [SegmentUse]
      // Appends take room meanwhile, so only the first segment may use all of it.
      if (liveBytes > (round.length === 0 ? room : room / 2)) break
      const use = segments.shift()!
      round.push(use.segment)
      bytes += use.bytes
      room -= liveBytes
    }
    if (round.length > 0) return new Set(round.toSorted((a, b) => a - b))
    const bytes = Math.ceil(segments[0]!.liveBytes)
    const message = `freeing a storage segment needs room for a copy of ${bytes} bytes: free some space outside the log`
    throw new LogError('LOG_DISK_FULL', message, { bytes })
  }

  /** Moves the live extents out of `segments`. @returns why some of them had to stay */
  async #evacuate(
    segments: ReadonlySet<number>,
    paced: Paced,
    joinBytes: number,
  ): Promise<LogError | undefined> {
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
        if (extent === undefined) {
          logs.pop()
          continue
        }
        const extents = joinBytes === 0 ? [extent] : joinableExtents(extentsOf(log.planned), extent, segments)
        await this.#move(operations, log, extents, joinBytes).then(
          () => moved.add(log),
          (error: unknown) => {
            if (!(error instanceof LogError)) throw writer.fail(error)
            obstacle ??= error
            for (const each of extents) skipped.add(each)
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
    while (logs.length > 0 && !this.#stopped) await paced(() => writer.exclusive(step))
    return obstacle
  }

  /** Plans one copy of the consecutive extents `moved` in the active segment. The batches keep their sequence numbers. */
  async #move(
    operations: Operation[],
    log: StoredLog,
    moved: readonly Extent[],
    joinBytes: number,
  ): Promise<void> {
    const { volume } = this.#parts
    const reader = new ExtentReader(volume, log.id)
    const chunks: Chunk[][] = []
    for (const extent of moved) chunks.push(await reader.all(extent))
    const { origin, group } = moved[0]!
    const run = nextRun(log.planned.run)
    const place = { segment: volume.segment, run, origin, group }
    let previous: Extent | undefined
    for (const { batches, sequence } of joinChunks(chunks.flat(), joinBytes)) {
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
    for (const segment of segments) {
      volume.sealed.delete(segment)
      volume.chunkCounts.delete(segment)
    }
    // A reload may have added the segments that another opener retired.
    volume.dropping = [...new Set([...volume.dropping, ...segments])].toSorted((a, b) => a - b)
    await disk.seal()
  }

  /** Deletes the keys of retired segments. Tombstones get memtables of their own, or LevelDB would rewrite live tables. */
  async #erase(): Promise<void> {
    const { volume } = this.#parts
    const erased = new Set(volume.dropping)
    for (const { first, count } of rangesOf(volume.dropping)) {
      const range = volume.keys.segments(first, first + count - 1)
      // A full page may have a gap. One listing after the compaction costs less than confirming each page.
      do {
        let compaction: { readonly done: Promise<void> } | undefined
        for (let { gte } = range; compaction === undefined;) {
          if (this.#stopped) return
          const keys = await readSomeKeys(volume.database, { gte, lt: range.lt, limit: maxDeletedKeys })
          gte = keys.at(-1) ?? gte
          compaction = await this.#delete(keys, keys.length < maxDeletedKeys ? range : undefined)
        }
        await compaction.done
      } while ((await readSomeKeys(volume.database, { ...range, limit: 1 })).length > 0)
      // LevelDB chooses the deepest level when a compaction starts. A table that it moves lower at that moment would stay for good.
      await (await this.#delete([], range))!.done
    }
    volume.dropping = volume.dropping.filter((segment) => !erased.has(segment))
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
