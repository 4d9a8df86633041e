import { join } from 'node:path'
import { type Batch, type Clock, type Logger, nextOffset, type Offset } from '@quorate/base'
import { LogError } from '@quorate/log'
import { isDamage } from '../../errors.ts'
import { payloadBytes, sliceBatches } from '../batch-list.ts'
import type { Catalog } from './catalog.ts'
import { ifMissing } from './disk.ts'
import { directoryOf } from './layout.ts'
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
import { dueSegment, replacedSegments, segmentLimit, totalBytes } from './rewrite-plan.ts'
import { type FileContext, newSegment, SegmentFiles } from './segment-files.ts'
import { Serial } from '../../serial.ts'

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

/**
 * Brings the files of one log up to date with its changes, which are already durable in the journal. Nothing here waits for the
 * journal, because a full journal waits for this.
 */
export class StoredLog {
  readonly state: LogState
  readonly files: SegmentFiles
  readonly reader: LogReader
  readonly #context: LogContext
  /** Whatever changes the segments. Appends to `pending` pass it. */
  readonly #changing = new Serial()
  /** Whatever goes to the catalog. It is entered first. Syncs run outside `#changing`, so that flushes continue meanwhile. */
  readonly #settling = new Serial()
  readonly #unsynced = new Set<Segment>()
  /** Rewritten segments, which the catalog may still refer to. */
  #obsolete: Segment[] = []
  #segmentBytes: number
  #isReconciled = false
  #isDeleted = false

  constructor(context: LogContext, state: LogState) {
    this.#context = context
    this.state = state
    this.files = new SegmentFiles(context, state)
    this.reader = new LogReader(state, this.files)
    this.#segmentBytes = totalBytes(state.segments)
  }

  get sizeBytes(): number {
    return this.#segmentBytes - deletedBytes(this.state) + this.state.pendingBytes
  }

  /** Whether {@link StoredLog.tidy} has work. */
  get isDue(): boolean {
    return !this.state.isDamaged && this.#dueSegment() !== undefined
  }

  /** Checks that the files are there. @throws LOG_DAMAGED, LOG_CORRUPT, LOG_IO */
  async check(): Promise<void> {
    this.throwIfDamaged()
    await this.#changing.run(() => this.#reconcile())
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
      if (kind === Kind.delete) await this.#removeDirectory(dropped)
      else if (kind === Kind.rename) await this.moveDirectory()
      else if (dropped.length > 0) await this.files.remove(dropped)
    }
    const movesDirectory = kind === Kind.delete || kind === Kind.rename
    return movesDirectory ? this.#settling.run(() => this.#changing.run(task)) : this.#changing.run(task)
  }

  /** Gives the directory the log's new name. It can be repeated after a crash. */
  async moveDirectory(): Promise<void> {
    const { path, disk, openFiles } = this.#context
    await openFiles.release(this.state.segments)
    await disk.rename(join(path, directoryOf(this.state.previousName!)), this.files.path).catch(ifMissing)
    await disk.syncDirectory(path)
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
      const { catalog } = this.#context
      const { record, checkpoint, unsynced } = await this.#changing.run(() => this.#prepare(plan))
      try {
        for (const segment of unsynced)
          await this.files.sync(segment).catch((error: unknown) => this.#lost(segment, error))
        await this.files.syncNames().catch(ifMissing)
      } catch (error) {
        for (const segment of unsynced) if (this.state.segments.includes(segment)) this.#unsynced.add(segment)
        throw error
      }
      catalog.put({ ...record, isDamaged: this.state.isDamaged }, checkpoint)
      if (this.#obsolete.length === 0) return
      await catalog.commit()
      await this.#changing.run(() => this.files.remove(this.#obsolete.splice(0)))
    })
  }

  /** Rewrites a segment without its deleted or truncated batches, if that is due. */
  tidy(): Promise<void> {
    return this.settle(() => {
      const segment = this.state.isDamaged ? undefined : this.#dueSegment()
      return segment && this.#copyOf([segment])
    })
  }

  #dueSegment(): Segment | undefined {
    const { clock, tuning } = this.#context
    return dueSegment(this.state, this.sizeBytes, clock.wallTime(), tuning)
  }

  async #prepare(plan: (() => Rewrite | undefined) | undefined) {
    const { state } = this
    // Appends continue meanwhile. The record describes the log as it is now, and the journal has the later ones.
    const { sequence, endOffset, epochs, checkpoint } = state
    await this.#flush()
    if (state.replacements.length > 0)
      await this.#rewrite(this.#copyOf(replacedSegments(state, this.#context.tuning)))
    state.replacements = []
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
    const unsynced = [...this.#unsynced]
    this.#unsynced.clear()
    return { record, checkpoint, unsynced }
  }

  async #reconcile(): Promise<void> {
    if (this.#isReconciled || this.state.isDamaged) return
    await this.files.reconcile(this.state.segments)
    this.#isReconciled = true
  }

  async #flush(): Promise<void> {
    const { state } = this
    const { endOffset } = state
    if (state.pending.length > 0) await this.#reconcile().catch((error: unknown) => this.#markDamaged(error))
    while (state.pending.length > 0 && state.pending[0]!.baseOffset < endOffset) {
      const all = sliceBatches(state.pending, state.pending[0]!.baseOffset, this.#context.tuning.flushBytes)
      const batches = all.filter(({ baseOffset }) => baseOffset < endOffset)
      // The files of a damaged log stay as they were found.
      const last = state.segments.at(-1)
      const open = last !== undefined && (!state.isDamaged || this.#unsynced.has(last)) ? last : undefined
      const segment = this.#segmentFor(open, batches, this.#obsolete.length > 0 ? this.#nextVersion() : 0)
      try {
        const record = await this.files.append(segment, batches)
        this.#segmentBytes -= segmentBytes(segment)
        record()
      } catch (error) {
        if (segment !== last && state.isDamaged) throw error
        this.#lost(segment, error)
        continue
      }
      if (segment !== last) state.segments.push(segment)
      state.pending.splice(0, batches.length)
      state.pendingBytes -= payloadBytes(batches)
      this.#segmentBytes += segmentBytes(segment)
      this.#unsynced.add(segment)
    }
  }

  /** A version that no file in the directory has. */
  #nextVersion(): number {
    return (
      1 + [...this.state.segments, ...this.#obsolete].reduce((max, { version }) => Math.max(max, version), 0)
    )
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
    const version = this.#nextVersion()
    const written: Segment[] = []
    try {
      await this.#reconcile()
      for await (const batches of source) {
        const segment = this.#segmentFor(written.at(-1), batches, version)
        const record = await this.files.append(segment, batches)
        record()
        if (segment !== written.at(-1)) written.push(segment)
      }
    } catch (error) {
      await this.files.remove(written)
      return this.#markDamaged(error)
    }
    const index = state.segments.indexOf(segments[0]!)
    if (index === 0) state.deletedSinceMs = -1
    state.segments.splice(index, segments.length, ...written)
    for (const segment of segments) this.#unsynced.delete(segment)
    for (const segment of written) this.#unsynced.add(segment)
    this.#obsolete.push(...segments)
    this.#segmentBytes = totalBytes(state.segments)
  }

  /** Handles the failure to write or sync a segment. A file that was removed from under the log damages only that log. */
  #lost(segment: Segment, error: unknown): void {
    ifMissing(error)
    this.#unsynced.delete(segment)
    if (segment.sideBytes > 0 && !this.state.segments.includes(segment)) return
    const { path } = this.files
    this.#markDamaged(new LogError('LOG_DAMAGED', `a file of ${path} is missing`, { path }, { cause: error }))
  }

  #markDamaged(err: unknown): void {
    if (!isDamage(err)) throw err
    this.state.isDamaged = true
    this.#context.logger.error({ err, log: this.state.name }, 'the log of a partition is damaged')
  }

  async #removeDirectory(segments: readonly Segment[]): Promise<void> {
    const { path, disk, openFiles, catalog } = this.#context
    this.#isDeleted = true
    await openFiles.release([...segments, ...this.#obsolete])
    await disk.remove(this.files.path)
    await disk.syncDirectory(path)
    catalog.delete(this.state.id)
  }
}

function copyOfSegment(segment: Segment): Segment {
  return { ...segment }
}
