import type { Logger } from '@quorate/base'
import { memberFactsOf, recordedSchemaId, storedSchemaIn } from '../../protocol/announcements.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../replica/folded.ts'
import { warnOfViolation } from '../leader/rule-check.ts'

/** Stops a node whose definition does not fit the stored data, before it leads or announces itself. */
export class SchemaGuard {
  readonly #engine: Pick<Machine, 'schema'>
  readonly #logger: Logger
  readonly #folded: () => Folded
  #hasVerifiedRows = false
  #isCurrent = false

  constructor(
    { engine, logger }: { readonly engine: Pick<Machine, 'schema'>; readonly logger: Logger },
    folded: () => Folded,
  ) {
    this.#engine = engine
    this.#logger = logger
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
    this.#engine.schema.assertCompatible(memberSchemas.get(recordedSchemaId))
    if (this.#hasVerifiedRows || state.offset === 0) return
    const { schema } = this.#engine
    const members = [...memberFactsOf(memberSchemas).values()]
    const isAnnounced = members.some(({ definition }) => definition === schema.checksum)
    const violation = schema.verify(storedSchemaIn(memberSchemas), state, members.length > 1, isAnnounced)
    if (violation !== undefined) warnOfViolation(this.#logger, violation)
    this.#hasVerifiedRows = true
  }

  /**
   * The node has applied its own log. If its rows do not fit, the cluster may have repaired them, or have accepted this definition,
   * while the node was down. Only what it finds after `catchUp` is final.
   *
   * @throws STORE_DEFINITION_CHANGED
   */
  async opened(catchUp: () => Promise<unknown>): Promise<void> {
    const { memberSchemas } = this.#folded()
    this.#engine.schema.assertCompatible(memberSchemas.get(recordedSchemaId))
    try {
      this.verify()
    } catch (error) {
      if (memberFactsOf(memberSchemas).size < 2) throw error
      await catchUp().catch(() => Promise.reject(error))
      this.verify()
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
}
