import type { Clock, Logger } from '@quorate/base'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Violation } from '../../state-machine/migrations/stored-values.ts'
import { unlessDamaged } from '../../client/calls/node-errors.ts'
import { timeSlice } from '../time-slice.ts'

/** Dependencies of a {@link RuleCheck}. */
export interface RuleCheckOptions {
  readonly engine: Pick<Machine, 'schema'>
  readonly clock: Clock
  readonly logger: Logger
  /** The leader's latest state and recorded schema. */
  readonly latest: () => { readonly state: State; readonly recorded: string | undefined }
}

const rowsPerTick = 2000
const recheckMs = 1000
const warningIntervalMs = 60_000

/**
 * Validates the stored rows against the leader's new rules and unique indexes, in the background. A leader with the previous
 * definition may have written since this node checked them at its start. Writes continue meanwhile, and obey the new rules.
 */
export class RuleCheck {
  /** Whether the rules may be recorded. */
  hasPassed = false
  readonly #options: RuleCheckOptions
  #cancel: (() => void) | undefined
  #warnedAtMs = -Infinity

  constructor(options: RuleCheckOptions) {
    this.#options = options
  }

  /** Starts over. */
  start(): void {
    this.stop()
    const { state, recorded } = this.#options.latest()
    this.hasPassed = false
    this.#checkSome(this.#steps(recorded, state))
  }

  stop(): void {
    this.#cancel?.()
  }

  *#steps(recorded: string | undefined, state: State): Generator<Violation | undefined, void, undefined> {
    yield* this.#options.engine.schema.ruleViolations(recorded, state)
    this.hasPassed = true
  }

  #checkSome(rows: Iterator<Violation | undefined, void>): void {
    // The timer holds `rows`, and so an old image.
    this.#cancel = undefined
    const hasRoom = timeSlice(this.#options.clock, rowsPerTick)
    do {
      const { done, value: violation } = unlessDamaged(() => rows.next()) ?? {}
      if (done !== false) return
      if (violation !== undefined) return this.#awaitRepair(violation)
    } while (hasRoom())
    this.#cancel = this.#options.clock.setTimer(0, () => this.#checkSome(rows))
  }

  #awaitRepair(violation: Violation): void {
    const { clock, logger, latest } = this.#options
    if (clock.now() >= this.#warnedAtMs + warningIntervalMs) {
      this.#warnedAtMs = clock.now()
      warnOfViolation(logger, violation)
    }
    this.#cancel = clock.setTimer(recheckMs, () =>
      unlessDamaged(() => (violation.persists(latest().state) ? this.#awaitRepair(violation) : this.start())),
    )
  }
}

/** Reports a stored row that breaks a rule of a definition that the cluster already runs. */
export function warnOfViolation(logger: Logger, { problem }: Violation): void {
  const message = `${problem}. The previous definition wrote it. New writes obey the rule; correct or delete the row`
  logger.warn({ code: 'STORE_RULE_VIOLATED' }, message)
}
