import type { Batch } from '@quorate/base'
import { type BatchHeader, encodeBatch, readBatchHeader, stampTimestamp } from '@quorate/kafka-protocol'
import type { ReplicaLog } from '../replicas/replica-log.ts'

/** The byte of a batch that has the transactional flag, and the flag. */
const flagPosition = 22
const transactionalFlag = 0x10

/**
 * Applies the outcomes of transactions to batches below the last stable offset. An aborted batch loses its records, and both it and a
 * committed one become plain batches, whose meaning no longer depends on a marker.
 */
export async function decidedBatches(log: ReplicaLog, batches: readonly Batch[]): Promise<readonly Batch[]> {
  if (log.producers.transactions.markerEndOffset <= batches[0]!.baseOffset) return batches
  const headers = batches.map(({ payload }) => readBatchHeader(payload))
  const aborted = await log.derived.findAborts(headers)
  return batches.map((batch, index) => {
    const header = headers[index]!
    return header.isTransactional && !header.isControl ? decided(batch, header, !aborted.has(header)) : batch
  })
}

/** A transactional batch as a plain one, without its records unless it is committed. */
export function decided(batch: Batch, header: BatchHeader, isCommitted: boolean): Batch {
  if (!isCommitted) return { ...batch, payload: encodeBatch([], { ...header, isTransactional: false }) }
  const payload = Buffer.from(batch.payload)
  payload[flagPosition]! &= ~transactionalFlag
  // This computes the checksum again.
  stampTimestamp(payload, header.maxTimestamp, header.isLogAppendTime)
  return { ...batch, payload }
}
