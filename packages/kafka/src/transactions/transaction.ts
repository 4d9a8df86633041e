/**
 * The states of a transactional id:
 *
 *     Empty -> Ongoing -> PrepareCommit -> CompleteCommit
 *                      -> PrepareAbort  -> CompleteAbort
 *
 * Empty and the Complete states are idle. From each of them, a new epoch leads to Empty, a first partition to Ongoing, and an abort
 * under KIP-890 to PrepareAbort. A Prepare state is the durable decision: it leads only to its own Complete state, because some
 * partitions may have its marker already.
 */
import { assertInvariant } from '@quorate/base/internal'
import { KafkaProtocolError } from '@quorate/kafka-protocol'
import type { Producer, TransactionVersion } from '../machine/machine.ts'
import type { Decision, Step, TopicPartition } from './events.ts'
import { states, type StoredTransaction, type TransactionState } from './records.ts'

/** The highest epoch that a producer gets. The one after it is reserved for a last marker. */
export const maxEpoch = 32_766

const fromIdle = ['Empty', 'Ongoing', 'PrepareAbort'] as const
const transitions: Readonly<Record<TransactionState, readonly TransactionState[]>> = {
  Empty: fromIdle,
  Ongoing: ['Ongoing', 'PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: fromIdle,
  CompleteAbort: fromIdle,
}

/** The state of one transactional id. Every transition writes a record. */
export class Transaction {
  readonly id: string
  state: TransactionState = 'Empty'
  producerId = -1
  producerEpoch = -1
  /** The epoch from which the producer itself has moved on, or -1. A request with it is a retry. */
  lastEpoch = -1
  /** Whether the last transaction was aborted for its timeout, and the id has not been used since. */
  hasTimedOut = false
  /** The id whose epochs ran out, or -1. During epoch 0, a request with it and {@link maxEpoch} is a retry. */
  previousProducerId = -1
  /** The id that the producer continues with once the markers are written, or -1. */
  nextProducerId = -1
  timeoutMs = 0
  startMs = -1
  updatedMs = -1
  /** Of the markers: 2 if their epoch is above that of the transaction's records. */
  version: TransactionVersion = 1
  /** When an open transaction is aborted, on the monotonic clock. */
  deadlineMs = Infinity
  partitionCount = 0
  /** Most ids are idle, and an empty map would double their memory. */
  #partitions: Map<string, Set<number>> | undefined

  constructor(id: string) {
    this.id = id
  }

  /** @throws KafkaProtocolError for an unknown state */
  static restore(id: string, { state, topics, clientVersion, ...rest }: StoredTransaction): Transaction {
    if (states[state] === undefined)
      throw new KafkaProtocolError('UNSUPPORTED_VERSION', `unknown transaction state ${state}`)
    const transaction = Object.assign(new Transaction(id), rest)
    transaction.state = states[state]
    transaction.version = clientVersion === 2 ? 2 : 1
    for (const { topic, partitions } of topics ?? [])
      for (const partition of partitions) transaction.#include({ topic, partition })
    return transaction
  }

  /** Whether the outcome is decided and the markers are being written. */
  get isEnding(): boolean {
    return this.state === 'PrepareCommit' || this.state === 'PrepareAbort'
  }

  get isIdle(): boolean {
    return this.state !== 'Ongoing' && !this.isEnding
  }

  get hasCompleted(): boolean {
    return this.state === 'CompleteCommit' || this.state === 'CompleteAbort'
  }

  /** The id and epoch of the producer's next transaction. */
  get successor(): Producer {
    const { producerId, producerEpoch, nextProducerId } = this
    return nextProducerId === -1
      ? { producerId, producerEpoch }
      : { producerId: nextProducerId, producerEpoch: 0 }
  }

  includes({ topic, partition }: TopicPartition): boolean {
    return this.#partitions?.get(topic)?.has(partition) === true
  }

  /** Gives the producer its next epoch, or epoch 0 of `producerId`. */
  startSession(timeoutMs: number, isContinued: boolean, producerId: number | undefined, step: Step): void {
    this.lastEpoch = isContinued && producerId === undefined ? this.producerEpoch : -1
    this.previousProducerId = isContinued && producerId !== undefined ? this.producerId : -1
    this.producerEpoch = producerId === undefined ? this.producerEpoch + 1 : 0
    this.producerId = producerId ?? this.producerId
    this.timeoutMs = timeoutMs
    this.startMs = -1
    this.hasTimedOut = false
    this.#moveTo('Empty', step)
  }

  add(partitions: readonly TopicPartition[], step: Step): void {
    if (this.state !== 'Ongoing') {
      this.startMs = step.wallTimeMs
      this.deadlineMs = step.deadline(this.timeoutMs)
    }
    for (const partition of partitions) this.#include(partition)
    this.hasTimedOut = false
    this.#moveTo('Ongoing', step)
  }

  /** Decides the outcome. With version 2, the markers have the next epoch, which fences late records of this transaction. */
  decide(isCommit: boolean, version: TransactionVersion, step: Step, hasTimedOut = false): void {
    this.hasTimedOut = hasTimedOut
    if (version === 2) this.producerEpoch += 1
    this.version = version
    this.deadlineMs = Infinity
    this.#moveTo(isCommit ? 'PrepareCommit' : 'PrepareAbort', step)
  }

  timeOut(step: Step): void {
    this.lastEpoch = -1
    this.decide(false, 2, step, true)
  }

  complete(step: Step): void {
    if (this.nextProducerId !== -1) {
      Object.assign(this, { previousProducerId: this.producerId, lastEpoch: -1 }, this.successor)
      this.nextProducerId = -1
    }
    this.#partitions = undefined
    this.partitionCount = 0
    this.#moveTo(this.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort', step)
  }

  decision(): Decision {
    const { id: transactionalId, producerId, producerEpoch, version } = this
    const partitions = [...(this.#partitions ?? [])].flatMap(([topic, numbers]) =>
      Array.from(numbers, (partition) => ({ topic, partition })),
    )
    return {
      transactionalId,
      producerId,
      producerEpoch,
      version,
      isCommit: this.state === 'PrepareCommit',
      partitions,
    }
  }

  stored(): StoredTransaction {
    const topics = Array.from(this.#partitions ?? [], ([topic, partitions]) => ({
      topic,
      partitions: [...partitions],
    }))
    return {
      producerId: this.producerId,
      producerEpoch: this.producerEpoch,
      timeoutMs: this.timeoutMs,
      state: states.indexOf(this.state),
      topics: this.state === 'Empty' ? null : topics,
      updatedMs: this.updatedMs,
      startMs: this.startMs,
      previousProducerId: this.previousProducerId,
      nextProducerId: this.nextProducerId,
      clientVersion: this.version === 2 ? 2 : 0,
      lastEpoch: this.lastEpoch,
      hasTimedOut: this.hasTimedOut,
    }
  }

  #include({ topic, partition }: TopicPartition): void {
    if (this.includes({ topic, partition })) return
    this.#partitions ??= new Map()
    this.#partitions.getOrInsertComputed(topic, () => new Set()).add(partition)
    this.partitionCount += 1
  }

  #moveTo(state: TransactionState, step: Step): void {
    assertInvariant(transitions[this.state].includes(state), 'a transaction takes only legal transitions')
    this.state = state
    this.updatedMs = step.wallTimeMs
    step.records.push({ type: 'transaction', key: { transactionalId: this.id }, value: this.stored() })
  }
}
