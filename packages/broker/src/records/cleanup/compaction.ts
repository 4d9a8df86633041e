import { hash } from 'node:crypto'
import { type Batch, type Clock, type Logger, nextOffset, type Offset, sleep } from '@quorate/base'
import {
  type BatchHeader,
  encodeBatch,
  KafkaProtocolError,
  readBatchHeader,
  type RecordCursor,
} from '@quorate/kafka-protocol'
import type { RecordWork } from '../memory/record-work.ts'
import type { Replica } from '../replicas/replica.ts'
import { payloadBytes } from '../storage/batch-list.ts'
import { compactableEnd } from './compactable.ts'
import { decidedBatches } from './decided-batches.ts'

/** What a compaction works with. */
export interface CompactionContext {
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
  readonly work: RecordWork
  /** The largest batch that can be replicated. */
  readonly maxBatchBytes: number
  /** Time between two checks of one log. */
  readonly intervalMs: number
}

/** Bounds the memory of one pass to about 50 MB. The next pass continues where it ended. */
const maxKeys = 500_000
const longestPlainKey = 32

/**
 * Runs one pass of compaction over the records below the last stable offset, if one is due. Every replica compacts its own log.
 *
 * @param forcedEnd - compacts the records before this offset even if they are not due
 */
export async function compact(
  replica: Replica,
  context: CompactionContext,
  forcedEnd?: Offset,
): Promise<void> {
  const { log, config } = replica
  const { clock, intervalMs, signal } = context
  if (log.derived.isStale) return
  const nowMs = clock.wallTime()
  const isDirty = Math.max(log.cleaner.cleanOffset, log.startOffset) < log.lastStableOffset
  if (isDirty && log.cleaner.dirtySinceMs < 0) log.cleaner = { ...log.cleaner, dirtySinceMs: nowMs }
  const { removals } = log
  const { tombstoneOffset, tombstonesSinceMs } = log.cleaner
  // A replica that missed a tombstone would keep the deleted value for good, and serve it once it leads.
  const dropsTombstones =
    tombstonesSinceMs >= 0 &&
    nowMs >= tombstonesSinceMs + config.deleteRetentionMs &&
    log.replicatedOffset >= tombstoneOffset
  const waitedOffset = dropsTombstones || tombstonesSinceMs < 0 ? tombstoneOffset : 0
  // A new replica can copy a transaction's records from one leader, and its marker from the next. So no replica may still have them.
  const markerOffset = Math.min(waitedOffset, log.compactedOffset, log.producers.transactions.markerEndOffset)
  const dropsMarkers = markerOffset > log.abortStartOffset
  if (dropsMarkers && !(await saveMarkerOffset(log, markerOffset))) return
  const { cleaner } = log
  const pause = (): Promise<void> => sleep(clock, 0, signal)
  const dueEnd = forcedEnd ?? (await compactableEnd(log, config, { nowMs, intervalMs, pause }))
  const pass = new Pass(replica, context, dropsTombstones ? tombstoneOffset : 0, waitedOffset)
  const endOffset = await pass.mapKeys(Math.min(dueEnd, log.lastStableOffset))
  if (!dropsTombstones && !dropsMarkers && endOffset <= Math.max(cleaner.cleanOffset, log.startOffset)) return
  let cleanBytes = 0
  for await (const batches of log.scan(log.startOffset, endOffset)) {
    const retained = await pass.filter(await decidedBatches(log, batches))
    const isChanged = batches.some(({ payload }, index) => payload !== retained[index]?.payload)
    if (isChanged && !(await log.replace(retained, removals))) return
    cleanBytes += payloadBytes(retained)
    await pause()
  }
  if (log.removals !== removals) return
  const tombstones =
    cleaner.tombstonesSinceMs >= 0 && !dropsTombstones
      ? cleaner
      : { tombstoneOffset: endOffset, tombstonesSinceMs: pass.hasTombstones ? clock.wallTime() : -1 }
  // The records after a complete pass are a new segment, whose age starts now.
  const remainderSinceMs = endOffset === dueEnd && dueEnd > cleaner.cleanOffset ? nowMs : cleaner.dirtySinceMs
  const dirtySinceMs = endOffset < log.highWatermark ? remainderSinceMs : -1
  log.cleaner = { ...cleaner, ...tombstones, cleanOffset: endOffset, cleanBytes, dirtySinceMs }
}

/** An older checkpoint may have a transaction open, and a replay from it would not find a marker that was dropped. */
async function saveMarkerOffset(log: Replica['log'], markerOffset: Offset): Promise<boolean> {
  const previous = log.cleaner.markerOffset
  log.cleaner = { ...log.cleaner, markerOffset }
  if (await log.checkpoint()) return true
  log.cleaner = { ...log.cleaner, markerOffset: Math.min(previous, log.cleaner.markerOffset) }
  return false
}

/** Decides which records survive one pass. */
class Pass {
  /** Whether a retained tombstone or marker can be dropped by a later pass. */
  hasTombstones = false
  /** The offset of the last record of each key, among the records that were not compacted before. */
  readonly #latest = new Map<string, Offset>()
  readonly #replica: Replica
  readonly #context: CompactionContext
  readonly #startOffset: Offset
  readonly #lastOffset: Offset
  /** The tombstones below it are dropped. */
  #tombstoneOffset: Offset
  /** The markers below it have stayed for `delete.retention.ms`. */
  readonly #waitedOffset: Offset

  constructor(replica: Replica, context: CompactionContext, tombstoneOffset: Offset, waitedOffset: Offset) {
    this.#replica = replica
    this.#context = context
    this.#startOffset = replica.log.startOffset
    this.#lastOffset = replica.log.highWatermark - 1
    this.#tombstoneOffset = tombstoneOffset
    this.#waitedOffset = waitedOffset
  }

  /** @returns where the pass ends: at `to`, or earlier if records are too young or their keys too many */
  async mapKeys(to: Offset): Promise<Offset> {
    const { log, config } = this.#replica
    const { clock, signal, work } = this.#context
    const newestMs = config.minCompactionLagMs > 0 ? clock.wallTime() - config.minCompactionLagMs : Infinity
    const latest = this.#latest
    let endOffset = Math.max(log.cleaner.cleanOffset, log.startOffset)
    const visit = ({ key, offset }: RecordCursor): boolean => {
      if (offset < endOffset) return true
      if (key !== null) latest.set(keyName(key), offset)
      endOffset = offset + 1
      return latest.size < maxKeys
    }
    for await (const batches of log.scan(endOffset, to)) {
      for (const batch of await decidedBatches(log, batches)) {
        if (batch.timestampMs > newestMs || nextOffset(batch) > log.lastStableOffset) return endOffset
        signal.throwIfAborted()
        if (!readBatchHeader(batch.payload).isControl)
          await work.scan(batch.payload, visit).catch(ignoreUnreadable)
        if (latest.size >= maxKeys) return endOffset
        endOffset = nextOffset(batch)
      }
      await sleep(clock, 0, signal)
    }
    return endOffset
  }

  /** Returns batches that cover the same offsets and epochs. A removed batch's offsets go to the batch after it. */
  async filter(batches: readonly Batch[]): Promise<Batch[]> {
    const retained: Batch[] = []
    let { baseOffset } = batches[0]!
    for (const [index, batch] of batches.entries()) {
      const payload = await this.#rewrite(batch)
      const header = readBatchHeader(payload)
      const next = batches[index + 1]
      const canMerge = next?.epoch === batch.epoch && nextOffset(next) - baseOffset < 2 ** 31
      if (header.recordCount === 0 && canMerge && !this.#replica.log.producers.remembers(header)) continue
      retained.push({ ...batch, baseOffset, count: nextOffset(batch) - baseOffset, payload })
      baseOffset = nextOffset(batch)
    }
    return retained
  }

  async #rewrite({ payload, baseOffset }: Batch): Promise<Uint8Array> {
    const { work, logger, signal, maxBatchBytes } = this.#context
    signal.throwIfAborted()
    const header = readBatchHeader(payload)
    if (header.isControl) return this.#keepsMarker(header) ? payload : gapFor(header)
    try {
      const rewritten = await work.rewrite(payload, this.#keep)
      // Our compressor can be weaker than the producer's.
      return rewritten.length > Math.max(maxBatchBytes, payload.length) ? payload : rewritten
    } catch (err) {
      ignoreUnreadable(err)
      logger.warn(
        { err, partition: this.#replica.name, baseOffset },
        'compaction keeps a batch that it cannot read',
      )
      // It may hold a value that a later tombstone deletes.
      this.#tombstoneOffset = 0
      return payload
    }
  }

  #keepsMarker(header: BatchHeader): boolean {
    const { cleaner, producers } = this.#replica.log
    const { baseOffset: offset } = header
    this.hasTombstones ||= offset >= this.#waitedOffset
    return offset >= cleaner.markerOffset || offset === this.#lastOffset || producers.remembers(header)
  }

  readonly #keep = ({ key, offset, valueLength }: RecordCursor): boolean => {
    // Some consumers never move past a log that ends with an empty batch.
    if (offset === this.#lastOffset) return true
    if (key === null || offset < this.#startOffset) return false
    if (offset < (this.#latest.get(keyName(key)) ?? -1)) return false
    if (valueLength >= 0) return true
    if (offset < this.#tombstoneOffset) return false
    this.hasTombstones = true
    return true
  }
}

/** Not every client can read a control batch without records. */
function gapFor({ baseOffset, leaderEpoch, maxTimestamp }: BatchHeader): Uint8Array {
  return encodeBatch([], { baseOffset, leaderEpoch, maxTimestamp })
}

/** An earlier release, or a higher `maxDecompressedBytes`, may have accepted a batch that is invalid now. */
function ignoreUnreadable(error: unknown): void {
  if (!(error instanceof KafkaProtocolError)) throw error
}

/** A hash is longer than any plain key, so the two kinds cannot collide. */
function keyName(key: Buffer): string {
  return key.length <= longestPlainKey ? key.toString('latin1') : hash('sha256', key, 'base64')
}
