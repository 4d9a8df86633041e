import type { PartitionId } from '@quorate/broker'
import { type BatchHeader, KafkaProtocolError, readBatchHeader } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import type { Produce } from '@quorate/kafka-protocol/messages'
import { isInternal } from '../cluster/internal-topics.ts'
import { topicIdIn } from '../cluster/topic-ids.ts'
import { unverified } from '../coordinator/verifier.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { VerifiedProducer } from '../machine/machine.ts'
import type { Call, Services } from './handler.ts'

/** For each transactional batch of a request, its permission to be appended or why it has none. */
export type Verified = ReadonlyMap<Uint8Array, Failure | VerifiedProducer>

const firstVersionOfKip890 = 12

/** Older clients do not retry a coordinator's errors in a Produce response. */
const retriable = failure('NOT_ENOUGH_REPLICAS', `cannot verify the transaction: ${unverified.message}`)
const otherProducer = failure(
  'INVALID_PRODUCER_ID_MAPPING',
  'the batches of a request must have one producer id and epoch',
)

/** Verifies all partitions of a request at once. The connection's next request waits, so the producer's batches stay in order. */
export async function verifyProduce(
  transactionalId: string,
  { topicData }: KafkaRequest<typeof Produce>,
  { access, memory, version }: Call,
  { clock, store, transactions }: Services,
): Promise<Failure | Verified> {
  const denied = access.denial('write', 'transactionalId', transactionalId)
  if (denied !== undefined) return denied
  const verified = new Map<Uint8Array, Failure | VerifiedProducer>()
  const partitions = new Map<string, PartitionId & { readonly batches: Uint8Array[] }>()
  let first: BatchHeader | undefined
  for (const { name, partitionData } of topicData) {
    const topicId = topicIdIn(store.image, name)
    if (topicId === undefined || isInternal(name) || !access.allows('write', 'topic', name)) continue
    for (const { index: partitionId, records } of partitionData) {
      const header = records === null ? undefined : headerOf(records)
      if (records === null || header?.isTransactional !== true || header.isControl) continue
      first ??= header
      if (header.producerId !== first.producerId || header.producerEpoch !== first.producerEpoch) {
        verified.set(records, otherProducer)
        continue
      }
      const key = `${topicId} ${partitionId}`
      partitions.getOrInsertComputed(key, () => ({ topicId, partitionId, batches: [] })).batches.push(records)
    }
  }
  if (first === undefined) return verified
  const { producerId, producerEpoch } = first
  const wanted = [...partitions.values()]
  const verifying = transactions.verifier.verify(
    { transactionalId, producerId, producerEpoch, version: version >= firstVersionOfKip890 ? 2 : 1 },
    wanted.map(({ topicId, partitionId }) => ({ topicId, partitionId })),
  )
  const results = await memory.unlessWanted(
    verifying,
    wanted.map(() => unverified),
    clock,
  )
  for (const [index, result] of results.entries())
    for (const batch of wanted[index]!.batches)
      verified.set(batch, result === unverified ? retriable : result)
  return verified
}

/** A verification also lapses with a failed write or a new leader epoch. Only the coordinator's response to a retry is definite. */
export function verifiedAgain<Result>(appended: Result): Failure | Result {
  return isFailure(appended) && appended.error === 'INVALID_TXN_STATE' ? retriable : appended
}

/** The append reports what is wrong with a batch that has no valid header. */
function headerOf(batch: Uint8Array): BatchHeader | undefined {
  try {
    return readBatchHeader(batch)
  } catch (error) {
    if (error instanceof KafkaProtocolError) return undefined
    throw error
  }
}
