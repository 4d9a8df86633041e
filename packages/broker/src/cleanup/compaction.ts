import { hash } from 'node:crypto'
import { type Batch, type Clock, nextOffset, type Offset, sleep } from '@quorate/base'
import { readBatchHeader, RecordCursor, rewriteBatch } from '@quorate/kafka-protocol'
import type { CleanerState } from '../partition/checkpoint.ts'
import { largestBatchBytes, type TopicConfig } from '../partition/topic-config.ts'
import type { ReplicaLog } from '../replicas/replica-log.ts'
import { payloadBytes } from '../storage/batch-list.ts'

/** What a compaction works with. */
export interface CompactionContext {
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly maxDecompressedBytes: number
  /** Time between two checks of one log. */
  readonly intervalMs: number
}

/** The offset of the last record of each key, among the records from the clean offset to `endOffset`. */
interface KeyMap {
  readonly latest: ReadonlyMap<string, Offset>
  readonly endOffset: Offset
}

/** Bounds the memory of one pass to about 50 MB. The next pass continues where it ended. */
const maxKeys = 500_000
const longestPlainKey = 32

/** Runs one pass of compaction over the committed records, if one is due. Every replica compacts its own log. */
export async function compact(
  log: ReplicaLog,
  config: TopicConfig,
  context: CompactionContext,
): Promise<void> {
  const nowMs = context.clock.wallTime()
  const isDirty = Math.max(log.cleaner.cleanOffset, log.startOffset) < log.highWatermark
  if (isDirty && log.cleaner.dirtySinceMs < 0) log.cleaner = { ...log.cleaner, dirtySinceMs: nowMs }
  const { cleaner, removals } = log
  const dropsTombstones =
    cleaner.tombstonesSinceMs >= 0 && nowMs >= cleaner.tombstonesSinceMs + config.deleteRetentionMs
  // The oldest uncompacted record may have arrived a whole interval before the check that noticed it.
  const isOverdue = nowMs - cleaner.dirtySinceMs + context.intervalMs >= config.maxCompactionLagMs
  const isDue = isOverdue || isWorthCompacting(cleaner, log.stored?.sizeBytes ?? 0, config, nowMs)
  if (!dropsTombstones && !(isDirty && isDue)) return
  const keys = await mapKeys(log, config, context)
  if (!dropsTombstones && keys.latest.size === 0 && keys.endOffset <= cleaner.cleanOffset) return
  const filter = new RecordFilter(keys, log.startOffset, dropsTombstones ? cleaner.tombstoneOffset : 0)
  let cleanBytes = 0
  for await (const batches of log.scan(log.startOffset, keys.endOffset)) {
    const retained = compactBatches(batches, log, filter, context)
    const isChanged = batches.some(({ payload }, index) => payload !== retained[index]?.payload)
    if (isChanged && !(await log.replace(retained, removals))) return
    cleanBytes += payloadBytes(retained)
    await sleep(context.clock, 0, context.signal)
  }
  if (log.removals !== removals) return
  const tombstones =
    cleaner.tombstonesSinceMs >= 0 && !dropsTombstones
      ? cleaner
      : {
          tombstoneOffset: keys.endOffset,
          tombstonesSinceMs: filter.hasTombstones ? context.clock.wallTime() : -1,
        }
  const dirtySinceMs = keys.endOffset < log.highWatermark ? cleaner.dirtySinceMs : -1
  log.cleaner = { ...cleaner, ...tombstones, cleanOffset: keys.endOffset, cleanBytes, dirtySinceMs }
}

/** Kafka never compacts a segment before it is rolled, and applications count on that delay. */
function isWorthCompacting(
  cleaner: CleanerState,
  sizeBytes: number,
  config: TopicConfig,
  nowMs: number,
): boolean {
  const dirtyBytes = sizeBytes > cleaner.cleanBytes ? sizeBytes - cleaner.cleanBytes : sizeBytes
  const ageMs = nowMs - cleaner.dirtySinceMs
  const isRolled = dirtyBytes >= config.segmentBytes || ageMs >= config.segmentMs
  return isRolled && dirtyBytes >= sizeBytes * config.minCleanableDirtyRatio
}

async function mapKeys(log: ReplicaLog, config: TopicConfig, context: CompactionContext): Promise<KeyMap> {
  const { clock, signal } = context
  const { highWatermark } = log
  const newestMs = config.minCompactionLagMs > 0 ? clock.wallTime() - config.minCompactionLagMs : Infinity
  const latest = new Map<string, Offset>()
  let endOffset = Math.max(log.cleaner.cleanOffset, log.startOffset)
  for await (const batches of log.scan(endOffset, highWatermark)) {
    for (const batch of batches) {
      if (batch.timestampMs > newestMs || latest.size >= maxKeys) return { latest, endOffset }
      for (const record = new RecordCursor(batch.payload, context); record.next();)
        if (record.keyLength >= 0) latest.set(keyName(record.key!), record.offset)
      endOffset = nextOffset(batch)
    }
    await sleep(clock, 0, signal)
  }
  return { latest, endOffset }
}

/** A hash is longer than any plain key, so the two kinds cannot collide. */
function keyName(key: Buffer): string {
  return key.length <= longestPlainKey ? key.toString('latin1') : hash('sha256', key, 'base64')
}

/** Decides which records survive a pass. */
class RecordFilter {
  hasTombstones = false
  readonly #latest: KeyMap['latest']
  readonly #startOffset: Offset
  readonly #tombstoneOffset: Offset

  constructor({ latest }: KeyMap, startOffset: Offset, tombstoneOffset: Offset) {
    this.#latest = latest
    this.#startOffset = startOffset
    this.#tombstoneOffset = tombstoneOffset
  }

  readonly keep = ({ key, offset, valueLength }: RecordCursor): boolean => {
    if (key === null || offset < this.#startOffset) return false
    if (offset < (this.#latest.get(keyName(key)) ?? -1)) return false
    if (valueLength >= 0) return true
    if (offset < this.#tombstoneOffset) return false
    this.hasTombstones = true
    return true
  }
}

/** Returns batches that cover the same offsets and epochs. A removed batch's offsets go to the batch after it. */
function compactBatches(
  batches: readonly Batch[],
  log: ReplicaLog,
  { keep }: RecordFilter,
  { maxDecompressedBytes }: CompactionContext,
): Batch[] {
  const retained: Batch[] = []
  let { baseOffset } = batches[0]!
  for (const [index, batch] of batches.entries()) {
    const rewritten = rewriteBatch(batch.payload, { keep, maxDecompressedBytes })
    // Our compressor can be weaker than the producer's.
    const payload = rewritten.length > largestBatchBytes ? batch.payload : rewritten
    const header = readBatchHeader(payload)
    const next = batches[index + 1]
    const canMerge = next?.epoch === batch.epoch && nextOffset(next) - baseOffset < 2 ** 31
    if (header.recordCount === 0 && canMerge && !log.producers.remembers(header)) continue
    retained.push({ ...batch, baseOffset, count: nextOffset(batch) - baseOffset, payload })
    baseOffset = nextOffset(batch)
  }
  return retained
}
