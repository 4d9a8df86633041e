import type { Logger } from '@quorate/base'
import { memberFactsOf, recordedSchemaId } from '../../protocol/announcements.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { definitionChanged } from '../../state-machine/migrations/recorded-schema.ts'
import {
  describeMisfit,
  explainMisfit,
  type Misfit,
  type TypeCheck,
} from '../../state-machine/migrations/type-check.ts'
import type { LeaderTerm } from '../leader/leader-term.ts'
import type { Step } from '../replica/replica.ts'
import { type EventSource, firstMisfit } from './stored-misfits.ts'

/** Dependencies of a {@link TypeGuard}. */
export interface TypeGuardOptions extends EventSource {
  readonly engine: Machine & EventSource['engine']
  readonly barrier: (signal: AbortSignal) => Promise<unknown>
  readonly logger: Logger
}

const code = 'STORE_RULE_VIOLATED'

/**
 * Holds the stored values to the output types of this node's definition.
 *
 * A node reads the fields whose types the log has not recorded, and then checks what other definitions write. Until it has caught
 * up, a misfit refuses its start. From then on it only warns, because one write of a wider definition would stop every other node.
 */
export class TypeGuard {
  /** Every value up to the applied offset has its type, so this node's writes may record that. */
  hasPassed = false
  readonly #options: TypeGuardOptions
  readonly #readable = Promise.withResolvers<void>()
  readonly #closed = new AbortController()
  readonly #warned = new Set<Misfit['handler']>()
  #isRunning = false
  #deciding: Promise<void> | undefined
  /** The last state, once its changes are being checked. */
  #watched: State | undefined
  /** Every step asks, and other stores may share the engine. */
  #known: { readonly recorded: string | undefined; readonly due: TypeCheck } | undefined

  constructor(options: TypeGuardOptions) {
    this.#options = options
  }

  /** The start may yet be refused. A snapshot would keep what this definition's `changes` have made of a misfit. */
  get isInDoubt(): boolean {
    return !this.#isRunning && (this.#deciding !== undefined || (!this.hasPassed && !this.#due.isEmpty))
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
   * @param isCurrent - the node has caught up. It runs once such a call has returned undefined
   * @returns undefined if no value has to be read; otherwise a promise that rejects with STORE_DEFINITION_CHANGED for a misfit
   */
  decide(isCurrent: boolean): Promise<void> | undefined {
    const { state } = this.#options.replica.folded
    if (this.#isRunning || (!isCurrent && state.offset === 0)) return undefined
    if (this.#deciding !== undefined) return this.#deciding
    if (!this.hasPassed && state.offset > 0 && !this.#due.isEmpty)
      return (this.#deciding = this.#decideByValues(isCurrent))
    this.hasPassed = true
    this.#watched = state
    this.#isRunning = isCurrent
    return undefined
  }

  /** The target of a move has the definition and the data of its source. */
  inherit(source: TypeGuard): void {
    this.hasPassed = source.hasPassed
    this.#isRunning = source.#isRunning
    this.#watched = this.#options.replica.folded.state
  }

  /** Records a check that no write has recorded, so that other nodes and later starts need not repeat it. */
  lead({ executor }: LeaderTerm): void {
    if (this.hasPassed && !this.#due.isEmpty)
      executor.note((recorded) => this.#options.engine.schema.withPassedTypes(recorded))
  }

  /** The node has applied more records, which another definition may have written. */
  applied({ state, records }: Step): void {
    const older = this.#watched
    if (older === undefined) return
    this.#watched = state
    const due = this.#due
    if (due.isEmpty) return void (this.hasPassed = true)
    // The next start reads those rows.
    if (this.#isRunning && due.skipsChanges(older, state)) this.hasPassed = false
    for (const misfit of due.between(older, state)) if (misfit !== undefined) this.#found(misfit)
    if (due.records.length === 0) return
    let after = older.offset
    for (const some of records)
      for (const misfit of due.inRecords(some, after)) {
        after += 1
        if (misfit !== undefined) this.#found(misfit)
      }
  }

  /** A snapshot has replaced the state. */
  loaded(): void {
    if (this.#watched === undefined) return
    this.#watched = this.#options.replica.folded.state
    this.hasPassed = this.#due.isEmpty
    if (this.hasPassed || !this.#isRunning) return
    const { signal } = this.#closed
    firstMisfit(this.#options, this.#due, signal).then(
      (misfit) => misfit && this.#found(misfit),
      (err: unknown) =>
        signal.aborted ||
        this.#options.logger.warn({ code, err }, 'cannot check the types of the stored values'),
    )
  }

  get #due(): TypeCheck {
    const { engine, replica } = this.#options
    const recorded = replica.folded.memberSchemas.get(recordedSchemaId)
    if (this.#known === undefined || this.#known.recorded !== recorded)
      this.#known = { recorded, due: engine.schema.dueTypes(recorded) }
    return this.#known.due
  }

  async #decideByValues(isCurrent: boolean): Promise<void> {
    const { replica, barrier, logger } = this.#options
    const { signal } = this.#closed
    await this.#readable.promise
    let misfit = await this.#check()
    // The cluster may have repaired it while this node was down.
    if (misfit !== undefined && !isCurrent && memberFactsOf(replica.folded.memberSchemas).size > 1) {
      await barrier(signal).catch((err: unknown) => logger.debug({ err }, 'cannot catch up'))
      misfit = await this.#check()
    }
    if (misfit !== undefined) throw definitionChanged([explainMisfit(misfit)])
    this.#deciding = undefined
  }

  /** Reads the present values, while {@link applied} checks the later ones. */
  async #check(): Promise<Misfit | undefined> {
    this.#closed.signal.throwIfAborted()
    this.hasPassed = true
    this.#watched = this.#options.replica.folded.state
    const misfit = await firstMisfit(this.#options, this.#due, this.#closed.signal)
    if (misfit !== undefined) this.hasPassed = false
    return misfit
  }

  #found(misfit: Misfit): void {
    this.hasPassed = false
    if (!this.#isRunning || this.#warned.has(misfit.handler)) return
    this.#warned.add(misfit.handler)
    const message = `${describeMisfit(misfit)}. A leader with other types has written it. Clients and subscribers with this definition cannot read it, and this definition will not start again while it is stored; deploy one that accepts it`
    this.#options.logger.warn({ code }, message)
  }
}
