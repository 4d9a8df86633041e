import { recordedSchemaId, storedSchemaIn } from '../../protocol/announcements.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../leader/command-executor.ts'

/** Stops a node whose definition does not fit the stored data, before it leads or announces itself. */
export class SchemaGuard {
  readonly #engine: Pick<Machine, 'schema'>
  readonly #folded: () => Folded
  #hasVerifiedRows = false
  #isCurrent = false

  constructor(engine: Pick<Machine, 'schema'>, folded: () => Folded) {
    this.#engine = engine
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
    const members = [...memberSchemas.keys()].filter((id) => id !== recordedSchemaId)
    this.#engine.schema.verify(storedSchemaIn(memberSchemas), state, members.length > 1)
    this.#hasVerifiedRows = true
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
