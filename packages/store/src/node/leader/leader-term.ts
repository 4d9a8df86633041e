import type { Clock, Logger, Random } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import type { Machine } from '../../state-machine/machine.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { CallChecks } from './call-checks.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import { CommandExecutor } from './command-executor.ts'
import type { DiskGuard } from '../disk-guard.ts'
import type { CommandExecutorOptions, ExecutorLimits } from './executor-options.ts'
import type { Folded } from '../replica/folded.ts'
import { LeaderUptime } from './leader-uptime.ts'
import type { LogTime } from './log-time.ts'
import { PeriodicCommands } from './periodic-commands.ts'
import type { PeriodicHealth } from './periodic-health.ts'

/** Dependencies of a term. */
export interface LeaderTermOptions {
  readonly engine: Machine
  readonly ordering: Ordering
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly limits: ExecutorLimits
  readonly time: LogTime
  readonly restoredAt?: CommandExecutorOptions['restoredAt']
  readonly hasPassedTypes?: CommandExecutorOptions['hasPassedTypes']
  readonly periodic: PeriodicHealth
  readonly disk?: DiskGuard | undefined
  readonly tables?: CommandExecutorOptions['tables']
  readonly meter?: StoreMeter | undefined
  readonly tracer?: CommandExecutorOptions['tracer']
}

/** A term in which this node is the leader, from when all earlier records are folded until the next term. */
export class LeaderTerm {
  readonly number: number
  readonly executor: CommandExecutor
  readonly #own: PeriodicCommands
  #time: LeaderUptime | undefined
  readonly #ended = new AbortController()

  constructor(options: LeaderTermOptions, number: number, folded: Folded, calls?: CallChecks) {
    const { engine, ordering, clock, random, logger, limits, time, disk, tables, meter, tracer } = options
    this.number = number
    const couldAnswer = (): Promise<unknown> => Promise.all([ordering.confirm(), this.executor.drained()])
    // Most stores never use it, and confirming costs messages. Periodic commands run by this time.
    const up = (): number => {
      // A command may keep its `at`, and a timer that starts after the term would never be cancelled.
      if (!this.signal.aborted) this.#time ??= new LeaderUptime(clock, couldAnswer)
      return this.#time?.upMs ?? 0
    }
    if ([...engine.commands.values()].some(({ every }) => every !== undefined)) up()
    this.executor = new CommandExecutor(
      {
        engine,
        ordering,
        clock,
        random,
        logger: limitRepeats(logger, clock),
        limits,
        time,
        up,
        restoredAt: options.restoredAt,
        term: number,
        hasPassedTypes: options.hasPassedTypes,
        calls,
        disk,
        tables,
        meter,
        tracer,
      },
      folded,
    )
    this.#own = new PeriodicCommands(engine, clock, this.executor, options.periodic)
  }

  /** Aborts when the term ends. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  end(): void {
    this.#ended.abort()
    this.#own.stop()
    this.#time?.stop()
    this.executor.end()
  }
}
