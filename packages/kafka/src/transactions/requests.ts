import { mostPartitionsPerTransaction } from '../settings.ts'
import { fitted } from '../machine/batch-limit.ts'
import { type Failure, failure } from '../failure.ts'
import type { Producer } from '../machine/machine.ts'
import {
  type EndRequest,
  type InitRequest,
  needsProducerId,
  type PartitionsRequest,
  type ResponseOf,
  type Step,
} from './events.ts'
import { maxEpoch, type Transaction } from './transaction.ts'

/** The request must be repeated once the markers of the previous transaction are written. */
export const concurrent = failure('CONCURRENT_TRANSACTIONS', 'the previous transaction is still ending')

export const unknownProducer = failure(
  'INVALID_PRODUCER_ID_MAPPING',
  'the transactional id has expired, or belongs to another producer id',
)

const fenced = failure(
  'PRODUCER_FENCED',
  'a newer producer has the transactional id, or the transaction has timed out',
)

/** Handles InitProducerId. A transactional id without a producer accepts any request. */
export function init(transaction: Transaction, request: InitRequest, step: Step): ResponseOf<'init'> {
  const { producerId, producerEpoch, spareProducerId, timeoutMs } = request
  const isNew = transaction.producerId === -1
  const isContinued = producerId !== -1 && !isNew
  if (transaction.isEnding) return concurrent
  const lastEpoch = transaction.hasTimedOut ? transaction.producerEpoch - 1 : transaction.lastEpoch
  if (isContinued && isRetry(transaction, request, lastEpoch)) return current(transaction, request, step)
  if (isContinued && rejection(transaction, request) !== undefined) return fenced
  if (transaction.state === 'Ongoing') {
    transaction.lastEpoch = isContinued ? producerEpoch : -1
    transaction.decide(false, 2, step)
    return concurrent
  }
  const needsId = isNew || transaction.producerEpoch >= maxEpoch
  if (needsId && spareProducerId === undefined) return needsProducerId
  transaction.startSession(timeoutMs, isContinued, needsId ? spareProducerId : undefined, step)
  return transaction.successor
}

/** Adds partitions, and begins a transaction if none is open. @param room - partitions that the coordinator can still hold */
export function add(
  transaction: Transaction,
  request: PartitionsRequest,
  room: number,
  step: Step,
): ResponseOf<'add'> {
  const rejected = transaction.isEnding ? concurrent : rejection(transaction, request)
  if (rejected !== undefined) return rejected
  const added = request.partitions.filter((partition) => !transaction.includes(partition))
  const limit = Math.min(
    step.settings.maxPartitionsPerTransaction,
    fitted(mostPartitionsPerTransaction, step.settings),
  )
  if (transaction.partitionCount + added.length > limit)
    return failure('POLICY_VIOLATION', `a transaction may have ${limit} partitions`)
  if (added.length > room) return failure('COORDINATOR_NOT_AVAILABLE', 'too many transactions are open')
  if (added.length > 0 || transaction.state !== 'Ongoing') transaction.add(added, step)
  return undefined
}

export function verify(transaction: Transaction, request: PartitionsRequest): ResponseOf<'verify'> {
  const isOpen = transaction.state === 'Ongoing'
  return (
    rejection(transaction, request) ?? request.partitions.map((each) => isOpen && transaction.includes(each))
  )
}

/** Handles EndTxn of the original protocol. A retry is never held, because it could then end the next transaction. */
export function endVersion1(transaction: Transaction, request: EndRequest, step: Step): ResponseOf<'end'> {
  const rejected = rejection(transaction, request)
  if (rejected !== undefined) return rejected
  if (transaction.state === 'Ongoing') transaction.decide(request.isCommit, 1, step)
  return hasOutcome(transaction, request) ? transaction.successor : invalidState(transaction, request)
}

/** Handles EndTxn of KIP-890. It bumps the epoch, so the epoch before the current one identifies a retry. */
export function endVersion2(transaction: Transaction, request: EndRequest, step: Step): ResponseOf<'end'> {
  const { producerEpoch, isCommit, spareProducerId } = request
  const { state } = transaction
  // If the last transaction kept its epoch, the one before it is a fenced producer's.
  if (
    state !== 'Ongoing' &&
    transaction.version === 2 &&
    isRetry(transaction, request, transaction.producerEpoch - 1)
  )
    return endAgain(transaction, request, step)
  const rejected = transaction.isEnding ? concurrent : rejection(transaction, request)
  if (rejected !== undefined) return rejected
  // A producer that does not know whether its records arrived can always abort.
  if (state !== 'Ongoing' && isCommit) return invalidState(transaction, request)
  if (producerEpoch === maxEpoch) {
    if (spareProducerId === undefined) return needsProducerId
    transaction.nextProducerId = spareProducerId
  }
  if (state !== 'Ongoing') transaction.startMs = step.wallTimeMs
  transaction.lastEpoch = producerEpoch
  transaction.decide(isCommit, 2, step)
  return transaction.successor
}

/** A producer whose transaction has timed out continues by aborting it. */
function endAgain(transaction: Transaction, request: EndRequest, step: Step): ResponseOf<'end'> {
  if (transaction.state === 'Empty' && (request.isCommit || request.producerId === transaction.producerId))
    return fenced
  if (transaction.state === 'Empty' || hasOutcome(transaction, request))
    return current(transaction, request, step)
  const hasEndedIt = isRetry(transaction, request, transaction.lastEpoch)
  return hasEndedIt ? invalidState(transaction, request) : fenced
}

/** The id and epoch to continue with. If an abort by the coordinator has used the last epoch, the id is a new one. */
function current(
  transaction: Transaction,
  { spareProducerId }: EndRequest | InitRequest,
  step: Step,
): Failure | Producer {
  if (transaction.successor.producerEpoch <= maxEpoch) return transaction.successor
  if (transaction.isEnding) return concurrent
  if (spareProducerId === undefined) return needsProducerId
  transaction.startSession(transaction.timeoutMs, true, spareProducerId, step)
  return transaction.successor
}

/** Whether a request has `earlierEpoch` of the current producer id, or the last epoch of the id that has just been replaced. */
function isRetry(
  transaction: Transaction,
  { producerId, producerEpoch }: Producer,
  earlierEpoch: number,
): boolean {
  return producerId === transaction.producerId
    ? producerEpoch === earlierEpoch && earlierEpoch >= 0
    : producerId === transaction.previousProducerId &&
        producerId >= 0 &&
        producerEpoch === maxEpoch &&
        transaction.producerEpoch === 0
}

function rejection(transaction: Transaction, { producerId, producerEpoch }: Producer): Failure | undefined {
  if (producerId !== transaction.producerId) return unknownProducer
  return producerEpoch === transaction.producerEpoch && producerEpoch <= maxEpoch ? undefined : fenced
}

function hasOutcome({ state }: Transaction, { isCommit }: EndRequest): boolean {
  return state.endsWith(isCommit ? 'Commit' : 'Abort')
}

function invalidState({ state }: Transaction, { isCommit }: EndRequest): Failure {
  return failure('INVALID_TXN_STATE', `cannot ${isCommit ? 'commit' : 'abort'} in state ${state}`)
}
