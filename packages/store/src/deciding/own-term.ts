import type { Clock, Logger, Random } from '@quorate/base'
import type { Machine } from '../machine.ts'
import type { Ordering } from '../ordering/ordering.ts'
import { Decider, type DecidingLimits, type Folded } from './decider.ts'
import { LeadingTime } from './leading-time.ts'
import { OwnCommands } from './own-commands.ts'

/** What a term works with. */
export interface OwnTermOptions {
  readonly engine: Machine
  readonly ordering: Ordering
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly limits: DecidingLimits
}

/** A term in which this node decides: from when everything before it was folded, until another begins. */
export class OwnTerm {
  readonly number: number
  readonly decider: Decider
  readonly #own: OwnCommands
  #time: LeadingTime | undefined

  constructor(options: OwnTermOptions, number: number, folded: Folded) {
    const { engine, ordering, clock, random, logger, limits } = options
    this.number = number
    const couldAnswer = (): Promise<unknown> => Promise.all([ordering.confirm(), this.decider.drained()])
    // Most stores never ask, and confirming costs messages. What a leader does by itself, it does by this time.
    const up = (): number => (this.#time ??= new LeadingTime(clock, couldAnswer)).upMs
    if ([...engine.commands.values()].some(({ every }) => every !== undefined)) up()
    this.decider = new Decider({ engine, ordering, clock, random, limits, up }, folded)
    this.#own = new OwnCommands(engine, clock, this.decider, (command, code, message) =>
      logger.error({ command, code }, `a command that the leader runs by itself failed: ${message}`),
    )
  }

  end(): void {
    this.#own.stop()
    this.#time?.stop()
    this.decider.end()
  }
}
