import { type Logger, sleep } from '@quorate/base'
import type { Machine } from '../../state-machine/machine.ts'
import { type Doubts, recordCheckOf, type TypedField } from '../../state-machine/migrations/field-types.ts'
import { PendingRows } from '../../state-machine/migrations/pending-rows.ts'
import { wrongRowsOf } from '../../state-machine/migrations/stored-values.ts'
import type { LeaderTerm } from '../leader/leader-term.ts'
import { timeSlice } from '../time-slice.ts'
import type { EventTypeGuard } from './event-type-guard.ts'
import { type EventSource, storedMisfits } from './stored-misfits.ts'

/** Dependencies of a {@link TypeWatch}. */
export interface TypeWatchOptions extends EventSource {
  readonly engine: Machine & EventSource['engine']
  readonly eventTypes: Pick<EventTypeGuard, 'warnOf'>
  readonly logger: Logger
}

const code = 'STORE_RULE_VIOLATED'
const rowsPerTick = 2000
const advice = {
  event:
    'let the fields of this record id describe every stored event, and convert the events with an upcast',
  fold: 'let the fields of this record id describe every stored record, and add a fold with a new one',
}

/** One pass over the stored values. */
interface Pass {
  readonly doubts: Doubts
  /** Receives the results. */
  readonly checked: Map<TypedField, number>
  readonly until: number
  readonly signal: AbortSignal
}

/**
 * Lets the leader check, in the background, the stored values of the fields whose types are in doubt. It warns of the first wrong
 * value of each part, once in the life of the node. The log keeps what has passed, so that no later leader reads it again.
 */
export class TypeWatch {
  readonly #options: TypeWatchOptions
  /** The record ids of the parts that this node has warned of. */
  readonly #warned = new Set<string>()
  /** How far the events have passed. Where nodes take turns, one term may be too short for the whole history. */
  readonly #reached = new Map<TypedField, number>()
  #running: LeaderTerm | undefined
  #seen: { readonly term: number; readonly recorded: string | undefined } | undefined

  constructor(options: TypeWatchOptions) {
    this.#options = options
  }

  /** The node has begun to lead, or has applied more records. @param term - if it leads */
  update(term: LeaderTerm | undefined): void {
    if (term === undefined || this.#running === term) return
    const { recorded } = term.executor
    if (this.#seen?.term === term.number && this.#seen.recorded === recorded) return
    this.#seen = { term: term.number, recorded }
    if (this.#doubts(term).size > 0) void this.#run(term)
  }

  #doubts({ executor }: LeaderTerm): Doubts {
    const { engine, replica } = this.#options
    const { images } = replica.folded.state
    // A migration validates every row itself.
    const isDue = ({ id, handler }: TypedField): boolean =>
      !this.#warned.has(id) && !(images[handler.slot.index] instanceof PendingRows)
    return new Map([...engine.schema.doubts(executor.recorded)].filter(([field]) => isDue(field)))
  }

  async #run(term: LeaderTerm): Promise<void> {
    const { engine, replica, clock, logger } = this.#options
    const { executor, signal } = term
    this.#running = term
    try {
      let pass: Pass
      let writers: number
      // This definition writes only values that fit, so only another one's writes call for a further pass.
      do {
        writers = executor.otherWriters
        pass = { doubts: this.#doubts(term), checked: new Map(), until: replica.folded.state.offset, signal }
        await this.#checkRows(pass)
        await sleep(clock, 0, signal)
        await this.#checkRecords(pass, 'event')
        await this.#checkRecords(pass, 'fold')
      } while (executor.otherWriters !== writers)
      const { checked } = pass
      if (checked.size > 0) executor.note((recorded) => engine.schema.withProofs(recorded, checked))
    } catch (err) {
      if (!signal.aborted)
        logger.warn({ code, err }, 'the leader could not check the stored values against their changed types')
    } finally {
      if (this.#running === term) this.#running = undefined
    }
  }

  async #checkRows({ doubts, checked, signal }: Pass): Promise<void> {
    const { replica, clock, logger } = this.#options
    let hasRoom = timeSlice(clock, rowsPerTick)
    for (const [{ slot, shape }, fields] of Map.groupBy(doubts.keys(), ({ handler }) => handler)) {
      if (shape.kind !== 'table' && shape.kind !== 'value') continue
      const { id } = fields[0]!
      for (const warning of wrongRowsOf(fields, replica.folded.state.images[slot.index])) {
        if (warning !== undefined) {
          this.#warned.add(id)
          logger.warn({ code }, warning)
        }
        if (hasRoom()) continue
        await sleep(clock, 0, signal)
        hasRoom = timeSlice(clock, rowsPerTick)
      }
      if (!this.#warned.has(id)) for (const field of fields) checked.set(field, Infinity)
    }
  }

  async #checkRecords({ doubts, checked, until, signal }: Pass, kind: 'event' | 'fold'): Promise<void> {
    const ofKind = [...doubts.keys()].filter(({ handler }) => handler.shape.kind === kind)
    const starts = Map.groupBy(ofKind, (field) => Math.max(doubts.get(field)!, this.#reached.get(field) ?? 0))
    for (const [after, all] of starts) {
      const fields = all.filter(({ id }) => !this.#warned.has(id))
      const check = recordCheckOf(fields)
      if (check.typeIds.size === 0) continue
      for (const field of fields) checked.set(field, Infinity)
      try {
        for await (const misfit of storedMisfits(this.#options, check, { after, until }, signal, kind)) {
          this.#warned.add(misfit.id)
          this.#options.eventTypes.warnOf(misfit, `An earlier definition wrote it; ${advice[kind]}`)
          for (const field of fields) if (field.id === misfit.id) checked.set(field, misfit.offset - 1)
        }
      } finally {
        for (const field of fields) this.#reached.set(field, Math.max(after, check.reached))
      }
    }
  }
}
