import { type Clock, EarliestTimer } from '@quorate/base'
import { failure } from '../failure.ts'
import type {
  DriverEvent,
  Effects,
  Machine,
  MachineKind,
  Ticket,
  TransactionalWrite,
} from '../machine/machine.ts'
import type { EncodedRecord } from '../machine/record-layout.ts'
import type { Settings } from '../settings.ts'
import type { CoordinatorLog } from './coordinator-log.ts'

type Response = Effects<unknown>['responses'][number]
type Log = Pick<CoordinatorLog, 'append' | 'appendTransactional' | 'epoch' | 'isDiskFull'>

/** One batch, and the responses that wait for it and for every batch before it. */
interface Write {
  readonly records: EncodedRecord[]
  readonly responses: Response[]
  readonly transactional?: TransactionalWrite
  bytes: number
}

const batchBytes = 512 * 1024
/** Requests are refused while the batches that wait for the log exceed either limit. */
const maxQueuedBytes = 16 * 1024 * 1024
const maxQueuedWrites = 1_024

const overloaded = failure('COORDINATOR_NOT_AVAILABLE', 'too many writes are waiting for replication')
const diskFull = failure('COORDINATOR_NOT_AVAILABLE', "the coordinator's disk is full")
export const notCoordinator = failure('NOT_COORDINATOR', 'this broker is not the coordinator')

/** Drives a loaded {@link Machine}: writes its records, one batch at a time, and responds when they are committed. */
export class ActiveMachine<Event, Record> {
  /** Resolves when the machine has been discarded: with the error of a failed write or step, or with `undefined` after `stop`. */
  readonly stopped: Promise<unknown>
  readonly machine: Machine<Event, Record>
  readonly #stop: (error: unknown) => void
  readonly #kind: MachineKind<Event, Record>
  readonly #log: Log
  readonly #clock: Clock
  readonly #batchBytes: number
  readonly #timer: EarliestTimer
  readonly #waiting = new Map<Ticket, (response: unknown) => void>()
  /** The first one is in flight. */
  readonly #writes: Write[] = []
  #queuedBytes = 0
  #nextTicket = 0
  #isWriting = false
  #isStopped = false

  constructor(
    kind: MachineKind<Event, Record>,
    machine: Machine<Event, Record>,
    log: Log,
    { clock, settings }: { readonly clock: Clock; readonly settings: Settings },
  ) {
    const { promise, resolve } = Promise.withResolvers<unknown>()
    this.stopped = promise
    this.#stop = resolve
    this.#kind = kind
    this.machine = machine
    this.#log = log
    this.#clock = clock
    // The framing of the smallest records is as large as their keys and values.
    this.#batchBytes = Math.min(batchBytes, (settings.maxBatchBytes ?? Infinity) / 3)
    this.#timer = new EarliestTimer(clock, () => this.#step({ type: 'tick' }, false))
    this.#step({ type: 'loaded' }, false)
  }

  /** The coordinator epoch, which is the leader epoch of the partition. */
  get epoch(): number {
    return this.#log.epoch
  }

  /** Whether a write may still reach the log although it was not acknowledged. */
  get hasUnacknowledgedWrite(): boolean {
    return this.#writes.length > 0
  }

  /** Runs a request now. Its response, or failure, reflects only committed records. */
  submit(type: string, request: object): Promise<unknown> {
    if (this.#isStopped) return Promise.resolve(notCoordinator)
    const ticket = this.#nextTicket++
    const event = { type, ticket, request } as Event
    const bypassesLog = this.#kind.bypassesLog(event)
    if (!bypassesLog && (this.#queuedBytes > maxQueuedBytes || this.#writes.length > maxQueuedWrites))
      return Promise.resolve(overloaded)
    if (this.machine.needsRoom(event) && this.#log.isDiskFull) return Promise.resolve(diskFull)
    const { promise, resolve } = Promise.withResolvers<unknown>()
    this.#waiting.set(ticket, resolve)
    this.#step(event, bypassesLog)
    return promise
  }

  feed(event: Event): void {
    this.#step(event, false)
  }

  /** Fails every waiting request with NOT_COORDINATOR, so that its client looks for the coordinator and retries. */
  stop(error?: unknown): void {
    this.#isStopped = true
    this.#timer.cancel()
    for (const resolve of this.#waiting.values()) resolve(notCoordinator)
    this.#waiting.clear()
    this.#stop(error)
  }

  #step(event: DriverEvent | Event, bypassesLog: boolean): void {
    if (this.#isStopped) return
    try {
      const effects = this.machine.step(event, {
        nowMs: this.#clock.now(),
        wallTimeMs: this.#clock.wallTime(),
      })
      this.#timer.arm(effects.wakeAtMs)
      this.#enqueue(effects)
      const last = bypassesLog ? undefined : this.#writes.at(-1)
      for (const response of effects.responses) {
        if (last === undefined) this.#respond(response)
        else last.responses.push(response)
      }
      if (!this.#isWriting && this.#writes.length > 0)
        this.#writeAll().catch((error: unknown) => this.stop(error))
    } catch (error) {
      this.stop(error)
    }
  }

  #enqueue({ records, isAtomic, transactional }: Effects<Record>): void {
    const encoded = records.map((record) => this.#kind.encode(record))
    this.#queuedBytes += bytesOf(encoded)
    if (transactional !== undefined)
      this.#writes.push({ records: encoded, responses: [], transactional, bytes: bytesOf(encoded) })
    else if (isAtomic && encoded.length > 0) this.#add(encoded)
    else for (const record of encoded) this.#add([record])
  }

  #add(records: EncodedRecord[]): void {
    const bytes = bytesOf(records)
    const last = this.#isWriting && this.#writes.length === 1 ? undefined : this.#writes.at(-1)
    if (last === undefined || last.transactional !== undefined || last.bytes + bytes > this.#batchBytes) {
      this.#writes.push({ records, responses: [], bytes })
    } else {
      for (const record of records) last.records.push(record)
      last.bytes += bytes
    }
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true
    for (let write = this.#writes[0]; write !== undefined && !this.#isStopped; write = this.#writes[0]) {
      const { records, transactional } = write
      if (transactional === undefined) await this.#log.append(records, this.#kind.usesReserve)
      else {
        const rejection = await this.#log.appendTransactional(records, transactional)
        this.#step({ type: 'written', write: transactional, rejection }, true)
      }
      this.#writes.shift()
      this.#queuedBytes -= write.bytes
      for (const response of write.responses) this.#respond(response)
    }
    this.#isWriting = false
  }

  #respond({ ticket, response }: Response): void {
    this.#waiting.get(ticket)?.(response)
    this.#waiting.delete(ticket)
  }
}

function bytesOf(records: readonly EncodedRecord[]): number {
  return records.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0)
}
