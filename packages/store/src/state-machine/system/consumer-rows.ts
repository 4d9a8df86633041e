import { z } from 'zod'
import { StoreError } from '../../errors.ts'
import type { SystemRows } from './system-rows.ts'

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
})

/** See {@link advanceSchema}. */
export type Advance = z.output<typeof advanceSchema>

/** What the store keeps of a consumer. docs/formats/events.md describes the rows. */
export interface ConsumerRow {
  /** Every matching event up to this offset is handled or parked. */
  readonly position: number
  /** 0 if nobody holds it. */
  readonly holder: number
  readonly leaseMs: number
}

/** The parked events of a consumer, in ascending order. Those in `due` are to be replayed. */
export interface ParkedRow {
  readonly parked: readonly number[]
  readonly due: readonly number[]
}

const maxConsumers = 10_000
const maxParked = 1_000
const noneParked: ParkedRow = { parked: [], due: [] }

/** The rows of one consumer. */
export class ConsumerRows {
  readonly #rows: SystemRows
  readonly #name: string

  constructor(rows: SystemRows, name: string) {
    this.#rows = rows
    this.#name = name
  }

  get row(): ConsumerRow | undefined {
    return this.#rows.get(`consumer:${this.#name}`) as ConsumerRow | undefined
  }

  get parked(): ParkedRow {
    return (this.#rows.get(`parked:${this.#name}`) as ParkedRow | undefined) ?? noneParked
  }

  /** `undefined` deletes the consumer. @throws STORE_CONSUMER_FAILED */
  set(row: ConsumerRow | undefined): void {
    const added = Number(row !== undefined) - Number(this.row !== undefined)
    if (added !== 0) {
      const count = ((this.#rows.get('consumers') as number | undefined) ?? 0) + added
      if (count > maxConsumers) throw this.#full(`the store has ${maxConsumers} consumers; remove some`)
      this.#rows.set('consumers', count)
    }
    this.#rows.set(`consumer:${this.#name}`, row)
    if (row === undefined) this.setParked(noneParked)
  }

  setParked(row: ParkedRow): void {
    this.#rows.set(`parked:${this.#name}`, row.parked.length === 0 ? undefined : row)
  }

  /** @throws STORE_CONSUMER_FENCED */
  assertAllows({ holder, from, offset, isReplay }: Advance): void {
    const { row } = this
    const isNext = isReplay ? this.parked.due.includes(offset) : offset > from
    if (row?.holder === holder && row.position === from && isNext) return
    const why = row?.holder === holder ? 'its position has changed' : 'this process no longer holds it'
    const message = `the consumer ${JSON.stringify(this.#name)} cannot commit offset ${offset}: ${why}; nothing was written`
    throw new StoreError('STORE_CONSUMER_FENCED', message)
  }

  /** @param parks - whether the event at its offset has failed @throws STORE_CONSUMER_FENCED, STORE_CONSUMER_FAILED */
  advance(advance: Advance, parks: boolean): void {
    this.assertAllows(advance)
    const { offset, isReplay } = advance
    if (!isReplay) this.set({ ...this.row!, position: offset })
    if (!isReplay && !parks) return
    const { parked, due } = this.parked
    const others = parked.filter((each) => each !== offset)
    if (parks && others.length >= maxParked)
      throw this.#full(`it has ${maxParked} parked events; replay or discard them`)
    this.setParked({
      parked: parks ? [...others, offset].toSorted((a, b) => a - b) : others,
      due: due.filter((each) => each !== offset),
    })
  }

  #full(why: string): StoreError {
    return new StoreError(
      'STORE_CONSUMER_FAILED',
      `the consumer ${JSON.stringify(this.#name)} cannot continue: ${why}`,
    )
  }
}
