import type { Failure } from '../failure.ts'
import type { Settings } from '../settings.ts'
import type { EncodedRecord } from './record-layout.ts'

/** Identifies a request, so that a later step can respond to it. */
export type Ticket = number

/** The time of a step, in milliseconds: monotonic for timers, and since 1970 for records. */
export interface Instant {
  readonly nowMs: number
  readonly wallTimeMs: number
}

/** 1 is the original transaction protocol. In 2 (KIP-890), every transaction has its own producer epoch. */
export type TransactionVersion = 1 | 2

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The end of a transaction, as it is written to each of its partitions. */
export interface Marker extends Producer {
  readonly coordinatorEpoch: number
  readonly isCommit: boolean
  readonly version: TransactionVersion
}

/** A producer whose transaction includes a partition. `token` is from `Replicas.verificationFor`. */
export interface VerifiedProducer extends Producer {
  readonly token: object | undefined
  readonly version: TransactionVersion
}

/** A batch of a transaction, which the partition may reject. The machine learns the result from a `written` event. */
export type TransactionalWrite =
  | { readonly ticket: Ticket; readonly producer: VerifiedProducer }
  | { readonly ticket: Ticket; readonly marker: Marker }

/** The inputs that the driver gives to every machine. */
export type DriverEvent =
  /** All records have been replayed: timers start. */
  | { readonly type: 'loaded' }
  /** The time in `wakeAtMs` has come. */
  | { readonly type: 'tick' }
  /** A transactional write is committed, or was rejected without being appended. These come in log order. */
  | { readonly type: 'written'; readonly write: TransactionalWrite; readonly rejection: Failure | undefined }

/** What the driver must do after a step. It may send the responses only when the records are committed. */
export interface Effects<Record> {
  readonly records: readonly Record[]
  /** The records must share a batch, so that a crash leaves all or none of them. Together they may have 7 MiB. */
  readonly isAtomic: boolean
  /** If set, the records are this write's and have a batch to themselves. */
  readonly transactional: TransactionalWrite | undefined
  readonly responses: readonly { readonly ticket: Ticket; readonly response: unknown }[]
  /** The driver must deliver a `tick` by this time. Earlier wake-up times remain in force until a tick is delivered. */
  readonly wakeAtMs: number
}

/**
 * The state in one partition of an internal topic, as a deterministic state machine without I/O.
 *
 * A step changes the state immediately. If its records cannot be committed, the driver discards the machine and replays the log.
 */
export interface Machine<Event, Record> {
  /** Applies a record from the log, before the `loaded` event. `producerId` is given for a record of a transaction. */
  replay(record: Record, producerId?: number): void
  /** Applies a marker from the log, before the `loaded` event. */
  replayMarker?(producerId: number, isCommit: boolean): void
  step(event: DriverEvent | Event, at: Instant): Effects<Record>
  /** Whether a request is refused while the disk is full, so that it does not get in the way of ending transactions. */
  needsRoom(event: Event): boolean
}

/** What distinguishes one coordinator from another. */
export interface MachineKind<Event, Record> {
  /** For messages: `group` or `transaction`. */
  readonly name: string
  readonly topic: string
  /** A tombstone for a key that is never written. */
  readonly barrier: Record
  /** Its records may use the reserve of a full disk. */
  readonly usesReserve: boolean
  create(settings: Settings): Machine<Event, Record>
  encode(record: Record): EncodedRecord
  /** @returns undefined for a type of record that this version does not know */
  decode(record: EncodedRecord): Record | undefined
  /** Whether the responses to an event reveal nothing durable, and so need not wait for the log. */
  bypassesLog(event: Event): boolean
}

/** The inputs of one step, and the effects that it has had so far. */
export class MachineStep<Record, Response> implements Instant, Effects<Record> {
  readonly settings: Settings
  readonly nowMs: number
  readonly wallTimeMs: number
  readonly records: Record[] = []
  readonly responses: { readonly ticket: Ticket; readonly response: unknown }[] = []
  isAtomic = false
  transactional: TransactionalWrite | undefined
  wakeAtMs = Infinity

  constructor(settings: Settings, { nowMs, wallTimeMs }: Instant) {
    this.settings = settings
    this.nowMs = nowMs
    this.wallTimeMs = wallTimeMs
  }

  respond(ticket: Ticket | undefined, response: Response): void {
    if (ticket !== undefined) this.responses.push({ ticket, response })
  }

  /** Returns the time `delayMs` from now, and asks for a tick at that time. */
  deadline(delayMs: number): number {
    this.wakeAt(this.nowMs + delayMs)
    return this.nowMs + delayMs
  }

  wakeAt(timeMs: number): void {
    this.wakeAtMs = Math.min(this.wakeAtMs, timeMs)
  }
}
