import type { Offset } from '@quorate/base'
import type { Transaction, TransactionSnapshot } from './transactions.ts'

/** A batch of an idempotent producer that is in the log. */
export interface ProducerBatch {
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly baseOffset: Offset
  readonly lastOffsetDelta: number
  readonly maxTimestamp: number
}

/** A marker of a producer that is in the log. */
interface StoredMarker {
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly offset: Offset
  readonly timestamp: number
}

/** What a partition remembers of one producer. Both lists are oldest first, and at least one is not empty. */
export interface ProducerEntry {
  readonly producerId: number
  /** Wall-clock time of this replica's last append for the producer. */
  readonly updatedMs: number
  readonly batches: readonly ProducerBatch[]
  readonly markers: readonly StoredMarker[]
}

/** The stored form of a partition's producer state. */
export interface ProducerSnapshot extends TransactionSnapshot {
  /** Least recently updated first. */
  readonly producers: readonly ProducerEntry[]
}

/** An idempotent or transactional producer that a partition remembers. */
export interface ProducerStatus {
  readonly producerId: number
  readonly producerEpoch: number
  /** -1 if it has no batch in this epoch. */
  readonly lastSequence: number
  /** Of its last batch or marker. */
  readonly lastTimestamp: number
  /** Of its last marker, or -1 if it has none. */
  readonly coordinatorEpoch: number
  /** The first offset of its open transaction, or -1 if it has none. */
  readonly transactionStartOffset: Offset
}

export const sequenceRange = 2 ** 31

export function lastSequence({ baseSequence, lastOffsetDelta }: ProducerBatch): number {
  return (baseSequence + lastOffsetDelta) % sequenceRange
}

/** The current epoch of a producer, or -1. A truncation can leave an open transaction without an entry. */
export function epochOf(entry: ProducerEntry | undefined, open: Transaction | undefined): number {
  return Math.max(
    entry?.batches.at(-1)?.producerEpoch ?? -1,
    entry?.markers.at(-1)?.producerEpoch ?? -1,
    open?.producerEpoch ?? -1,
  )
}

export function statusOf(
  producerId: number,
  entry: ProducerEntry | undefined,
  open: Transaction | undefined,
): ProducerStatus {
  const [batch, marker] = [entry?.batches.at(-1), entry?.markers.at(-1)]
  const producerEpoch = epochOf(entry, open)
  const isMarkerLast = marker !== undefined && marker.offset > (batch?.baseOffset ?? -1)
  return {
    producerId,
    producerEpoch,
    lastSequence: batch?.producerEpoch === producerEpoch ? lastSequence(batch) : -1,
    lastTimestamp: isMarkerLast ? marker.timestamp : (batch?.maxTimestamp ?? -1),
    coordinatorEpoch: marker?.coordinatorEpoch ?? -1,
    transactionStartOffset: open?.firstOffset ?? -1,
  }
}
