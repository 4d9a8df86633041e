import { type Logger, sleep } from '@quorate/base'
import { memberFactsOf, recordedSchemaId } from '../../protocol/announcements.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { describeMisfit, type Misfit, type RecordCheck } from '../../state-machine/migrations/record-check.ts'
import { decodeRecordedSchema, type RecordedSchema } from '../../state-machine/migrations/recorded-schema.ts'
import type { LeaderTerm } from '../leader/leader-term.ts'
import { assertEventsFit, type EventSource, storedMisfits } from './stored-misfits.ts'

/** Dependencies of an {@link EventTypeGuard}. */
export interface EventTypeGuardOptions extends EventSource {
  readonly engine: Machine & EventSource['engine']
  readonly ordering: Pick<Ordering, 'read' | 'members'>
  readonly barrier: (signal: AbortSignal) => Promise<unknown>
  readonly logger: Logger
}

const code = 'STORE_RULE_VIOLATED'
const advice =
  'Readers get a packed value unchanged; widen the schema so that it describes the stored records too, and convert events with an upcast'

/**
 * Holds the stored events to the packed types of this node's definition.
 *
 * A node decides once, before it opens, leads or announces itself. If the types alone would refuse a change, it follows another node
 * that has accepted it, or else reads the events. After that, a misfit is only a warning of the leader, because refusing a
 * definition that the cluster already runs would leave no definition that opens.
 */
export class EventTypeGuard {
  /** The events have accepted a change that the log has not recorded yet. This node's next write records it. */
  hasAccepted = false
  readonly #options: EventTypeGuardOptions
  readonly #readable = Promise.withResolvers<void>()
  readonly #closed = new AbortController()
  /** By record id: the offset of the last misfit that this node has warned of. Two checks can find the same one. */
  readonly #warned = new Map<string, number>()
  #isDecided = false
  #deciding: Promise<void> | undefined
  /** The events that a node with an earlier type may write, and the offset up to which they are checked. */
  #mixed: { readonly check: RecordCheck; after: number } | undefined
  #seen: string | undefined

  constructor(options: EventTypeGuardOptions) {
    this.#options = options
  }

  /** Call it once the log and the event index can be read. */
  start(): void {
    this.#readable.resolve()
  }

  close(why: Error): void {
    this.#closed.abort(why)
    this.#readable.resolve()
  }

  /**
   * @param isCurrent - the node has caught up, so an empty state is the store's
   * @returns undefined if no event has to be read; otherwise a promise that rejects with STORE_DEFINITION_CHANGED for a misfit
   */
  decide(isCurrent: boolean): Promise<void> | undefined {
    if (!isCurrent && this.#offset === 0) return undefined
    return this.#deciding ?? (this.#decideByLog() ? undefined : (this.#deciding = this.#decideByEvents()))
  }

  /** The target of a move has the definition and the data of its source. */
  inherit(source: EventTypeGuard): void {
    if (source.hasAccepted) this.#accept(source.#mixed?.after ?? 0)
  }

  /** The schemas for a backup of the present state. They note this node's check, which the log may not have yet. */
  withCheck(schemas: ReadonlyMap<number, string>): ReadonlyMap<number, string> {
    const { schema } = this.#options.engine
    if (!this.hasAccepted || this.#mixed?.after !== this.#offset) return schemas
    // The note would also spare the restored store the checks that only a leader makes.
    if (schema.packed.hasUnrecorded(this.#stored()) || schema.packed.unprovenRecords(this.#recorded))
      return schemas
    return new Map(schemas).set(recordedSchemaId, schema.withCheck(this.#recorded!, this.#offset))
  }

  /** What a start of `next` would find. @throws STORE_DEFINITION_CHANGED */
  async dryRun(next: Machine, recorded: string, signal: AbortSignal | undefined): Promise<void> {
    const stored = decodeRecordedSchema(recorded)
    if (this.#acceptedUntil(next, stored) === undefined)
      await assertEventsFit(this.#options, next, stored, signal)
  }

  /** The node has applied more records. @param term - if it leads */
  applied(term: LeaderTerm | undefined): void {
    const { packed } = this.#options.engine.schema
    if (!this.#isDecided || packed.isEmpty || this.#recorded === this.#seen) return
    this.#seen = this.#recorded
    const stored = this.#stored()
    // Otherwise this node would also replace the types of a later deployment.
    this.hasAccepted &&= packed.eventProblems(stored).length > 0
    // A process can write inside its own transaction while this one leads.
    if (term !== undefined && this.#watch(stored)) void this.#warnOfMisfits(undefined, term.signal)
  }

  /** Warns of stored events that contradict the definition, where the recorded types cannot rule that out. It never rejects. */
  async lead({ executor, signal }: LeaderTerm): Promise<void> {
    const { packed } = this.#options.engine.schema
    const offset = this.#offset
    if (packed.isEmpty || offset === 0) return
    const stored = this.#stored()
    if (packed.isChecked(stored, offset)) return
    const unproven = packed.unprovenRecords(this.#recorded)
    const wouldRepeat =
      this.#watch(stored) || this.hasAccepted || unproven !== undefined || packed.hasUnrecorded(stored)
    // Other nodes take the note for an acceptance.
    const needsNote = wouldRepeat && (this.hasAccepted || packed.eventProblems(stored).length === 0)
    if ((await this.#warnOfMisfits(unproven, signal)) && needsNote) executor.noteCheck(offset)
  }

  warnOf(misfit: Misfit, remedy: string): void {
    if (this.#warned.get(misfit.id) === misfit.offset) return
    this.#warned.set(misfit.id, misfit.offset)
    this.#options.logger.warn({ code }, `${describeMisfit(misfit)}. ${remedy}`)
  }

  get #offset(): number {
    return this.#options.replica.folded.state.offset
  }

  get #recorded(): string | undefined {
    return this.#options.replica.folded.memberSchemas.get(recordedSchemaId)
  }

  #stored(): RecordedSchema {
    return decodeRecordedSchema(this.#recorded ?? '{}')
  }

  /** @returns whether this node has decided */
  #decideByLog(): boolean {
    if (this.#isDecided) return true
    const { engine } = this.#options
    const stored = this.#stored()
    this.#isDecided = engine.schema.packed.eventProblems(stored).length === 0
    const until = this.#isDecided ? undefined : this.#acceptedUntil(engine, stored)
    if (until !== undefined) this.#accept(until)
    return this.#isDecided
  }

  /** If the log says that a node has accepted these types: the offset up to which the events are known to be checked. */
  #acceptedUntil({ schema: { packed } }: Machine, stored: RecordedSchema): number | undefined {
    if (packed.isChecked(stored, this.#offset)) return this.#offset
    const members = memberFactsOf(this.#options.replica.folded.memberSchemas).values()
    return [...members].some((facts) => facts['accepted-1'] === packed.checksum) ? 0 : undefined
  }

  async #decideByEvents(): Promise<void> {
    const { engine, ordering, barrier, logger } = this.#options
    const { signal } = this.#closed
    await this.#readable.promise
    if (ordering.members !== undefined)
      await barrier(signal).catch((err: unknown) =>
        logger.debug({ err }, 'cannot catch up; checking the events that this node has'),
      )
    signal.throwIfAborted()
    if (!this.#decideByLog()) {
      const until = this.#offset
      logger.info({ until }, 'checking the stored events against their changed packed types')
      await assertEventsFit(this.#options, engine, this.#stored(), signal)
      this.#accept(until)
    }
    this.#deciding = undefined
  }

  #accept(after: number): void {
    const { packed } = this.#options.engine.schema
    const stored = this.#stored()
    const check = packed.mixedEvents(stored, true)
    this.#isDecided = true
    // Another node may have recorded the types while this one read.
    this.hasAccepted = packed.eventProblems(stored).length > 0
    this.#mixed = check && { check, after }
  }

  /** @returns whether the log says that an earlier type has written after this one */
  #watch(stored: RecordedSchema): boolean {
    const check = this.#options.engine.schema.packed.mixedEvents(stored, false)
    this.#mixed ??= check && { check, after: 0 }
    return check !== undefined
  }

  /** @returns whether it has read all that it should */
  async #warnOfMisfits(unproven: RecordCheck | undefined, signal: AbortSignal): Promise<boolean> {
    const { clock, logger } = this.#options
    const until = this.#offset
    try {
      for (const scan of [this.#mixed, unproven && { check: unproven, after: 0 }]) {
        if (scan === undefined || scan.after >= until || scan.check.typeIds.size === 0) continue
        await sleep(clock, 0, signal)
        for await (const misfit of storedMisfits(
          this.#options,
          scan.check,
          { after: scan.after, until },
          signal,
        ))
          this.warnOf(misfit, advice)
        scan.after = Math.max(scan.after, until)
      }
      return true
    } catch (err) {
      if (!signal.aborted)
        logger.warn({ code, err }, 'the leader could not check the packed values of the stored events')
      return false
    }
  }
}
