import { type Failure, failure } from '../failure.ts'
import type { DriverEvent, Effects, Instant, Machine, Ticket } from '../machine/machine.ts'
import type { Settings } from '../settings.ts'
import {
  type Decision,
  type IdEvent,
  type RequestType,
  type ResponseOf,
  Step,
  type TransactionEvent,
} from './events.ts'
import { KnownIds } from './known-ids.ts'
import type { TransactionRecord } from './records.ts'
import { add, concurrent, endVersion1, endVersion2, init, unknownProducer, verify } from './requests.ts'
import { Transaction } from './transaction.ts'

/** A request that waits for the markers of the previous transaction. */
interface Held {
  readonly event: IdEvent
  readonly deadlineMs: number
}

/** Holding a request spares the client its retry backoff, and kafkajs does not retry CONCURRENT_TRANSACTIONS everywhere. */
export const maxHoldMs = 10_000
const maxHeldPerId = 64
const maxForgottenAtOnce = 32
/** The partitions of all open transactions together. */
const maxOpenPartitions = 250_000

/** The transactional ids of one partition of `__transaction_state`. */
export class TransactionMachine implements Machine<TransactionEvent, TransactionRecord> {
  readonly #settings: Settings
  readonly #onForgotten: ((transactionalId: string) => void) | undefined
  readonly #maxIds: () => number
  readonly #transactions = new KnownIds()
  /** The transactions that are open or ending, each with its held requests in arrival order. */
  readonly #active = new Map<Transaction, Held[]>()
  #openPartitions = 0
  #decisions: Decision[] = []
  #decisionsTicket: Ticket | undefined

  /**
   * @param onForgotten - an idle id has made room for a new one
   * @param maxIds - the ids that the memory has room for
   */
  constructor(
    settings: Settings,
    onForgotten?: (transactionalId: string) => void,
    maxIds = (): number => Infinity,
  ) {
    this.#maxIds = maxIds
    this.#settings = settings
    this.#onForgotten = onForgotten
  }

  get idCount(): number {
    return this.#transactions.size
  }

  replay({ key: { transactionalId }, value }: TransactionRecord): void {
    if (value === null) return this.#transactions.delete(transactionalId)
    const transaction = Transaction.restore(transactionalId, value)
    // Compaction leaves only the last record. Under KIP-890, its epoch counts the transactions.
    const isRepeat =
      (this.#transactions.get(transactionalId)?.hasCompleted === true && !transaction.isIdle) ||
      value.producerEpoch > 1
    this.#transactions.use(transaction, isRepeat)
  }

  needsRoom(event: TransactionEvent): boolean {
    return (
      event.type === 'add' ||
      (event.type === 'init' && !this.#transactions.get(event.request.transactionalId))
    )
  }

  step(event: DriverEvent | TransactionEvent, at: Instant): Effects<TransactionRecord> {
    const step = new Step(this.#settings, at)
    switch (event.type) {
      case 'loaded':
        for (const transaction of this.#transactions.values()) this.#resume(transaction, step)
        break
      case 'tick':
        for (const [transaction, held] of this.#active) this.#checkDeadlines(transaction, held, step)
        break
      case 'completed':
        this.#complete(this.#transactions.get(event.transactionalId)!, step)
        break
      case 'expire':
        this.#expire(step)
        break
      case 'list':
        step.respond(event.ticket, this.#list())
        break
      case 'decisions':
        this.#decisionsTicket = event.ticket
        break
      case 'written':
        break
      default:
        this.#serve({ event, deadlineMs: step.nowMs + maxHoldMs }, step)
    }
    if (this.#decisionsTicket !== undefined && this.#decisions.length > 0) {
      step.respond(this.#decisionsTicket, this.#decisions)
      this.#decisionsTicket = undefined
      this.#decisions = []
    }
    return step
  }

  /** The previous coordinator may have written any of the markers, so all are written again. */
  #resume(transaction: Transaction, step: Step): void {
    if (transaction.isIdle) return
    this.#active.set(transaction, [])
    this.#openPartitions += transaction.partitionCount
    const elapsedMs = Math.max(0, step.wallTimeMs - transaction.startMs)
    if (transaction.isEnding) this.#decisions.push(transaction.decision())
    else transaction.deadlineMs = step.deadline(Math.max(0, transaction.timeoutMs - elapsedMs))
  }

  #serve(request: Held, step: Step): void {
    const { event, deadlineMs } = request
    const { transactionalId } = event.request
    const known = this.#transactions.get(transactionalId)
    const rejection = known === undefined ? rejectUnknown(event) : undefined
    if (rejection !== undefined) return step.respond(event.ticket, rejection)
    const transaction = known ?? new Transaction(transactionalId)
    const { isEnding: wasEnding, hasCompleted, partitionCount } = transaction
    const recordCount = step.records.length
    const response = dispatch(transaction, event, maxOpenPartitions - this.#openPartitions, step)
    if (step.records.length > recordCount) {
      if (known === undefined) this.#makeRoom(step)
      this.#transactions.use(transaction, hasCompleted && !transaction.isIdle)
    }
    if (!transaction.isIdle && !this.#active.has(transaction)) this.#active.set(transaction, [])
    if (transaction.isEnding && !wasEnding) this.#decisions.push(transaction.decision())
    this.#openPartitions += transaction.partitionCount - partitionCount
    const held = response === concurrent ? this.#active.get(transaction) : undefined
    if (held === undefined || held.length === maxHeldPerId) return step.respond(event.ticket, response)
    held.push(request)
    step.wakeAt(deadlineMs)
  }

  #makeRoom(step: Step): void {
    const limit = Math.min(this.#settings.maxTransactionalIdsPerPartition, this.#maxIds())
    // A limit that was lowered is reached over many requests.
    for (
      let count = 0, idle;
      count < maxForgottenAtOnce && (idle = this.#transactions.surplus(limit, this.#active.size));
      count++
    ) {
      this.#forget(idle.id, step)
      this.#onForgotten?.(idle.id)
    }
  }

  #forget(transactionalId: string, step: Step): void {
    this.#transactions.delete(transactionalId)
    step.records.push({ type: 'transaction', key: { transactionalId }, value: null })
  }

  #checkDeadlines(transaction: Transaction, held: Held[], step: Step): void {
    if (transaction.deadlineMs <= step.nowMs) {
      transaction.timeOut(step)
      this.#decisions.push(transaction.decision())
    }
    while (held[0] !== undefined && held[0].deadlineMs <= step.nowMs)
      step.respond(held.shift()!.event.ticket, concurrent)
    step.wakeAt(Math.min(transaction.deadlineMs, held[0]?.deadlineMs ?? Infinity))
  }

  #complete(transaction: Transaction, step: Step): void {
    const held = this.#active.get(transaction)!
    this.#active.delete(transaction)
    this.#openPartitions -= transaction.partitionCount
    transaction.complete(step)
    this.#transactions.use(transaction)
    for (const request of held) {
      if (request.event.request.signal?.aborted) step.respond(request.event.ticket, concurrent)
      else this.#serve(request, step)
    }
  }

  #expire(step: Step): void {
    for (const { id: transactionalId, isIdle, updatedMs } of this.#transactions.values()) {
      if (!isIdle || step.wallTimeMs - updatedMs < this.#settings.transactionalIdExpirationMs) continue
      this.#forget(transactionalId, step)
    }
  }

  #list(): ResponseOf<'list'> {
    return Array.from(this.#transactions.values(), ({ id: transactionalId, producerId, state, startMs }) => ({
      transactionalId,
      producerId,
      state,
      startMs,
    }))
  }
}

function rejectUnknown({ type }: IdEvent): Failure | undefined {
  if (type === 'describe') return failure('TRANSACTIONAL_ID_NOT_FOUND', 'the transactional id does not exist')
  return type === 'init' ? undefined : unknownProducer
}

function dispatch(
  transaction: Transaction,
  event: IdEvent,
  room: number,
  step: Step,
): ResponseOf<RequestType> {
  switch (event.type) {
    case 'init':
      return init(transaction, event.request, step)
    case 'add':
      return add(transaction, event.request, room, step)
    case 'verify':
      return verify(transaction, event.request)
    case 'end':
      return (event.request.version === 1 ? endVersion1 : endVersion2)(transaction, event.request, step)
    case 'describe':
      return transaction.stored()
  }
}
