import type { Failure } from '../failure.ts'
import {
  MachineStep,
  type Marker,
  type Producer,
  type Ticket,
  type TransactionVersion,
} from '../machine/machine.ts'
import type { StoredTransaction, TransactionRecord, TransactionState } from './records.ts'

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

interface OfId {
  readonly transactionalId: string
  /** A held request is dropped once this has aborted. */
  readonly signal?: { readonly aborted: boolean }
}

/** A request that may have to give the producer a new id. It is repeated with a spare one after {@link needsProducerId}. */
interface MayAllocate {
  readonly spareProducerId?: number
}

/** The producer's id is -1 unless it asks for the next epoch of a running session (KIP-360). */
export interface InitRequest extends OfId, Producer, MayAllocate {
  readonly timeoutMs: number
}

export interface PartitionsRequest extends OfId, Producer {
  readonly partitions: readonly TopicPartition[]
}

export interface EndRequest extends OfId, Producer, MayAllocate {
  readonly isCommit: boolean
  readonly version: TransactionVersion
}

/** A transaction whose outcome is durable, and whose markers must be written. */
export interface Decision extends OfId, Omit<Marker, 'coordinatorEpoch'> {
  readonly partitions: readonly TopicPartition[]
}

export interface ListedTransaction extends OfId {
  readonly producerId: number
  readonly state: TransactionState
  /** When its last transaction began, or -1. */
  readonly startMs: number
}

/** The requests of the state machine, and their responses. Every response may be a {@link Failure} instead. */
interface Exchanges {
  init: [InitRequest, Producer]
  add: [PartitionsRequest, undefined]
  /** For each partition, whether it is in the producer's open transaction. */
  verify: [PartitionsRequest, boolean[]]
  /** Returns the id and epoch of the producer's next transaction. */
  end: [EndRequest, Producer]
  describe: [OfId, StoredTransaction]
  list: [object, ListedTransaction[]]
  /** Waits until there are decisions that this request has not returned before. One may wait at a time. */
  decisions: [object, Decision[]]
}

export type RequestType = keyof Exchanges
export type RequestOf<Type extends RequestType> = Exchanges[Type][0]
export type ResponseOf<Type extends RequestType> = Exchanges[Type][1] | Failure

/** A request that expects a response. */
type RequestEvent = {
  [Type in RequestType]: { readonly type: Type; readonly ticket: Ticket; readonly request: RequestOf<Type> }
}[RequestType]

/** A request that concerns one transactional id. */
export type IdEvent = Exclude<RequestEvent, { readonly type: 'decisions' | 'list' }>

/** An input of the state machine. */
export type TransactionEvent =
  | RequestEvent
  /** Every partition of a decision has its marker. */
  | (OfId & { readonly type: 'completed' })
  /** Removes the transactional ids that have been idle for too long. */
  | { readonly type: 'expire' }

/** One step of the transaction machine. */
export class Step extends MachineStep<TransactionRecord, ResponseOf<RequestType>> {}

/** Nothing has changed. The caller must repeat the request with `spareProducerId`. */
export const needsProducerId: Failure = {
  error: 'COORDINATOR_LOAD_IN_PROGRESS',
  message: 'no producer id is available',
}
