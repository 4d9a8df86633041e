import type { Fetched } from '@quorate/broker'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import type { Listed } from '../fetch-sessions/session-feed.ts'
import { isZstd } from './zstd.ts'

const firstVersionWithStorageError = 6
const firstVersionWithZstd = 10

/** Replaces a result that a client of this Fetch version would not understand. */
export function forVersion(result: Failure | Fetched, version: number): Failure | Fetched {
  if (isFailure(result)) {
    const isTooNew = result.error === 'KAFKA_STORAGE_ERROR' && version < firstVersionWithStorageError
    return isTooNew ? failure('NOT_LEADER_OR_FOLLOWER', result.message) : result
  }
  return version < firstVersionWithZstd && result.batches.some(isZstd)
    ? failure('UNSUPPORTED_COMPRESSION_TYPE', `zstd requires Fetch version ${firstVersionWithZstd}`)
    : result
}

export function responsesOf(listed: Listed) {
  return Array.from(listed, ([{ topic, topicId }, partitions]) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partitionId, result }) => responseOf(partitionId, result)),
  }))
}

/** The bytes of all listed batches. */
export function sizeOf(listed: Listed): number {
  let bytes = 0
  for (const partitions of listed.values())
    for (const { result } of partitions)
      if (!isFailure(result)) for (const batch of result.batches) bytes += batch.length
  return bytes
}

function responseOf(partitionIndex: number, result: Failure | Fetched) {
  if (isFailure(result)) return { partitionIndex, errorCode: codeOf(result), highWatermark: -1 }
  const {
    batches: records,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    abortedTransactions = null,
  } = result
  return { partitionIndex, highWatermark, lastStableOffset, logStartOffset, abortedTransactions, records }
}
