import { type Clock, sleep } from '@quorate/base'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Reply } from '../../protocol/reply.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { computedDefaultAdvice, differentDefaults } from '../../schema/evolution/outline-changes.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../replica/folded.ts'

/** Dependencies of a {@link DefaultCheck}. */
export interface DefaultCheckOptions {
  readonly engine: Pick<Machine, 'outline' | 'commands'>
  readonly ordering: Pick<Ordering, 'members'>
  readonly clock: Clock
}

/** How long the first write of a cluster waits for the voters' announcements. */
const announcementsMs = 500
const pollMs = 5

/**
 * Refuses commands while two voters have different defaults for a field that is not recorded yet. A default such as
 * `() => hostname()` looks constant on each node, and recording the leader's would stop the others.
 */
export class DefaultCheck {
  readonly #options: DefaultCheckOptions
  readonly #folded: () => Folded
  readonly #hasDefaults: boolean
  #checked: { readonly schemas: Folded['memberSchemas']; readonly refusal: Reply | undefined } | undefined
  #waiting: Promise<void> | undefined
  #hasWaited = false

  constructor(options: DefaultCheckOptions, folded: () => Folded) {
    this.#options = options
    this.#folded = folded
    this.#hasDefaults = /"default":(?:"[^"]|-?[1-9])/.test(JSON.stringify(options.engine.outline))
  }

  /** @returns undefined if the leader may run the command now; otherwise its reply */
  hold(command: string, resume: () => Promise<Reply>): Promise<Reply> | undefined {
    if (!this.#hasDefaults || !this.#options.engine.commands.has(command)) return undefined
    if (!this.#hasWaited && (this.#waiting !== undefined || this.#awaitsAnnouncements))
      return (this.#waiting ??= this.#wait()).then(resume)
    const { memberSchemas: schemas } = this.#folded()
    if (this.#checked?.schemas !== schemas || this.#checked.refusal !== undefined)
      this.#checked = { schemas, refusal: this.#refusal(schemas) }
    return this.#checked.refusal && Promise.resolve(this.#checked.refusal)
  }

  get #voters(): number[] {
    return (this.#options.ordering.members?.view().members ?? []).flatMap(({ id, isVoter }) =>
      isVoter ? [id] : [],
    )
  }

  get #awaitsAnnouncements(): boolean {
    const { memberSchemas } = this.#folded()
    if (memberSchemas.has(recordedSchemaId)) return false
    const voters = this.#voters
    return voters.length > 1 && voters.some((id) => !memberSchemas.has(id))
  }

  async #wait(): Promise<void> {
    const { clock } = this.#options
    const dueMs = clock.now() + announcementsMs
    while (this.#awaitsAnnouncements && clock.now() < dueMs) await sleep(clock, pollMs)
    this.#hasWaited = true
  }

  #refusal(schemas: Folded['memberSchemas']): Reply | undefined {
    const { outline } = this.#options.engine
    const outlineOf = (id: number): Outline => JSON.parse(schemas.get(id) ?? '{}') as Outline
    const recorded = outlineOf(recordedSchemaId)
    for (const id of this.#voters) {
      // A voter that differs from the recorded schema has stopped, and its announcement is out of date.
      const stale = differentDefaults(recorded, outlineOf(id))
      const problem = differentDefaults(outline, outlineOf(id)).find((field) => !stale.includes(field))
      if (problem === undefined) continue
      const message = `${problem} has another default on node ${id} than on the leader; ${computedDefaultAdvice}`
      return { kind: 'failed', code: 'STORE_DEFINITION_INVALID', message }
    }
    return undefined
  }
}
