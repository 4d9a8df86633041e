/**
 * A log's files follow its changes through two queues. `#changing` orders whatever changes the segments; appends to `pending` pass
 * it. `#settling` orders whatever goes to the catalog, and is entered first. Syncs run outside `#changing`, so that flushes continue
 * meanwhile. Neither waits for the journal, because a full journal waits for them.
 *
 * - The segments are adjacent, and the pending batches start where the last one ends.
 * - The catalog gets only lengths that are synced. After a failed sync it gets nothing more, so the journal is kept for the next start.
 * - No file of a damaged log is overwritten, cut or removed, except by a salvage. What only the journal has goes to new files.
 */
import { join } from 'node:path'
import { type Batch, type Clock, errorCode, type Logger, nextOffset, type Offset, sleep } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { LogError } from '@quorate/log'
import { isDamage } from '../../../errors.ts'
import { none, orNone } from '../../lists.ts'
import { Serial } from '../../../serial.ts'
import { payloadBytes, sliceBatches } from '../batch-list.ts'
import type { Catalog } from './catalog.ts'
import { syncNames } from './disk.ts'
import { ifMissing, ioError, isShortage } from './disk-errors.ts'
import { directoryOf, segmentIdOf } from './layout.ts'
import { removeDirectory } from './log-directory.ts'
import { LogReader } from './log-reader.ts'
import {
  applyChange,
  type Change,
  deletedBytes,
  Kind,
  type LogRecord,
  type LogState,
  type Segment,
  segmentBytes,
} from './log-state.ts'
import { journaledBatches } from './replay.ts'
import { dueSegment, replacedSegments, segmentLimit, totalBytes } from './rewrite-plan.ts'
import { type FileContext, newSegment, SegmentFiles } from './segment-files.ts'

/** What the logs of one storage share. */
export interface LogContext extends FileContext {
  readonly catalog: Catalog
  readonly clock: Clock
  readonly logger: Logger
}

/** Segments to replace with new files, and the batches for those. */
export interface Rewrite {
  readonly segments: readonly Segment[]
  readonly batches: AsyncIterable<readonly Batch[]> | Iterable<readonly Batch[]>
}

const maxAttempts = 60

/** Brings the files of one log up to date with its changes, which are already durable in the journal. */
export class StoredLog {
  readonly state: LogState
  readonly files: SegmentFiles
  readonly reader: LogReader
  readonly #context: LogContext
  readonly #changing = new Serial()
  readonly #settling = new Serial()
  /** Absent while the log is idle. */
  #unsyncedSegments: Set<Segment> | undefined
  /** Rewritten segments, which the catalog may still refer to. */
  #obsolete: readonly Segment[] = none
  /** The catalog's next commit no longer refers to them. */
  #isRemovalDue = false
  #segmentBytes: number
  #isReconciled: boolean
  #isDeleted = false
  /** Batches that were not durable yet have gone with their files. */
  #needsRescue = false
  #syncFailure: Error | undefined

  /** With `isNew`, the caller has found no segment in its directory. */
  constructor(context: LogContext, state: LogState, { isNew } = { isNew: false }) {
    this.#isReconciled = isNew
    this.#context = context
    this.state = state
    this.files = new SegmentFiles(context, state)
    this.reader = new LogReader(state, this.files)
    this.#segmentBytes = totalBytes(state.segments)
  }

  get sizeBytes(): number {
    return this.#segmentBytes - deletedBytes(this.state) + this.state.pendingBytes
  }

  /** The segments that {@link StoredLog.tidy} would copy. */
  get due(): readonly Segment[] {
    const { state } = this
    const { clock, tuning } = this.#context
    if (state.isDamaged) return []
    if (state.replacements.length > 0) return replacedSegments(state, tuning)
    return [dueSegment(state, this.sizeBytes, clock.wallTime(), tuning) ?? []].flat()
  }

  /** Checks that the files are there. @throws LOG_DAMAGED, LOG_CORRUPT, LOG_NOT_WRITABLE, LOG_IO */
  async check(): Promise<void> {
    this.throwIfDamaged()
    await this.#changing
      .run(() => this.#reconcile())
      .catch((error: unknown) => Promise.reject(ioError('open', this.files.path, error)))
  }

  throwIfDamaged(): void {
    if (!this.state.isDamaged) return
    const { path } = this.files
    throw new LogError('LOG_DAMAGED', `the log in ${path} may have lost records`, { path })
  }

  /** Applies a change that has just become durable. An append takes effect at once. */
  apply(change: Change, sequence: number): Promise<void> | undefined {
    const { kind, offset } = change
    const stamp = { sequence, wallTimeMs: this.#context.clock.wallTime() }
    if (kind === Kind.write && offset === undefined) return void applyChange(this.state, change, stamp)
    const task = async (): Promise<void> => {
      const dropped = applyChange(this.state, change, stamp)
      if (kind === Kind.write || kind === Kind.reset) this.reader.rewinds++
      this.#segmentBytes = totalBytes(this.state.segments)
      for (const segment of dropped) this.#unsynced.delete(segment)
      if (kind === Kind.delete) await this.#persistently(() => this.#removeDirectory(dropped))
      else if (kind === Kind.rename) await this.#persistently(() => this.moveDirectory())
      else if (dropped.length > 0) await this.#persistently(() => this.files.remove(dropped))
    }
    const movesDirectory = kind === Kind.delete || kind === Kind.rename
    return movesDirectory ? this.#settling.run(() => this.#changing.run(task)) : this.#changing.run(task)
  }

  /** Gives the directory the log's new name. It can be repeated after a crash. */
  async moveDirectory(): Promise<void> {
    const { path, disk, openFiles } = this.#context
    await openFiles.release(this.state.segments)
    await disk.rename(join(path, directoryOf(this.state.previousName!)), this.files.path).catch(ifMissing)
    await syncNames(disk, path)
  }

  offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    return this.#changing.run(() => this.reader.offsetForTimestamp(timestampMs))
  }

  /** Writes the pending batches to the segments, without a sync. */
  flush(): Promise<void> {
    return this.#changing.run(() => this.#flush())
  }

  /**
   * Makes the changes so far durable in the log's own files, and hands the log to the catalog for its next commit.
   *
   * @param plan - chooses a further rewrite, once nothing is pending
   */
  settle(plan?: () => Rewrite | undefined): Promise<void> {
    return this.#settling.run(async () => {
      if (this.#isDeleted) return
      if (this.#syncFailure !== undefined) throw this.#syncFailure
      // After a failed commit. Beside a newer record of a truncated log, their files would pass for changes that the journal has lost.
      if (this.#isRemovalDue) await this.#removeObsolete()
      const { catalog, openFiles } = this.#context
      const { opens } = openFiles
      const { record, checkpoint, unsynced } = await this.#changing.run(() => this.#prepare(plan))
      try {
        for (const segment of unsynced) if (!(await this.files.sync(segment, opens))) this.#lost(segment)
        if (this.#needsRescue) await this.#changing.run(() => this.#rescue())
        await this.files.syncNames()
      } catch (error) {
        if (!isShortage(error)) this.#syncFailure = error as Error
        for (const segment of unsynced) if (this.state.segments.includes(segment)) this.#unsynced.add(segment)
        throw error
      }
      catalog.put({ ...record, isDamaged: this.state.isDamaged }, checkpoint)
      if (this.#obsolete.length > 0) await this.#removeObsolete()
    })
  }

  /** Rewrites the segments that are due, without their replaced, deleted or truncated batches. */
  tidy(): Promise<void> {
    const isReplacing = this.state.replacements.length > 0
    return this.settle(() => (isReplacing || this.due.length === 0 ? undefined : this.#copyOf(this.due)))
  }

  /** Takes the log out of service if `err` is damage or a broken invariant, and throws it otherwise. */
  markDamaged(err: unknown): void {
    if (!isDamage(err) && errorCode(err) !== 'INVARIANT_BROKEN') throw err
    this.state.isDamaged = true
    this.#context.logger.error({ err, log: this.state.name }, 'the log of a partition is damaged')
  }

  get #unsynced(): Set<Segment> {
    return (this.#unsyncedSegments ??= new Set())
  }

  async #removeObsolete(): Promise<void> {
    this.#isRemovalDue = true
    await this.#context.catalog.commit()
    await this.#changing.run(() => this.files.remove(this.#obsolete))
    this.#obsolete = none
    this.#isRemovalDue = false
  }

  async #prepare(plan: (() => Rewrite | undefined) | undefined) {
    const { state } = this
    // Appends continue meanwhile. The record describes the log as it is now, and the journal has the later ones.
    const { sequence, endOffset, epochs, checkpoint } = state
    await this.#flush()
    await this.#reconcile().catch((error: unknown) => this.markDamaged(error))
    if (state.replacements.length > 0 && !state.isDamaged)
      await this.#rewrite(this.#copyOf(replacedSegments(state, this.#context.tuning)))
    state.replacements = none
    const rewrite = plan?.()
    if (rewrite !== undefined) await this.#rewrite(rewrite)
    const { id, name, previousName, startOffset, deletedSinceMs, isDamaged } = state
    const segments = state.segments.map(copyOfSegment)
    const record: LogRecord = {
      id,
      name,
      previousName,
      sequence,
      startOffset,
      endOffset,
      epochs,
      segments,
      deletedSinceMs,
      isDamaged,
    }
    const unsynced = [...(this.#unsyncedSegments ?? [])]
    this.#unsyncedSegments = undefined
    return { record, checkpoint, unsynced }
  }

  async #reconcile(): Promise<void> {
    if (this.#isReconciled || this.state.isDamaged) return
    if (await this.files.reconcile(this.state.segments)) this.#unsynced.add(this.state.segments.at(-1)!)
    this.#isReconciled = true
  }

  async #flush(): Promise<void> {
    const { state } = this
    const { endOffset } = state
    if (state.pending.length === 0) return
    try {
      await this.#reconcile()
      const { baseOffset } = state.pending[0]!
      const isAdjacent = state.isDamaged || baseOffset === (state.segments.at(-1)?.endOffset ?? baseOffset)
      assertInvariant(isAdjacent, 'the pending batches start where the last segment ends')
    } catch (error) {
      this.markDamaged(error)
    }
    while (state.pending.length > 0 && state.pending[0]!.baseOffset < endOffset) {
      const all = sliceBatches(state.pending, state.pending[0]!.baseOffset, this.#context.tuning.flushBytes)
      const batches = all.filter(({ baseOffset }) => baseOffset < endOffset)
      const last = state.segments.at(-1)
      const open = last !== undefined && (!state.isDamaged || this.#unsynced.has(last)) ? last : undefined
      const segment = this.#segmentFor(
        open,
        batches,
        state.isDamaged || this.#obsolete.length > 0 ? await this.#nextVersion() : 0,
      )
      try {
        const record = await this.files.append(segment, batches)
        this.#segmentBytes -= segmentBytes(segment)
        record()
      } catch (error) {
        if (segment === last) this.#unsynced.add(segment)
        else if (state.isDamaged) throw error
        ifMissing(error)
        this.#lost(segment)
        continue
      }
      // Unlike `push` and `splice`, these leave no spare capacity in an idle log.
      if (segment !== last) state.segments = state.segments.concat(segment)
      state.pending = orNone(state.pending.slice(batches.length))
      state.pendingBytes -= payloadBytes(batches)
      this.#segmentBytes += segmentBytes(segment)
      this.#unsynced.add(segment)
    }
  }

  /** A version that no file in the directory has. */
  async #nextVersion(): Promise<number> {
    const unlisted = this.state.isDamaged ? (await this.files.list()).map((name) => segmentIdOf(name)!) : []
    const all = [...this.state.segments, ...this.#obsolete, ...unlisted]
    return 1 + all.reduce((max, { version }) => Math.max(max, version), 0)
  }

  /** `last` if it has room, or else a new segment for `batches`. */
  #segmentFor(last: Segment | undefined, batches: readonly Batch[], version: number): Segment {
    const { tuning } = this.#context
    const hasRoom =
      last !== undefined &&
      !last.isTruncated &&
      last.sideBytes < tuning.maxSideBytes &&
      segmentBytes(last) + payloadBytes(batches) / 2 < segmentLimit(this.sizeBytes, tuning)
    return hasRoom ? last : newSegment(batches[0]!.baseOffset, version)
  }

  #copyOf(segments: readonly Segment[]): Rewrite {
    const { reader, state } = this
    const { flushBytes } = this.#context.tuning
    async function* copy(from: Offset, to: Offset): AsyncGenerator<readonly Batch[]> {
      for (let offset = from; offset < to;) {
        const batches = await reader.read(offset, flushBytes, to)
        offset = nextOffset(batches.at(-1)!)
        yield batches
      }
    }
    return {
      segments,
      batches: copy(Math.max(segments[0]!.baseOffset, state.startOffset), segments.at(-1)!.endOffset),
    }
  }

  /** Writes new files beside the old ones. If the old ones turn out to be damaged, they stay. */
  async #rewrite({ segments, batches: source }: Rewrite): Promise<void> {
    const { state } = this
    const version = await this.#nextVersion()
    const written: Segment[] = []
    const index = state.segments.indexOf(segments[0]!)
    try {
      const areAdjacent =
        index >= 0 && segments.every((segment, at) => state.segments[index + at] === segment)
      assertInvariant(areAdjacent, 'the segments of a rewrite are in the log and adjacent')
      await this.#reconcile()
      for await (const batches of source) {
        const segment = this.#segmentFor(written.at(-1), batches, version)
        const record = await this.files.append(segment, batches)
        record()
        if (segment !== written.at(-1)) written.push(segment)
      }
    } catch (error) {
      await this.files.remove(written)
      return this.markDamaged(error)
    }
    if (index === 0) state.deletedSinceMs = -1
    state.segments.splice(index, segments.length, ...written)
    for (const segment of segments) this.#unsynced.delete(segment)
    for (const segment of written) this.#unsynced.add(segment)
    this.#obsolete = this.#obsolete.concat(segments)
    this.#segmentBytes = totalBytes(state.segments)
  }

  /** Files that were removed from under the log damage only that log. */
  #lost(segment: Segment): void {
    this.#unsynced.delete(segment)
    if (segment.sideBytes > 0 && !this.state.segments.includes(segment)) return
    const { path } = this.files
    this.#needsRescue = true
    this.markDamaged(
      new LogError('LOG_DAMAGED', `a file of ${path} is missing or has lost batches`, { path }),
    )
  }

  /** Copies the journal's batches, before it is reused, into a segment that nothing lists. A salvage takes them from there. */
  async #rescue(): Promise<void> {
    const batches = await journaledBatches(this.#context, this.#context.catalog.summary, this.state)
    if (batches.length > 0) {
      const segment = newSegment(batches[0]!.baseOffset, await this.#nextVersion())
      ;(await this.files.append(segment, batches))()
      if (!(await this.files.sync(segment)))
        throw new Error(`the files of ${this.files.path} keep losing batches`)
    }
    this.#needsRescue = false
  }

  /** The change is durable and cannot be refused any more, so it waits for a shortage to end. */
  async #persistently(task: () => Promise<void>): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await task()
      } catch (error) {
        if (!isShortage(error) || attempt === maxAttempts) throw error
      }
      await sleep(this.#context.clock, this.#context.tuning.tickMs)
    }
  }

  async #removeDirectory(segments: readonly Segment[]): Promise<void> {
    const { openFiles, catalog } = this.#context
    this.#isDeleted = true
    await openFiles.release([...segments, ...this.#obsolete])
    await removeDirectory(this.#context, this.state)
    catalog.delete(this.state.id)
  }
}

function copyOfSegment(segment: Segment): Segment {
  return { ...segment }
}
