import type { Offset } from '@quorate/base'
import { type BatchHeader, readBatchHeader } from '@quorate/kafka-protocol'
import { failure, type PartitionFailure, type PartitionResult } from './failure.ts'
import { type Marker, type ProducerMarker, readMarker } from './marker.ts'
import {
  epochOf,
  lastSequence,
  type ProducerBatch,
  type ProducerEntry,
  type ProducerSnapshot,
  type ProducerStatus,
  sequenceRange,
  statusOf,
} from './producer-entry.ts'
import { noTransactions, Transactions } from './transactions.ts'

/** How a transactional batch is checked. */
export interface TransactionalAppend {
  /** From `verificationFor`, taken before the coordinator confirmed that the partition is in the transaction. */
  readonly token: object | undefined
  /** With 2 (KIP-890), a producer that the partition does not know must start at sequence 0. */
  readonly version: 1 | 2
  /** With `false`, any sequence is accepted and no batch is taken for a duplicate, as committed offsets need. @default true */
  readonly checksSequence?: boolean
}

/** What a leader notes before it asks the coordinator about a transaction. */
export interface Verification {
  /** `undefined` if the producer has an open transaction in this epoch, which needs no verification. */
  readonly token: object | undefined
  /** Of the producer's last marker, or -1. A coordinator with a lower epoch is deposed, and its response is worthless. */
  readonly coordinatorEpoch: number
}

type Sequenced = Pick<BatchHeader, 'baseSequence' | 'lastOffsetDelta' | 'producerEpoch' | 'producerId'>

/** A producer has at most five batches in flight. Five more remain known after a truncation has removed those. */
const batchesPerProducer = 10
/** A producer has one marker in flight, which its coordinator may have repeated. */
const markersPerProducer = 4
const maxProducers = 10_000
/** These producers are never evicted, so they must leave room for others. */
const maxOpenTransactions = maxProducers / 2
const none: readonly never[] = []

export const noProducers: ProducerSnapshot = { ...noTransactions, producers: none }

/** The sequence numbers, epochs and transactions of a partition's producers. Every replica derives them from its own log. */
export class ProducerStates {
  readonly transactions: Transactions
  /** Least recently updated first. Absent while there is none. */
  #entries: Map<number, ProducerEntry> | undefined
  /** For unknown producers, the batch that was rejected once and is accepted when it is retried. */
  #challenged: Map<number, Pick<Sequenced, 'baseSequence' | 'producerEpoch'>> | undefined
  /** A token proves that its producer has had no marker of version 1 since it was created. */
  #tokens: Map<number, { usedMs: number }> | undefined

  constructor(snapshot: ProducerSnapshot = noProducers) {
    if (snapshot.producers.length > 0)
      this.#entries = new Map(snapshot.producers.map((entry) => [entry.producerId, entry]))
    this.transactions = new Transactions(snapshot)
  }

  /** Implements `Replicas.verificationFor`. */
  verification(producerId: number, producerEpoch: number, wallTimeMs: number): PartitionResult<Verification> {
    const open = this.transactions.open.get(producerId)
    const entry = this.#entries?.get(producerId)
    const epoch = epochOf(entry, open)
    if (producerEpoch < epoch) return staleEpoch(producerId, producerEpoch, epoch)
    const coordinatorEpoch = entry?.markers.at(-1)?.coordinatorEpoch ?? -1
    if (open !== undefined && producerEpoch === epoch) return { token: undefined, coordinatorEpoch }
    const token = (this.#tokens ??= new Map()).get(producerId) ?? { usedMs: wallTimeMs }
    token.usedMs = wallTimeMs
    setNewest(this.#tokens, producerId, token)
    return { token, coordinatorEpoch }
  }

  /** For a marker of version 1. One of version 2 fences its transaction by epoch, and must not stop the next one. */
  invalidateToken(producerId: number): void {
    this.#tokens?.delete(producerId)
  }

  /** Another leader may write a marker that this replica never sees, because a reset skips it. */
  invalidateTokens(): void {
    this.#tokens = undefined
  }

  /** Returns `undefined` if the batch may be appended, the original if it is a duplicate, or why it is rejected. */
  check(batch: Sequenced, transaction?: TransactionalAppend): ProducerBatch | PartitionFailure | undefined {
    const { producerId, producerEpoch, baseSequence } = batch
    if (producerId < 0) return undefined
    const entry = this.#entries?.get(producerId)
    const open = this.transactions.open.get(producerId)
    const epoch = epochOf(entry, open)
    if (producerEpoch < epoch) return staleEpoch(producerId, producerEpoch, epoch)
    const last = entry?.batches.at(-1)
    const expected = producerEpoch === last?.producerEpoch ? (lastSequence(last) + 1) % sequenceRange : 0
    const isInOrder = baseSequence === expected || transaction?.checksSequence === false
    const original = isInOrder ? undefined : originalOf(batch, entry)
    if (original !== undefined) return original
    const isContinued = open !== undefined && producerEpoch === epoch
    if (transaction === undefined && open !== undefined)
      return failure('INVALID_TXN_STATE', `producer ${producerId} sent a plain batch during a transaction`)
    const rejection = transaction === undefined || isContinued ? undefined : this.#admit(batch, transaction)
    if (rejection !== undefined || isInOrder) return rejection
    // A new epoch starts at 0, and version 2 has one for each transaction.
    const isFirst = (epoch >= 0 && producerEpoch > epoch) || (transaction?.version === 2 && !isContinued)
    return last !== undefined || isFirst ? outOfOrder(batch, expected) : this.#challenge(batch)
  }

  /** Returns why a leader must not append a marker, if it must not. */
  checkMarker(marker: ProducerMarker, version: 1 | 2): PartitionFailure | undefined {
    const { producerId, producerEpoch, coordinatorEpoch } = marker
    const entry = this.#entries?.get(producerId)
    const open = this.transactions.open.get(producerId)
    const epoch = epochOf(entry, open)
    if (producerEpoch < epoch) return staleEpoch(producerId, producerEpoch, epoch)
    // A marker of version 2 has the epoch after its transaction's, so this one belongs to the previous transaction.
    if (version === 2 && producerEpoch === epoch && open !== undefined)
      return failure(
        'INVALID_PRODUCER_EPOCH',
        `a marker of producer ${producerId} is late: the next transaction is open in epoch ${epoch}`,
      )
    const current = entry?.markers.at(-1)?.coordinatorEpoch ?? -1
    if (coordinatorEpoch >= current) return undefined
    return failure(
      'TRANSACTION_COORDINATOR_FENCED',
      `a marker of producer ${producerId} has coordinator epoch ${coordinatorEpoch}; the current one is ${current}`,
    )
  }

  /** Remembers a batch that was appended at `baseOffset`. `marker` is the content of a control batch. */
  record(header: BatchHeader, baseOffset: Offset, wallTimeMs: number, marker?: Marker): void {
    const { producerId, producerEpoch, baseSequence, lastOffsetDelta, maxTimestamp } = header
    if (producerId < 0) return
    const entry = this.#entries?.get(producerId)
    let batches = entry?.batches ?? none
    let markers = entry?.markers ?? none
    if (marker === undefined) {
      const batch = { producerEpoch, baseSequence, baseOffset, lastOffsetDelta, maxTimestamp }
      batches = withNewest(batches, batch, batchesPerProducer)
      if (header.isTransactional) this.transactions.begin(producerId, producerEpoch, baseOffset, wallTimeMs)
    } else {
      const { coordinatorEpoch, isCommit } = marker
      const stored = { producerEpoch, coordinatorEpoch, offset: baseOffset, timestamp: maxTimestamp }
      markers = withNewest(markers, stored, markersPerProducer)
      this.transactions.end(producerId, baseOffset, isCommit)
    }
    this.#challenged?.delete(producerId)
    const updated = { producerId, updatedMs: wallTimeMs, batches, markers }
    setNewest((this.#entries ??= new Map()), producerId, updated, this.transactions.open)
  }

  /** Remembers a batch that was read from the log. */
  replay(payload: Uint8Array, wallTimeMs: number): void {
    const header = readBatchHeader(payload)
    this.record(header, header.baseOffset, wallTimeMs, header.isControl ? readMarker(payload) : undefined)
  }

  /** Whether the state depends on a batch. Compaction keeps its header, so that a new replica derives the same state. */
  remembers({ producerId, baseOffset }: BatchHeader): boolean {
    const entry = this.#entries?.get(producerId)
    if (entry?.markers.at(-1)?.offset === baseOffset) return true
    return entry?.batches.some((batch) => batch.baseOffset === baseOffset) === true
  }

  /** The state of a log that ends at `endOffset`. */
  before(endOffset: Offset): ProducerSnapshot {
    const producers = Array.from(this.#entries?.values() ?? none, (entry) => ({
      ...entry,
      batches: entry.batches.filter(({ baseOffset }) => baseOffset < endOffset),
      markers: entry.markers.length === 0 ? none : entry.markers.filter(({ offset }) => offset < endOffset),
    })).filter(({ batches, markers }) => batches.length + markers.length > 0)
    const { transactions, aborts, indexedOffset, markerEndOffset } = this.transactions.before(endOffset)
    return { transactions, aborts, indexedOffset, markerEndOffset, producers }
  }

  /** Forgets the producers without an open transaction that have been idle since `wallTimeMs`. */
  expire(wallTimeMs: number): void {
    for (const { producerId, updatedMs } of this.#entries?.values() ?? none)
      if (updatedMs < wallTimeMs && !this.transactions.open.has(producerId)) this.#entries!.delete(producerId)
    if (this.#entries?.size === 0) this.#entries = undefined
    for (const [producerId, { usedMs }] of this.#tokens ?? none)
      if (usedMs < wallTimeMs) this.#tokens?.delete(producerId)
  }

  describe(): ProducerStatus[] {
    const { open } = this.transactions
    return Array.from(new Set([...(this.#entries?.keys() ?? none), ...open.keys()]), (producerId) =>
      statusOf(producerId, this.#entries?.get(producerId), open.get(producerId)),
    )
  }

  /** Without the token, an abort could overtake the coordinator's reply, and the batch would open a transaction that never ends. */
  #admit({ producerId }: Sequenced, { token }: TransactionalAppend): PartitionFailure | undefined {
    if (token === undefined || token !== this.#tokens?.get(producerId))
      return failure('INVALID_TXN_STATE', `producer ${producerId} has no transaction with this partition`)
    if (this.transactions.open.size < maxOpenTransactions) return undefined
    // Clients retry this code, and know that nothing was appended.
    const message = `the partition has reached its limit of ${maxOpenTransactions} open transactions; retry later`
    return failure('NOT_ENOUGH_REPLICAS', message)
  }

  /**
   * An unknown producer that starts above sequence 0 has either expired, or lost its first batches while later ones were in flight.
   * Accepting the second case would reorder records. Clients retry in sequence order, so a retry proves that nothing precedes it.
   */
  #challenge(batch: Sequenced): PartitionFailure | undefined {
    const { producerId, producerEpoch, baseSequence } = batch
    const first = (this.#challenged ??= new Map()).get(producerId) as Sequenced | undefined
    if (first?.producerEpoch === producerEpoch && baseSequence >= first.baseSequence)
      return baseSequence === first.baseSequence ? undefined : outOfOrder(batch, first.baseSequence)
    setNewest(this.#challenged, producerId, { producerEpoch, baseSequence })
    const message = `producer ${producerId} is unknown and starts at sequence ${baseSequence}; retry from its oldest unacknowledged batch`
    return failure('NOT_LEADER_OR_FOLLOWER', message)
  }
}

/** At the limit, evicts the oldest producer that is not `pinned`. */
function setNewest<Value>(
  map: Map<number, Value>,
  producerId: number,
  value: Value,
  pinned?: ReadonlyMap<number, unknown>,
): void {
  map.delete(producerId)
  map.set(producerId, value)
  if (map.size <= maxProducers) return
  for (const oldest of map.keys()) if (pinned?.has(oldest) !== true) return void map.delete(oldest)
}

function withNewest<Item>(items: readonly Item[], item: Item, limit: number): Item[] {
  const newest = items.slice(1 - limit)
  newest.push(item)
  return newest
}

function originalOf(batch: Sequenced, entry: ProducerEntry | undefined): ProducerBatch | undefined {
  return entry?.batches.find(
    ({ producerEpoch, baseSequence, lastOffsetDelta }) =>
      producerEpoch === batch.producerEpoch &&
      baseSequence === batch.baseSequence &&
      lastOffsetDelta === batch.lastOffsetDelta,
  )
}

function staleEpoch(producerId: number, producerEpoch: number, current: number): PartitionFailure {
  const message = `producer ${producerId} sent epoch ${producerEpoch}, but its current epoch is ${current}`
  return failure('INVALID_PRODUCER_EPOCH', message)
}

function outOfOrder({ producerId, baseSequence }: Sequenced, expected: number): PartitionFailure {
  const message = `producer ${producerId} sent sequence ${baseSequence}; expected ${expected}`
  return failure('OUT_OF_ORDER_SEQUENCE_NUMBER', message)
}
