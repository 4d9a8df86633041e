import { z } from 'zod'
import { StoreError } from '../../errors.ts'
import { afterCatchingUp, catchUpOf, type Queries, queriesAt } from './consumer-queries.ts'
import { afterGivingUp, afterReturning, type TrialRow } from './consumer-trial.ts'
import { PendingEvents } from './pending-events.ts'
import type { SystemRows } from './system-rows.ts'

/** Precedes the result of a command that has left its event unhandled. No result starts with this byte, and the log stores none of these. */
export const uncommitted = 0

/** A consumer's progress from one position to the next. */
export const advanceSchema = z.object({
  name: z.string(),
  holder: z.int().positive(),
  /** The stored position, as the holder knows it. Any other one shows a lost write or a repeated event. */
  from: z.int().nonnegative(),
  /** The new position; or with `isReplay`, the parked event that was handled. */
  offset: z.int().nonnegative(),
  isReplay: z.boolean(),
  /** For the command of a handler: the store's offset when its event was read. */
  readAt: z.int().nonnegative().exactOptional(),
  /**
   * The handler's command commits the advance only if it writes. Otherwise its result begins with
   * {@link uncommitted}. It is always set for such a command, because a leader of release 0.13 expects it.
   */
  needsWrite: z.boolean().exactOptional(),
  /** `from` and `offset` are positions of the catch-up. */
  isCatchUp: z.boolean().exactOptional(),
  /** These pending events were handled, and `offset` is the last. The position stays. */
  pending: z.array(z.int().nonnegative()).readonly().exactOptional(),
  /**
   * With `pending`: the `Queries.startedAt` that the holder knows. It fences a call from before a seek, which
   * could otherwise overtake events that are pending again.
   */
  startedAt: z.int().nonnegative().exactOptional(),
  /** The advance is refused before this time. */
  dueMs: z.number().exactOptional(),
})

/** See {@link advanceSchema}. */
export type Advance = z.output<typeof advanceSchema>

/** What the store keeps of a consumer. docs/formats/events.md describes the rows. */
export interface ConsumerRow {
  /** Every matching event up to this offset is handled, parked or pending. */
  readonly position: number
  /** 0 if no process holds it, and {@link pausedHolder} if none may. */
  readonly holder: number
  readonly leaseMs: number
  /** Rises when the holder first renews its lease with a leader. */
  readonly beat?: number
  /** The latest holder has recorded its query. A row that release 0.5 has stored lacks this field. */
  readonly isRecorded?: boolean
  /** The node of the holder, unless that is a client. */
  readonly nodeId?: number
  /** A failure, and not a call of `pause`, has paused it. */
  readonly isPausedByFailure?: boolean
  /** Its last holder has ended at the limit of parked events. */
  readonly isFull?: boolean
}

/** The last failure of a consumer. It has no message, which could hold personal data. */
export interface FailureRow {
  readonly offset: number
  readonly timeMs: number
  readonly code: string
  /** A replay of the event has failed. */
  readonly isReplay?: boolean
  /** A batch that begins with the event has stalled, and any of its events may be the cause. */
  readonly isBatch?: boolean
}

/** The last failure of one event, and since when that event has been failing. */
export interface Failing extends FailureRow {
  readonly sinceMs: number
}

export const pausedHolder = -1

/** The parked events of a consumer, in ascending order. Those in `due` are to be replayed. */
export interface ParkedRow {
  readonly parked: readonly number[]
  readonly due: readonly number[]
}

const maxConsumers = 10_000
export const maxParked = 1_000
const noneParked: ParkedRow = { parked: [], due: [] }

/** The names of all consumers, sorted. */
export function consumerNames(rows: SystemRows): string[] {
  const names: string[] = []
  const count = (rows.get('consumers') as number | undefined) ?? 0
  for (let pad = '\0'; names.length < count && pad.length <= 255; pad += '\0')
    for (const [key] of rows.range(`consumer:${pad}`, `consumer;${pad}`))
      names.push(key.slice('consumer:'.length))
  return names.toSorted()
}

/** The rows of one consumer. */
export class ConsumerRows {
  readonly pending: PendingEvents
  readonly #rows: SystemRows
  readonly #name: string

  constructor(rows: SystemRows, name: string) {
    this.#rows = rows
    this.#name = name
    this.pending = new PendingEvents(rows, name)
  }

  get row(): ConsumerRow | undefined {
    return this.#rows.get(`consumer:${this.#name}`) as ConsumerRow | undefined
  }

  get parked(): ParkedRow {
    return (this.#rows.get(`parked:${this.#name}`) as ParkedRow | undefined) ?? noneParked
  }

  get queries(): Queries {
    const queries = (this.#rows.get(`queries:${this.#name}`) as Queries | undefined) ?? queriesAt(0, '', 0)
    return this.row?.isRecorded === true ? queries : { ...queries, current: '' }
  }

  get failure(): FailureRow | undefined {
    return this.#rows.get(`failure:${this.#name}`) as FailureRow | undefined
  }

  /** Read it through `failingOf`. */
  get failing(): readonly Failing[] {
    return (this.#rows.get(`failing:${this.#name}`) as Failing[] | undefined) ?? []
  }

  get trial(): TrialRow | undefined {
    return this.#rows.get(`trial:${this.#name}`) as TrialRow | undefined
  }

  /** The position that users see: it has not passed a pending event. */
  get settled(): number {
    return Math.min(this.row?.position ?? 0, (this.pending.first ?? Infinity) - 1)
  }

  /** `undefined` deletes the consumer. @throws STORE_CONSUMER_FAILED */
  set(row: ConsumerRow | undefined): void {
    const added = Number(row !== undefined) - Number(this.row !== undefined)
    if (added !== 0) {
      const count = ((this.#rows.get('consumers') as number | undefined) ?? 0) + added
      if (count > maxConsumers) throw this.#full(`the store has ${maxConsumers} consumers; remove some`)
      this.#rows.set('consumers', count)
      // Clear these rows for a new consumer too: release 0.5 has left them behind when it removed one of
      // the same name.
      this.forgetProgress()
    }
    this.#rows.set(`consumer:${this.#name}`, row)
    if (row === undefined) this.setParked(noneParked)
  }

  setParked(row: ParkedRow): void {
    this.#rows.set(`parked:${this.#name}`, row.parked.length === 0 ? undefined : row)
  }

  setQueries(queries: Queries): void {
    this.#rows.set(`queries:${this.#name}`, queries)
  }

  setFailure(failure: FailureRow, failing: readonly Failing[]): void {
    this.#rows.set(`failure:${this.#name}`, failure)
    this.#rows.set(`failing:${this.#name}`, failing)
  }

  deleteFailure(): void {
    this.#rows.set(`failure:${this.#name}`, undefined)
  }

  /** `undefined` ends the trial. */
  setTrial(trial: TrialRow | undefined): void {
    if ((trial ?? this.trial) !== undefined) this.#rows.set(`trial:${this.#name}`, trial)
  }

  /** The process `holder` has sent a request, so it is alive. */
  heardFrom(holder: number): void {
    const { trial } = this
    if (trial?.missing?.holder === holder) this.setTrial(afterReturning(trial))
  }

  /** Whether a holder has yet to handle the event at `offset`, if its query matches it. */
  isWaiting(offset: number): boolean {
    if (offset > this.row!.position || this.pending.has(offset) || this.parked.due.includes(offset))
      return true
    const catchUp = catchUpOf(this.queries)
    return catchUp !== undefined && offset > catchUp.after && offset <= catchUp.until
  }

  /** Deletes the pending events, the queries, the failures and the trial. */
  forgetProgress(): void {
    this.pending.clear()
    this.setTrial(undefined)
    for (const key of [`queries:${this.#name}`, `failure:${this.#name}`, `failing:${this.#name}`])
      if (this.#rows.get(key) !== undefined) this.#rows.set(key, undefined)
  }

  /** @param offsets - @default all */
  changeParked(kind: 'replay' | 'discard', offsets: readonly number[] | undefined): void {
    const { parked, due } = this.parked
    const chosen = new Set(offsets ?? parked)
    const without = (all: readonly number[]): number[] => all.filter((offset) => !chosen.has(offset))
    if (kind === 'discard') this.setParked({ parked: without(parked), due: without(due) })
    else
      this.setParked({ parked, due: parked.filter((offset) => chosen.has(offset) || due.includes(offset)) })
  }

  /** @throws STORE_CONSUMER_FENCED */
  assertHeldBy(holder: number): void {
    if (this.row?.holder !== holder) throw this.#fenced('this process no longer holds it')
  }

  /** @throws STORE_CONSUMER_FENCED */
  assertAllows(advance: Advance, nowMs: number): void {
    this.assertHeldBy(advance.holder)
    if (!this.#isNext(advance)) throw this.#fenced(`offset ${advance.offset} is not next`)
    if (nowMs < (advance.dueMs ?? 0))
      throw this.#fenced(`offset ${advance.offset} is not due by the leader's clock`)
  }

  /** Call `assertAllows` first. @param parks - whether the event at its offset has failed @throws STORE_CONSUMER_FAILED */
  advance(advance: Omit<Advance, 'name' | 'holder' | 'from'>, parks: boolean): void {
    const { offset, isReplay, isCatchUp, pending } = advance
    if (pending !== undefined) this.pending.change(pending.map((each) => [each, undefined]))
    else if (isCatchUp === true) this.setQueries(afterCatchingUp(this.queries, offset))
    else if (!isReplay) this.set({ ...this.row!, position: offset })
    if (!isReplay && !parks) return
    const { parked, due } = this.parked
    const others = parked.filter((each) => each !== offset)
    if (parks && others.length >= maxParked)
      throw this.#full(`it has ${maxParked} parked events; replay or discard them, and call consume again`)
    if (parks) this.setTrial(this.trial && afterGivingUp(this.trial, offset))
    this.setParked({
      parked: parks ? [...others, offset].toSorted((a, b) => a - b) : others,
      due: due.filter((each) => each !== offset),
    })
  }

  #isNext({ from, offset, isReplay, isCatchUp, pending, startedAt }: Advance): boolean {
    if (pending !== undefined)
      return startedAt === this.queries.startedAt && pending.every((each) => this.pending.has(each))
    if (isReplay) return this.parked.due.includes(offset)
    if (isCatchUp !== true) return this.row?.position === from && offset > from
    const catchUp = catchUpOf(this.queries)
    return catchUp !== undefined && catchUp.after === from && offset > from && offset <= catchUp.until
  }

  #fenced(why: string): StoreError {
    const message = `the consumer ${JSON.stringify(this.#name)} cannot commit: ${why}; nothing was written`
    return new StoreError('STORE_CONSUMER_FENCED', message)
  }

  #full(why: string): StoreError {
    return new StoreError(
      'STORE_CONSUMER_FAILED',
      `the consumer ${JSON.stringify(this.#name)} cannot continue: ${why}`,
    )
  }
}
