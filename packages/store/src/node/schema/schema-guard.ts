import { type Clock, type Logger, sleep } from '@quorate/base'
import { memberFactsOf, recordedSchemaId, storedSchemaIn } from '../../protocol/announcements.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../replica/folded.ts'
import { warnOfViolation } from '../leader/rule-check.ts'
import { timeSlice } from '../time-slice.ts'

/** Dependencies of a {@link SchemaGuard}. */
export interface SchemaGuardOptions {
  readonly engine: Pick<Machine, 'schema'>
  readonly clock: Clock
  readonly logger: Logger
}

const rowsPerTick = 1_000

/** Stops a node whose definition does not fit the stored data, before it leads or announces itself. */
export class SchemaGuard {
  readonly #options: SchemaGuardOptions
  readonly #folded: () => Folded
  #hasVerifiedRows = false
  #isCurrent = false

  constructor(options: SchemaGuardOptions, folded: () => Folded) {
    this.#options = options
    this.#folded = folded
  }

  /**
   * Call this when the node has applied all that it knows to be committed. Earlier entries of the log may describe a schema that
   * is long gone. The rows are validated only on the first call that finds any.
   *
   * @throws STORE_DEFINITION_CHANGED
   */
  verify(): void {
    const { state, memberSchemas } = this.#folded()
    this.#options.engine.schema.assertCompatible(memberSchemas.get(recordedSchemaId), this.#isCurrent)
    if (!this.#hasVerifiedRows && state.offset > 0) this.#advance(this.#steps(), () => true)
  }

  /** Like {@link verify}, if that takes only one short step. @returns whether it did */
  verifyIfShort(): boolean {
    return this.#advance(this.#steps())
  }

  /** Like {@link verify}, in short steps. It ends early if `signal` aborts. */
  async verifyInSteps(signal?: AbortSignal): Promise<void> {
    for (const steps = this.#steps(); !this.#advance(steps);) {
      await sleep(this.#options.clock, 0)
      if (this.#hasVerifiedRows || signal?.aborted) return
    }
  }

  /**
   * The node has applied its own log. If its rows do not fit, the cluster may have repaired them, or have accepted this definition,
   * while the node was down. Only what it finds after `catchUp` is final.
   *
   * @throws STORE_DEFINITION_CHANGED
   */
  async opened(catchUp: () => Promise<unknown>): Promise<void> {
    const { memberSchemas } = this.#folded()
    this.#options.engine.schema.assertCompatible(memberSchemas.get(recordedSchemaId), this.#isCurrent)
    try {
      await this.verifyInSteps()
    } catch (error) {
      if (memberFactsOf(memberSchemas).size < 2) throw error
      await catchUp().catch(() => Promise.reject(error))
      await this.verifyInSteps()
    }
  }

  /** The node has caught up with the leader. @throws STORE_DEFINITION_CHANGED */
  caughtUp(): void {
    this.verify()
    this.#hasVerifiedRows = true
    this.#isCurrent = true
  }

  /** The node has applied more records, which another definition may have written. @throws STORE_DEFINITION_CHANGED */
  applied(): void {
    if (this.#isCurrent) this.verify()
  }

  *#steps(): Generator<void, void, undefined> {
    const { schema } = this.#options.engine
    const { state, memberSchemas } = this.#folded()
    schema.assertCompatible(memberSchemas.get(recordedSchemaId), this.#isCurrent)
    if (this.#hasVerifiedRows || state.offset === 0) return
    const members = [...memberFactsOf(memberSchemas).values()]
    const isAnnounced = members.some(({ definition }) => definition === schema.checksum)
    const violation = yield* schema.verify(
      storedSchemaIn(memberSchemas),
      state,
      members.length > 1,
      isAnnounced,
    )
    if (violation !== undefined) warnOfViolation(this.#options.logger, violation)
    this.#hasVerifiedRows = true
  }

  /** @returns whether `steps` has ended */
  #advance(
    steps: Iterator<void>,
    hasRoom: () => boolean = timeSlice(this.#options.clock, rowsPerTick),
  ): boolean {
    while (steps.next().done !== true) if (!hasRoom()) return false
    return true
  }
}
