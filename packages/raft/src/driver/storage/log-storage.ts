import { type Batch, type Cancel, nextOffset, type Offset, type RaftLog } from '@quorate/base'
import type { Effect, WriteId } from '../../core/effects.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { NodeMeter } from '../node-meter.ts'
import { TailCache } from './tail-cache.ts'
import { type MergedWrite, mergeWrites } from './write-merger.ts'

const lossCondition =
  "this is normal after a failover, but if a voter's directory was copied or restored, acknowledged writes may be lost"

/**
 * The node's log. Recent batches are read from memory, and the rest from disk.
 *
 * Writes reach the disk in order, those of one event-loop tick together.
 */
export class LogStorage {
  readonly #log: RaftLog
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #meter: NodeMeter | undefined
  readonly #cache: TailCache
  #waiting: MergedWrite[] = []
  #lastSent: WriteId = 0
  #lastReported: WriteId = 0
  /** Records before this offset were written before the last restart, which may have forgotten that they are committed. */
  #inheritedEnd: Offset
  /** Whether this node appended the last batch as leader. */
  #endsWithOwnBatch: boolean
  #cancelCheckpoint: Cancel | undefined

  /** @param endOffset - where the log ends, as the core sees it */
  constructor(options: NodeOptions, loop: CoreLoop, meter: NodeMeter | undefined, endOffset: Offset) {
    this.#log = options.log
    this.#options = options
    this.#loop = loop
    this.#meter = meter
    this.#cache = new TailCache(endOffset, options.tailCacheBytes)
    this.#inheritedEnd = endOffset
    const { hardState, epochs } = options.log
    this.#endsWithOwnBatch =
      hardState?.vote !== undefined &&
      hardState.vote.id === options.id &&
      hardState.epoch === epochs.at(-1)?.epoch
  }

  /** Bytes that were appended and are not committed. */
  get uncommittedBytes(): number {
    return this.#cache.bytesFrom(this.#loop.core.highWatermark)
  }

  /** See `RaftStatus.pendingWrite`. */
  get pendingWrite(): number | undefined {
    return this.#lastSent > this.#lastReported ? this.#lastReported + 1 : undefined
  }

  /** Whether {@link flush} has work. */
  get hasWrites(): boolean {
    return this.#waiting.length > 0
  }

  /** Queues a write for the next `flush`. A `written` event follows. */
  write({ id, write }: Effect & { readonly type: 'write' }): void {
    if (write.truncateTo !== undefined) {
      this.#logTruncation(write.truncateTo)
      this.#cache.truncate(write.truncateTo)
    }
    if (write.batches !== undefined) {
      this.#endsWithOwnBatch = this.#loop.core.role === 'leader'
      this.#cache.append(write.batches)
      this.#meter?.appended(write.batches)
    }
    this.#waiting.push({ id, write })
  }

  /** Resets the log to the end of the snapshot, after all queued writes. */
  install({ id, snapshot, historyEnd }: Effect & { readonly type: 'install-snapshot' }): void {
    if (this.#endsWithOwnBatch) {
      const what = `replacing the log that this node wrote as leader with a snapshot, which cannot be compared with it`
      this.#options.logger.warn({ code: 'UNVERIFIED_TRUNCATION', ...snapshot }, `${what}; ${lossCondition}`)
    }
    this.#endsWithOwnBatch = false
    this.#inheritedEnd = 0
    this.#cache.restart(snapshot.endOffset)
    this.flush()
    // If it fails, so does everything after it.
    this.#log.write({ truncateTo: historyEnd }).catch(() => undefined)
    this.#report(id, this.#log.reset(snapshot.endOffset, snapshot.epoch))
  }

  /**
   * The high watermark has risen. The next write carries it; if none comes soon it gets a write of its own, so that after a
   * restart this node still refuses to truncate what it acknowledged.
   */
  checkpointSoon(): void {
    if (this.#cancelCheckpoint !== undefined) return
    const { clock, fetchMaxWaitMs } = this.#options
    const reported = this.#lastReported
    this.#cancelCheckpoint = clock.setTimer(fetchMaxWaitMs / 10, () => {
      this.#cancelCheckpoint = undefined
      // While writes keep coming they carry it, and an extra sync would delay them.
      if (this.#lastReported === reported) this.#loop.step({ type: 'checkpoint' })
      else this.checkpointSoon()
    })
  }

  /** The node has stopped. */
  stop(): void {
    this.#cancelCheckpoint?.()
  }

  /** Sends the queued writes to the disk. */
  flush(): void {
    if (this.#waiting.length === 0) return
    const writes = mergeWrites(this.#waiting)
    this.#waiting = []
    for (const { id, write: merged } of writes) {
      // Followers and the state machine share these payloads, so they must not be modified.
      const write = { givesPayloads: true, ...merged }
      this.#report(id, this.#log.write(write))
    }
  }

  /** Whole batches from `from` on, none beyond `to`; at least one if there is one, else within `maxBytes`. */
  read(
    from: Offset,
    to: Offset,
    maxBytes = this.#options.fetchMaxBytes,
  ): readonly Batch[] | Promise<readonly Batch[]> {
    return this.#cache.read(from, to, maxBytes) ?? this.#readDisk(from, to, maxBytes)
  }

  /** Evicts old durable batches from the cache, but nothing from `needed` on. */
  evict(needed: Offset): void {
    this.#cache.evict(Math.min(this.#loop.core.durableEndOffset, needed))
  }

  #logTruncation(endOffset: Offset): void {
    const { logger } = this.#options
    const what = `truncating the log to offset ${endOffset}: the leader does not have the later records`
    if (endOffset >= this.#inheritedEnd) return logger.warn({ endOffset }, what)
    const unknown = `offsets ${endOffset} to ${this.#inheritedEnd - 1} were not known to be committed when this node restarted`
    const fields = { code: 'UNVERIFIED_TRUNCATION', endOffset, previousEndOffset: this.#inheritedEnd }
    logger.warn(fields, `${what}; ${unknown}; ${lossCondition}`)
    this.#inheritedEnd = endOffset
  }

  async #readDisk(from: Offset, to: Offset, maxBytes: number): Promise<readonly Batch[]> {
    const batches = await this.#log.read(from, { maxBytes })
    return batches.filter((batch) => nextOffset(batch) <= to)
  }

  #report(id: WriteId, written: Promise<void>): void {
    this.#lastSent = id
    written.then(
      () => {
        // A reset resolves a few promise jobs later than the write after it, which has already reported it.
        if (id <= this.#lastReported) return
        this.#lastReported = id
        this.#loop.written(id)
      },
      (error: unknown) => this.#loop.fail(error as Error),
    )
  }
}
