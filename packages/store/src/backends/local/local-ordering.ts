import { type Batch, type Clock, type Offset, type RaftLog, type Snapshots, systemClock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { EarlierSnapshot, Follower, OrderedBatch, Ordering, Position } from '../../protocol/ordering.ts'
import { purgeLog } from '../purge-log.ts'
import { orderedBatch, readLog } from '../read-log.ts'

/** Options of {@link localOrdering}. */
export interface LocalOrderingOptions {
  /** The caller closes it, after the store. */
  readonly log: RaftLog
  /** Where snapshots are stored. Without it, every start replays the whole log. */
  readonly snapshots?: Snapshots
  /** Bytes of the log between two snapshots. It grows in proportion once a snapshot exceeds 80 MiB. @default 20_971_520 */
  readonly snapshotIntervalBytes?: number
  /** @default systemClock */
  readonly clock?: Clock
}

/** A backend on one log: a single process, without a quorum or a network. */
export function localOrdering(options: LocalOrderingOptions): Ordering {
  return new LocalOrdering(options)
}

/** There is one node, which leads in a single term. */
const nodeId = 1
const epoch = 1
/** The newest snapshot, and the one before in case it is damaged. */
const keptSnapshots = 2
/** As in Raft: the cost of snapshots stays proportional to what was written. */
const largeSnapshotBytes = 80 * 1024 * 1024
/** Bytes of the log that are folded before yielding to the event loop: a few milliseconds of work. */
const pieceBytes = 131_072
/** Limits the pause for one write of a snapshot that is behind the log. */
const maxBlockBytes = 1_048_576

type ResumePoint = readonly [offset: Offset, timestampMs: number, bytesSinceSnapshot: number]
const pointPrefix = 'local 1 '

class LocalOrdering implements Ordering {
  readonly nodeId = nodeId
  readonly retainsHistory = true
  readonly purge: Ordering['purge']
  readonly failed: Promise<Error>
  readonly #fail: (error: Error) => void
  readonly #log: RaftLog
  readonly #snapshots: Snapshots | undefined
  readonly #intervalBytes: number
  readonly #clock: Clock
  #follower: Follower | undefined
  /** Everything before it was given to the follower. */
  #appliedOffset: Offset = 0
  /** The timestamp of the last batch before it, or of the snapshot that ends there. */
  #appliedAtMs = 0
  #nextOffset: Offset = 0
  #bytesSinceSnapshot = 0
  #snapshot: Promise<void> | undefined

  constructor({
    log,
    snapshots,
    snapshotIntervalBytes = 20_971_520,
    clock = systemClock,
  }: LocalOrderingOptions) {
    this.#log = log
    this.#snapshots = snapshots
    this.purge = snapshots && ((position) => this.#purge(snapshots, position))
    this.#intervalBytes = snapshotIntervalBytes
    this.#clock = clock
    const { promise, resolve } = Promise.withResolvers<Error>()
    this.failed = promise
    this.#fail = resolve
  }

  async follow(follower: Follower): Promise<void> {
    if (!(await this.#resume(follower))) await this.#load(follower)
    while (this.#appliedOffset < this.#log.endOffset) {
      for (let pause = follower.ready?.(); pause !== undefined; pause = follower.ready?.()) await pause
      this.#apply(follower, await this.#log.read(this.#appliedOffset, { maxBytes: pieceBytes }))
      await afterOthers()
    }
    this.#nextOffset = this.#log.endOffset
    this.#follower = follower
    follower.leadership({ term: epoch, leaderId: nodeId, isOwn: true })
  }

  append(bytes: Uint8Array): boolean {
    const follower = this.#follower
    if (follower === undefined) return false
    const batch = {
      baseOffset: this.#nextOffset++,
      count: 1,
      epoch,
      attributes: 0,
      timestampMs: this.#clock.wallTime(),
      payload: new Uint8Array(bytes),
    }
    this.#log.write({ batches: [batch], givesPayloads: true }).then(
      () => this.#written(batch),
      (error: unknown) => this.#stop(error),
    )
    return true
  }

  async confirm(): Promise<void> {
    if (this.#follower === undefined) throw new StoreError('STORE_CLOSED', 'the log backend is closed')
  }

  ask(): Promise<Uint8Array> {
    return Promise.reject(new Error('there is no other node'))
  }

  serve(): void {
    // There are no other nodes to serve.
  }

  /** @param end - the end of the log at the time of the call */
  async *read(position: Position, end = this.#appliedOffset): AsyncGenerator<readonly OrderedBatch[]> {
    for await (const batches of readLog(this.#log, position, end)) yield batches.map(orderedBatch)
  }

  async *readSnapshots(): AsyncGenerator<EarlierSnapshot, void, undefined> {
    for (const snapshot of this.#snapshots?.all.toReversed() ?? [])
      yield { next: snapshot.endOffset, contents: this.#snapshots!.contents(snapshot) }
  }

  resumePoint(): string | undefined {
    const point: ResumePoint = [this.#appliedOffset, this.#appliedAtMs, this.#bytesSinceSnapshot]
    return this.#appliedOffset === 0 ? undefined : `${pointPrefix}${point.join()}`
  }

  snapshot(): Promise<void> {
    this.#snapshot ??= this.#makeSnapshot().finally(() => (this.#snapshot = undefined))
    return this.#snapshot
  }

  async close(): Promise<void> {
    this.#follower = undefined
    await this.#snapshot?.catch(() => undefined)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #purge(snapshots: Snapshots, position: Position): Promise<boolean> {
    await this.#snapshot?.catch(() => undefined)
    await this.snapshot()
    await this.confirm()
    if ((this.#follower?.retainFrom?.() ?? Infinity) <= position) return false
    for (const old of snapshots.all) if (old.endOffset <= position) await snapshots.delete(old)
    await purgeLog(this.#log, position + 1, snapshots)
    return true
  }

  /** @returns whether the follower has resumed a checkpoint that the log continues */
  async #resume(follower: Follower): Promise<boolean> {
    const decode = (point: string): ResumePoint =>
      point.slice(pointPrefix.length).split(',').map(Number) as never
    const point = await follower.resume?.(async (text) => {
      const [offset, timestampMs] = decode(text)
      const { startOffset, endOffset } = this.#log
      if (!text.startsWith(pointPrefix) || offset < startOffset || offset > endOffset) return false
      const snapshot = this.#snapshots?.all.find((each) => each.endOffset === offset)
      if (snapshot?.timestampMs === timestampMs) return true
      return (
        offset > startOffset &&
        (await this.#log.read(offset - 1, { maxBytes: 0 }))[0]?.timestampMs === timestampMs
      )
    })
    if (point !== undefined)
      [this.#appliedOffset, this.#appliedAtMs, this.#bytesSinceSnapshot] = decode(point)
    return point !== undefined
  }

  /** Loads the newest intact snapshot that the log continues, or starts empty if the log is complete. */
  async #load(follower: Follower): Promise<void> {
    const { startOffset } = this.#log
    let cause: unknown
    for (const snapshot of this.#snapshots?.all.toReversed() ?? []) {
      if (snapshot.endOffset < startOffset) break
      try {
        await follower.load(this.#snapshots!.contents(snapshot))
        this.#appliedOffset = snapshot.endOffset
        this.#appliedAtMs = snapshot.timestampMs
        return
      } catch (error) {
        cause ??= error
      }
    }
    if (startOffset === 0) return
    const message = `the log starts at offset ${startOffset}, and no intact snapshot covers the records before it`
    throw new StoreError('STORE_SNAPSHOT_MISSING', message, { startOffset }, { cause })
  }

  #written(batch: Batch): void {
    if (this.#follower === undefined) return
    try {
      this.#apply(this.#follower, [batch])
    } catch (error) {
      return this.#stop(error)
    }
    if (this.#snapshots === undefined || this.#snapshot !== undefined) return
    if (this.#bytesSinceSnapshot < this.#intervalBytes || this.#follower?.canSnapshot?.() === false) return
    const scale = (this.#snapshots.latest?.bytes ?? 0) / largeSnapshotBytes
    if (this.#bytesSinceSnapshot < scale * this.#intervalBytes) return
    // The log has everything, so a snapshot that fails costs time at the next start. The next interval tries again.
    this.#bytesSinceSnapshot = 0
    this.snapshot().catch(() => undefined)
  }

  #apply(follower: Follower, batches: readonly Batch[]): void {
    follower.apply(batches.map(orderedBatch))
    for (const { baseOffset, count, timestampMs, payload } of batches) {
      this.#appliedAtMs = timestampMs
      this.#appliedOffset = baseOffset + count
      this.#bytesSinceSnapshot += payload.byteLength
    }
  }

  async #makeSnapshot(): Promise<void> {
    const snapshots = this.#snapshots
    const follower = this.#follower
    const endOffset = this.#appliedOffset
    if (snapshots === undefined || follower === undefined) return
    if (endOffset === 0 || snapshots.latest?.endOffset === endOffset) return
    this.#bytesSinceSnapshot = 0
    const pieces = follower.snapshot()
    const timestampMs = this.#appliedAtMs
    await using writer = await snapshots.create({ endOffset, epoch, timestampMs })
    let block: Uint8Array[] = []
    let takenBytes = 0
    let writtenBytes = 0
    for await (const piece of pieces) {
      block.push(piece)
      takenBytes += piece.length
      // A busy node may apply far more than a piece during each write, and the snapshot must keep up with the log.
      if (takenBytes < Math.min(this.#bytesSinceSnapshot, writtenBytes + maxBlockBytes)) continue
      await writer.write(Buffer.concat(block))
      block = []
      writtenBytes = takenBytes
    }
    if (block.length > 0) await writer.write(Buffer.concat(block))
    await writer.finish()
    await this.#dropOld(snapshots, follower)
    follower.snapshotMade()
  }

  /** Deletes the snapshots that are too many, and then the log before the oldest one that is left. */
  async #dropOld(snapshots: Snapshots, follower: Follower): Promise<void> {
    const { all } = snapshots
    const tooMany = Math.max(0, all.length - keptSnapshots)
    for (const old of all.slice(0, tooMany)) await snapshots.delete(old)
    await this.#log.deleteBefore(Math.min(all[tooMany]?.endOffset ?? 0, follower.retainFrom?.() ?? Infinity))
  }

  #stop(error: unknown): void {
    this.#follower = undefined
    this.#fail(error as Error)
  }
}
