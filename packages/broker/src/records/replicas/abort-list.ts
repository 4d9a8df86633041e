import type { Offset } from '@quorate/base'
import { readBatchHeader } from '@quorate/kafka-protocol'
import type { Abort } from '../partition/transactions.ts'
import type { ReplicaLog } from './replica-log.ts'
import type { AbortedTransaction } from './replicas.ts'

/**
 * The aborted transactions that have records in the batches of a response. Each is listed with its first batch there, not with its
 * true start: kafkajs activates only one entry for each record, and would deliver aborted records of the others.
 *
 * @param abortsFrom - the log's `abortStartOffset` before the batches were read
 * @returns `undefined` if cleanup has since removed aborts that the batches may need
 */
export async function listAborts(
  log: ReplicaLog,
  batches: readonly Uint8Array[],
  abortsFrom: Offset,
): Promise<AbortedTransaction[] | undefined> {
  const headers = batches.map((batch) => readBatchHeader(batch))
  const isObsolete = (): boolean => log.abortStartOffset > Math.max(abortsFrom, headers[0]!.baseOffset)
  const found = await log.derived.findAborts(headers).catch((error: unknown) => {
    if (!isObsolete()) throw error
  })
  if (found === undefined || isObsolete()) return undefined
  const listed = new Map<Abort, AbortedTransaction>()
  for (const header of headers) {
    const abort = found.get(header)
    if (abort !== undefined && !listed.has(abort))
      listed.set(abort, { producerId: abort.producerId, firstOffset: header.baseOffset })
  }
  return [...listed.values()]
}
