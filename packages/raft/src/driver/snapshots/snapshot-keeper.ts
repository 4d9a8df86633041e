import type { Cancel, Offset, SnapshotInfo, Snapshots } from '@quorate/base'
import { assertInvariant, errorMessage, overlapsSnapshots, raceSignal } from '@quorate/base/internal'
import { RaftError } from '../../errors.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { SessionTable } from '../sessions/session-table.ts'
import type { Delivery, Position } from '../state-machine/delivery.ts'
import { StallWatch } from '../state-machine/stall-watch.ts'
import { inBlocks } from './in-blocks.ts'
import { PieceReader, type ReadAhead } from './piece-reader.ts'
import { encodePreamble, type SnapshotPreamble } from './preamble.ts'
import type { SnapshotAnswers } from './snapshot-answers.ts'
import { createSnapshot, findSnapshot, nameOf } from './stored-snapshots.ts'

/** Above it the interval grows with the snapshot, so that the cost of snapshots stays proportional to what was written. */
const largeSnapshotBytes = 80 * 1024 * 1024

/** The usual size of a write to a snapshot. */
const minBlockBytes = 65_536
/** Limits the pause for one write of a snapshot that is behind the log. */
const maxBlockBytes = 1_048_576

/** Milliseconds that an iterator may take for one piece before the node warns. */
const stallMs = 60_000

/** Dependencies of a {@link SnapshotKeeper}. */
export interface SnapshotKeeperOptions {
  readonly options: NodeOptions
  readonly snapshots: Snapshots
  readonly loop: CoreLoop
  readonly delivery: Delivery
  readonly sessions: SessionTable
  readonly answers: SnapshotAnswers
}

/**
 * Takes snapshots by size, by time and on request.
 *
 * The order is: make the snapshot durable, tell the core, delete older snapshots, compact the log up to the oldest retained
 * one. The log therefore always starts at or before the end of a complete snapshot. A failure before the compaction loses only
 * this snapshot, and the next interval tries again.
 */
export class SnapshotKeeper {
  readonly #options: SnapshotKeeperOptions
  #bytesSince = 0
  #making: Promise<SnapshotInfo> | undefined
  /** The pieces of `#making`. */
  #pieces: PieceReader | undefined
  /** Holds the state machine at a boundary until `#making` has ended. */
  #boundary: PromiseWithResolvers<void> | undefined
  /** The interval has elapsed during an awaited `apply`. */
  #isDue = false
  /** The result of the calls of `make` that wait for an awaited `apply`. */
  #requested: PromiseWithResolvers<SnapshotInfo | undefined> | undefined
  #failure: string | undefined
  /** One for each snapshot in progress. */
  readonly #watches = new Set<StallWatch>()
  #cancelTimer: Cancel | undefined
  readonly #stopped = new AbortController()

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options
  }

  /** Starts the interval timer. */
  begin(): void {
    const { clock, snapshotIntervalMs, stateMachine } = this.#options.options
    this.#cancelTimer = clock.setTimer(snapshotIntervalMs, () => {
      // A start replays nothing that a checkpoint covers, so a large snapshot would gain nothing.
      const isLarge = (this.#options.snapshots.latest?.bytes ?? 0) > largeSnapshotBytes
      if (!isLarge || stateMachine.resume === undefined) this.#makeUnasked()
      this.begin()
    })
  }

  /** The state machine applied this many more bytes, and is idle. */
  applied(bytes: number): void {
    this.#bytesSince += bytes
    if (this.#isDue || this.#requested !== undefined) this.#makePostponed()
    const { options, snapshots } = this.#options
    if (this.#bytesSince < options.snapshotIntervalBytes) return
    const scale = (snapshots.latest?.bytes ?? 0) / largeSnapshotBytes
    if (this.#bytesSince >= scale * options.snapshotIntervalBytes) this.#makeUnasked()
  }

  /** Bytes of the log that were applied since the last snapshot. */
  get bytesSince(): number {
    return this.#bytesSince
  }

  /** See `RaftStatus.snapshotFailure`. */
  get failure(): string | undefined {
    return this.#stall ?? this.#failure
  }

  get #stall(): string | undefined {
    if (this.#watches.size === 0 || ![...this.#watches].some(({ isStalled }) => isStalled)) return undefined
    const effect = this.#boundary === undefined ? '' : ', and `apply` is blocked at a boundary'
    return `the iterator of a snapshot has not advanced for ${stallMs / 1_000} s, so the log grows${effect}`
  }

  /** The snapshot is not abandoned, because the next one would have to wait for this iterator anyway. */
  #warnIfStalled(): void {
    const message = this.#stall
    if (message !== undefined) this.#options.options.logger.warn({ code: 'SNAPSHOT_FAILED' }, message)
  }

  /** The state was replaced by one that is this many bytes of the log after the last snapshot. */
  replaced(bytesSince = 0): void {
    this.#bytesSince = bytesSince
    this.#failure = undefined
  }

  /**
   * Takes a snapshot of at least the currently applied state, or returns the last one if nothing was applied since.
   *
   * @returns when it is durable and the log is compacted; `undefined` if nothing was ever applied
   * @throws what the state machine's iteration throws, LOG_SNAPSHOT_TOO_LARGE, LOG_IO, LOG_CLOSED
   */
  async make(): Promise<SnapshotInfo | undefined> {
    // A snapshot in progress may be older than this call.
    while (this.#making !== undefined) await this.#making.catch(() => undefined)
    const { delivery } = this.#options
    const { signal } = this.#stopped
    if (delivery.isReplacing && !signal.aborted) return delivery.replaced.then(() => this.make())
    if (delivery.isApplying) return raceSignal((this.#requested ??= Promise.withResolvers()).promise, signal)
    const { position } = delivery
    if (position.offset === 0) return undefined
    const existing = this.#existing(position)
    if (existing !== undefined) return existing
    // A stop waits neither for `load` nor for an earlier iterator, so both may still run.
    signal.throwIfAborted()
    return this.#begin(position)
  }

  /**
   * Takes a snapshot of exactly the applied state. Two iterators may share a buffer or a cursor, so the new one starts after an
   * unfinished one. It may capture nothing until then, so the state stays as it is.
   */
  makeAtBoundary(): void {
    if (this.#pieces?.isIterating !== true || this.#isOfStore) return this.#makeAtOnce()
    this.#boundary = Promise.withResolvers()
    this.#options.delivery.holdUntil(this.#boundary.promise)
    this.#warnIfStalled()
  }

  /** A store's iterators read immutable images, so nothing waits for them. */
  get #isOfStore(): boolean {
    return Reflect.get(this.#options.options.boundaries ?? {}, overlapsSnapshots) === true
  }

  /** An iterator over the live state would be torn if `apply` ran between its pieces. One block is cheap to read at once. */
  get #readAhead(): ReadAhead | undefined {
    if (this.#isOfStore) return undefined
    return { bytes: minBlockBytes, onPending: (read) => this.#options.delivery.holdBriefly(read) }
  }

  /** The snapshot is written after the one in progress. */
  #makeAtOnce(): void {
    const { delivery, options } = this.#options
    const { position, replaced } = delivery
    if (this.#isStopped || delivery.isReplacing || this.#existing(position) !== undefined) return
    this.#begin(position).catch((err: unknown) => {
      if (this.#isStopped) return
      // `load` may take away what the iterator reads, and the leader's snapshot is newer anyway.
      if (delivery.replaced !== replaced)
        return options.logger.info({ err, ...position }, "the leader's snapshot has overtaken this node's")
      // The steps after the file is complete can fail too.
      const isMade = this.#existing(position) !== undefined
      if (!isMade) this.#failure = errorMessage(err)
      const what = isMade
        ? 'the snapshot was made, but a later step failed'
        : 'no snapshot was made, so the log grows'
      const message = `${what}: ${errorMessage(err)}`
      options.logger.error({ code: 'SNAPSHOT_FAILED', err, ...position }, message)
    })
  }

  /** See `RaftNode.compactThrough`. */
  async compactThrough(offset: Offset): Promise<Offset | undefined> {
    while (this.#making !== undefined) await this.#making.catch(() => undefined)
    const { snapshots, loop, delivery, options } = this.#options
    const applied = snapshots.all.filter(({ endOffset }) => endOffset <= delivery.appliedOffset)
    const base = applied.find(({ endOffset }) => endOffset > offset && endOffset >= loop.core.startOffset)
    const retainFrom = options.retainFrom?.()
    this.#stopped.signal.throwIfAborted()
    if (base === undefined || base.endOffset > (retainFrom ?? Infinity)) return undefined
    const [snapshotId, retainsLog] = [nameOf(applied.at(-1)!), retainFrom !== undefined]
    loop.step({ type: 'snapshot-made', snapshotId, oldest: nameOf(base), retainsLog })
    for (const snapshot of applied.slice(0, applied.indexOf(base)))
      if (findSnapshot(snapshots, snapshot) !== undefined) await snapshots.delete(snapshot)
    await options.log.deleteBefore(base.endOffset)
    return base.endOffset
  }

  /** Abandons the snapshot in progress, and starts no other. */
  async stop(): Promise<void> {
    this.#stopped.abort(new RaftError('RAFT_CLOSED', 'the node has stopped; the snapshot was abandoned'))
    this.#cancelTimer?.()
    await this.#making?.catch(() => undefined)
  }

  get #isStopped(): boolean {
    return this.#stopped.signal.aborted
  }

  /** A busy state machine is idle only in this step: a promise job would run after the next `apply` has begun. */
  #makePostponed(): void {
    const requested = this.#requested
    const isDue = this.#isDue
    this.#requested = undefined
    this.#isDue = false
    requested?.resolve(this.make())
    if (isDue) this.#makeUnasked()
  }

  #makeUnasked(): void {
    const { delivery, loop, options } = this.#options
    if (this.#making !== undefined || delivery.isReplacing) return
    this.#isDue = delivery.isApplying
    if (this.#isDue || delivery.appliedOffset === 0) return
    try {
      if (options.stateMachine.canSnapshot?.() === false) return
    } catch (error) {
      // The caller may be a timer, where an exception would end the process.
      return loop.fail(error as Error)
    }
    this.#makeAtOnce()
  }

  #existing({ offset, epoch }: Position): SnapshotInfo | undefined {
    return findSnapshot(this.#options.snapshots, { endOffset: offset, epoch })
  }

  #begin(position: Position): Promise<SnapshotInfo> {
    this.#bytesSince = 0
    const { promise, resolve, reject } = Promise.withResolvers<SnapshotInfo>()
    const making = this.#take(position, this.#making, reject)
    this.#making = making
    const ended = making.finally(() => {
      if (this.#making !== making) return
      const boundary = this.#boundary
      this.#making = this.#pieces = this.#boundary = undefined
      // In this step, so that the callers who wait for `#making` wait for the boundary too.
      if (boundary !== undefined) this.#makeAtOnce()
      boundary?.resolve()
    })
    ended.then(resolve, reject)
    return promise
  }

  async #take(
    position: Position,
    earlier: Promise<unknown> | undefined,
    failEarly: (error: unknown) => void,
  ): Promise<SnapshotInfo> {
    const { stateMachine, clock, logger } = this.#options.options
    // Captured before the first await, so that the state matches the position.
    const header = encodePreamble(preambleAt(this.#options, position.offset))
    const watch = new StallWatch(clock, stallMs, () => this.#warnIfStalled())
    const pieces = (this.#pieces = new PieceReader(stateMachine, this.#readAhead, watch))
    this.#watches.add(watch)
    try {
      if (earlier !== undefined) await earlier.catch(() => undefined)
      return await this.#write(position, header, pieces)
    } catch (error) {
      // The caller does not wait for a piece, which may never come.
      if (pieces.isReading) failEarly(error)
      const released = pieces.release().catch((err: unknown) => {
        const message = `cannot close the iterator of an abandoned snapshot: ${errorMessage(err)}`
        logger.error({ code: 'SNAPSHOT_FAILED', err, ...position }, message)
      })
      // The next snapshot may need what this one holds. `close` does not wait for that.
      await raceSignal(released, this.#stopped.signal).catch(() => undefined)
      throw error
    } finally {
      watch.stop()
      this.#watches.delete(watch)
    }
  }

  async #write(
    { offset, epoch, timestampMs }: Position,
    header: Uint8Array,
    pieces: PieceReader,
  ): Promise<SnapshotInfo> {
    const { snapshots, options } = this.#options
    const writer = await createSnapshot(snapshots, { endOffset: offset, epoch, timestampMs })
    try {
      await writer.write(header)
      let writtenBytes = 0
      // A busy node may apply far more than a block during each write, and the snapshot must keep up with the log.
      const blockBytes = (): number =>
        Math.max(minBlockBytes, Math.min(this.#bytesSince - writtenBytes, maxBlockBytes))
      for await (const block of inBlocks(pieces, blockBytes, this.#stopped.signal)) {
        await writer.write(block)
        writtenBytes += block.byteLength
      }
      const made = await writer.finish()
      this.#failure = undefined
      options.logger.info({ endOffset: offset, epoch, bytes: made.bytes }, 'made a snapshot')
      await this.#retain(made)
      options.stateMachine.snapshotMade?.(nameOf(made))
      return made
    } finally {
      await writer.close()
    }
  }

  /** Deletes surplus snapshots, and the log before the oldest remaining one. */
  async #retain(made: SnapshotInfo): Promise<void> {
    const { snapshots, loop, delivery, answers, options } = this.#options
    // A snapshot from the leader may have overtaken this one, or may be there without being installed.
    const applied = snapshots.all.filter(({ endOffset }) => endOffset <= delivery.appliedOffset)
    const useful = applied.filter(({ endOffset }) => endOffset >= loop.core.startOffset)
    const retainFrom = options.retainFrom?.()
    const retainsLog = retainFrom !== undefined
    const from = retainFrom ?? Infinity
    // A follower needs a snapshot at or before the retained log. The next one takes that role when `from` passes it.
    const base = useful.findLast(({ endOffset }) => endOffset <= from)
    const next = useful.find(({ endOffset }) => endOffset > from)
    const boundary = options.boundaries?.pending() ?? Infinity
    const pinned = useful.find(({ endOffset }) => endOffset > boundary)
    const needed = new Set([base, next, pinned, ...useful.slice(-options.snapshotRetainCount)])
    const kept = useful.filter((snapshot) => needed.has(snapshot) || answers.isInUse(snapshot))
    const [oldest] = kept
    const latest = kept.at(-1)
    if (this.#isStopped || oldest === undefined || latest === undefined) return
    assertInvariant(latest.endOffset >= made.endOffset, 'a snapshot that was just made is kept')
    const start = base === undefined ? undefined : nameOf(oldest)
    loop.step({ type: 'snapshot-made', snapshotId: nameOf(latest), oldest: start, retainsLog })
    for (const snapshot of applied)
      if (!kept.includes(snapshot) && findSnapshot(snapshots, snapshot) !== undefined)
        await snapshots.delete(snapshot)
    if (start === undefined) return
    await options.log.deleteBefore(start.endOffset).catch((error: unknown) => loop.fail(error as Error))
  }
}

/** Raft's own data for a snapshot or a checkpoint of the applied state, which ends at `offset`. */
export function preambleAt(
  { loop, sessions }: Pick<SnapshotKeeperOptions, 'loop' | 'sessions'>,
  offset: Offset,
): SnapshotPreamble {
  const { base, isRecorded, quorumId } = loop.core.voterHistory.at(offset)
  return {
    ...(quorumId === undefined ? {} : { quorumId }),
    ...(isRecorded ? { voters: base } : {}),
    ...(sessions.size > 0 ? { sessions: sessions.toData() } : {}),
  }
}
