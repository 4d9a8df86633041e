import { afterOthers } from '@quorate/base/internal'
import { splitRecords } from '../../schema/record.ts'
import type { State } from '../../state-machine/image/state.ts'
import { type PastRecords, readRecords, type RecordSource } from './read-records.ts'
import type { RefoldedStates } from './refolded-states.ts'

/** What a subscriber needs from the log: the change from the offset `after` toward `newest`. */
export interface Wanted {
  readonly after: number
  readonly newest: State
  /** A state at or before `after`, if one is known. */
  readonly from?: State | undefined
  /** The node still has these records in memory, so they are few enough for one change. */
  readonly isWhole?: boolean
}

/** The contents of one change. */
export interface Stretch {
  /** Undefined for a reset. */
  readonly before: State | undefined
  readonly state: State
  /** It has the same rows as `state`, and shares more with `before`. */
  readonly compared?: State
  /** Undefined if the records are gone, or too many. */
  readonly written?: (() => readonly Uint8Array[]) | undefined
}

/** Dependencies of a {@link LogPass}. */
export interface LogPassOptions {
  readonly source: RecordSource
  readonly states: RefoldedStates
  readonly isWaiting: (wanted: Wanted) => boolean
  readonly deliver: (wanted: Wanted, stretch: Stretch) => void
}

/** A subscriber whose offset the pass has reached, with the number and the bytes of the pieces before it. */
interface Begun {
  readonly wanted: Wanted
  readonly before: State | undefined
  readonly index: number
  readonly bytes: number
}

/** Bytes of records from the log that end a change. A subscriber that is further behind gets several. */
const maxChangeBytes = 4_194_304
/** Reading records costs a small part of folding them, which yields by itself. */
const readBytesPerTurn = 1_048_576
/** Without an earlier image, a change cannot be split. This many bytes of records are the most that it carries. */
const maxResetBytes = 134_217_728

/**
 * Reads the log once for several subscribers, and folds it as far as they need. Each gets the change that it would get alone, and
 * they share its records and rows.
 */
export class LogPass {
  /** In the order of their offsets. */
  begun: Begun[] = []
  readonly #options: LogPassOptions
  readonly #ahead: Wanted[]
  /** Undefined in a pass for resets. */
  #state: State | undefined
  #offset: number
  /** Delivered changes refer to the array, so it is only appended to or replaced. */
  #past: PastRecords[] = []
  /** These count the pieces since the start of the pass. */
  #dropped = 0
  #folded = 0
  #bytes = 0
  /** The lowest offset at which a begun change is complete. */
  #nextEnd = Infinity

  /** @param wanted - in the order of their offsets, none of which is before `start` */
  constructor(options: LogPassOptions, start: State | undefined, wanted: readonly Wanted[]) {
    this.#options = options
    this.#ahead = [...wanted]
    this.#state = start
    this.#offset = start?.offset ?? wanted[0]!.after
  }

  /** Serves the first subscriber, and those that gain from following it. @throws STORE_HISTORY_GONE, and what the log throws */
  async run(): Promise<void> {
    const until = this.#ahead.reduce((end, { newest }) => Math.max(end, newest.offset), 0)
    const first = this.#ahead[0]
    const maxBytes = this.#state === undefined ? maxResetBytes : maxChangeBytes
    let yieldedAt = 0
    await this.#begin()
    for await (const some of readRecords(this.#options.source, { after: this.#offset, until, end: until })) {
      let { records } = some
      while (this.#offset < some.until) {
        const end = Math.min(some.until, this.#ahead[0]?.after ?? Infinity, this.#nextEnd)
        const [piece, rest] =
          end < some.until ? splitRecords(records, end - this.#offset) : [records, records]
        // A view would keep the results in its batch in memory too.
        this.#past.push({ after: this.#offset, until: end, now: some.now, records: Buffer.from(piece) })
        this.#bytes += piece.length
        this.#offset = end
        records = rest
        if (end === this.#nextEnd) await this.#end(({ wanted }) => wanted.newest.offset === end)
        if (end === this.#ahead[0]?.after) await this.#begin()
      }
      if (this.#bytes - (this.begun[0]?.bytes ?? Infinity) >= maxBytes)
        await this.#end(({ wanted, bytes }) => wanted.isWhole !== true && this.#bytes - bytes >= maxBytes)
      if (this.#bytes - yieldedAt >= readBytesPerTurn) {
        yieldedAt = this.#bytes
        await this.#rest()
      }
      if (this.begun.length === 0 && this.#ahead[0] !== first && !this.#sparesRebuild) return
    }
  }

  get #sparesRebuild(): boolean {
    return this.#state !== undefined && this.#ahead.length > 0 && this.#ahead[0]!.from === undefined
  }

  get #count(): number {
    return this.#dropped + this.#past.length
  }

  async #begin(): Promise<void> {
    while (this.#ahead[0]?.after === this.#offset) {
      const wanted = this.#ahead.shift()!
      const { from, newest } = wanted
      const isOfNode = from?.offset === this.#offset && !this.#options.states.has(from)
      const before = isOfNode ? from : this.#state && (await this.#fold())
      this.begun.push({ wanted, before, index: this.#count, bytes: this.#bytes })
      this.#nextEnd = Math.min(this.#nextEnd, newest.offset)
    }
  }

  async #end(isDue: (begun: Begun) => boolean): Promise<void> {
    const { isWaiting, deliver } = this.#options
    for (const begun of this.begun)
      if (isDue(begun) && isWaiting(begun.wanted)) deliver(begun.wanted, await this.#stretchOf(begun))
    this.begun = this.begun.filter(({ wanted }) => isWaiting(wanted))
    this.#nextEnd = this.begun.reduce((end, { wanted }) => Math.min(end, wanted.newest.offset), Infinity)
  }

  async #stretchOf({ wanted: { newest }, before, index }: Begun): Promise<Stretch> {
    const { states } = this.#options
    const written = recordsIn(this.#past, index - this.#dropped, this.#past.length)
    if (newest.offset === this.#offset) {
      const compared = before !== undefined && states.isApart(before, newest) ? await this.#fold() : newest
      return { before, state: newest, compared, written }
    }
    if (before === undefined) return { before, state: newest }
    const state = await this.#fold()
    await states.index(state)
    return { before, state, written }
  }

  /** Yields, and drops the subscribers that have left and the records that none needs. */
  async #rest(): Promise<void> {
    await afterOthers()
    await this.#end(() => false)
    while (this.#ahead.length > 0 && !this.#options.isWaiting(this.#ahead[0]!)) this.#ahead.shift()
    if (this.begun.length === 0 && this.#sparesRebuild) await this.#fold()
    const needed = Math.min(this.begun[0]?.index ?? this.#count, this.#state ? this.#folded : Infinity)
    if (needed - this.#dropped < this.#past.length / 2) return
    this.#past = this.#past.slice(needed - this.#dropped)
    this.#dropped = needed
  }

  async #fold(): Promise<State> {
    this.#state = await this.#options.states.fold(
      this.#state!,
      this.#past.slice(this.#folded - this.#dropped),
    )
    this.#folded = this.#count
    return this.#state
  }
}

/** Outside the class, so that a change does not retain its pass. */
function recordsIn(past: readonly PastRecords[], start: number, end: number): Stretch['written'] {
  return () => past.slice(start, end).map(({ records }) => records)
}
