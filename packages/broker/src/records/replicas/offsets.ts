import type { Offset } from '@quorate/base'
import { readBatchHeader } from '@quorate/kafka-protocol'
import { epochEnding } from '../partition/divergence.ts'
import { failure, type PartitionResult } from '../partition/failure.ts'
import {
  leadershipLost,
  type LedReplica,
  ledReplica,
  readFailure,
  type RequestContext,
} from './led-replica.ts'
import type { ReplicaLog } from './replica-log.ts'
import type { DeleteRecordsRequest, EpochEnd, ListedOffset, ListOffsetRequest } from './replicas.ts'

/** The special timestamps of ListOffsets. */
const Timestamp = { latest: -1, earliest: -2, largest: -3, earliestLocal: -4 } as const

const notFound: ListedOffset = { offset: -1, timestamp: -1, leaderEpoch: -1 }

/** Implements `Replicas.listOffset`. */
export async function listOffset(
  context: RequestContext,
  request: ListOffsetRequest,
): Promise<PartitionResult<ListedOffset>> {
  const led = ledReplica(context, request)
  if (led.error !== undefined) return led
  const { replica, leader } = led
  const { log } = replica
  const { timestamp } = request
  if (timestamp === Timestamp.earliest || timestamp === Timestamp.earliestLocal)
    return { offset: log.startOffset, timestamp: -1, leaderEpoch: log.epochs[0]?.epoch ?? leader.leaderEpoch }
  // The previous leader may have reported a larger offset (KIP-207).
  if (log.highWatermark < leader.epochStartOffset)
    return failure(
      'OFFSET_NOT_AVAILABLE',
      `the new leader of ${replica.name} has not recovered its high watermark`,
    )
  const endOffset = request.upTo === 'last-stable-offset' ? log.lastStableOffset : log.highWatermark
  if (timestamp === Timestamp.latest)
    return { offset: endOffset, timestamp: -1, leaderEpoch: leader.leaderEpoch }
  const lease = await context.memory.responses.acquire(replica.config.maxBatchBytes)
  try {
    const wanted = timestamp === Timestamp.largest ? await largestTimestamp(context, log) : timestamp
    const found = wanted < 0 ? notFound : await firstRecordAt(context, log, wanted, endOffset)
    return leadershipLost(context, led) ?? found
  } catch (error) {
    return readFailure(context, led, error)
  } finally {
    lease?.resize(0)
  }
}

/** The first record before `endOffset` whose time is at or after `timestamp`. */
async function firstRecordAt(
  context: RequestContext,
  log: ReplicaLog,
  timestamp: number,
  endOffset: Offset,
): Promise<ListedOffset> {
  const from = await log.offsetForTimestamp(Math.min(timestamp, Number.MAX_SAFE_INTEGER))
  for await (const batches of log.scan(from ?? Infinity, endOffset))
    for (const { payload, epoch } of batches) {
      if (readBatchHeader(payload).maxTimestamp < timestamp) continue
      let found = notFound
      await context.work.scan(payload, (record) => {
        if (record.timestamp < timestamp || record.offset < log.startOffset) return true
        found = { offset: record.offset, timestamp: record.timestamp, leaderEpoch: epoch }
        return false
      })
      if (found !== notFound) return found.offset < endOffset ? found : notFound
    }
  return notFound
}

/** A binary search over lookups by timestamp, which spares the logs another index. Returns -1 if no record has a timestamp. */
async function largestTimestamp(context: RequestContext, log: ReplicaLog): Promise<number> {
  let [low, high] = [-1, Number.MAX_SAFE_INTEGER]
  while (low < high) {
    const middle = high - Math.floor((high - low) / 2)
    const found = await firstRecordAt(context, log, middle, log.highWatermark)
    if (found === notFound) high = middle - 1
    else low = found.timestamp
  }
  return low
}

/** Implements `Replicas.endOffsetForEpoch`. */
export function endOffsetForEpoch({ replica: { log }, leader }: LedReplica, leaderEpoch: number): EpochEnd {
  if (leaderEpoch < 0 || leaderEpoch > leader.leaderEpoch) return { leaderEpoch: -1, endOffset: -1 }
  if (leaderEpoch === leader.leaderEpoch) return { leaderEpoch, endOffset: log.endOffset }
  const ending = epochEnding(log, leaderEpoch)
  return { leaderEpoch: ending?.epoch ?? leaderEpoch, endOffset: ending?.endOffset ?? log.startOffset }
}

/** Implements `Replicas.deleteRecords`. */
export async function deleteRecords(
  context: RequestContext,
  request: DeleteRecordsRequest,
): Promise<PartitionResult<{ readonly lowWatermark: Offset }>> {
  const led = ledReplica(context, request)
  if (led.error !== undefined) return led
  const { replica, leader } = led
  const { log, name } = replica
  const { timeoutMs = 30_000 } = request
  if (!replica.config.deletes)
    return failure('POLICY_VIOLATION', `cannot delete records of ${name}: its cleanup.policy lacks "delete"`)
  const offset = request.offset === -1 ? log.highWatermark : request.offset
  if (!(offset >= 0 && offset <= log.highWatermark))
    return failure(
      'OFFSET_OUT_OF_RANGE',
      `offset ${offset} is not between 0 and the high watermark ${log.highWatermark} of ${name}`,
    )
  if (offset > log.startOffset && !(await log.deleteBefore(offset)))
    return failure('KAFKA_STORAGE_ERROR', `cannot delete records of ${name}; see the broker's log`)
  const check = (): PartitionResult<{ readonly lowWatermark: Offset }> | undefined => {
    const lowWatermark = leader.lowWatermark(log.startOffset)
    return leadershipLost(context, led) ?? (lowWatermark >= offset ? { lowWatermark } : undefined)
  }
  const result = await context.waits.until({ replicas: [replica], check, timeoutMs })
  return (
    result ?? failure('REQUEST_TIMED_OUT', `the followers of ${name} did not respond within ${timeoutMs} ms`)
  )
}
