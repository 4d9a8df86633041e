import type { Cancel, Clock } from '@quorate/base'
import type { Machine } from '../../state-machine/machine.ts'
import type { CommandExecutor } from './command-executor.ts'
import type { PeriodicHealth } from './periodic-health.ts'

/** Runs the periodic commands of one term. */
export class PeriodicCommands {
  readonly #clock: Clock
  readonly #executor: CommandExecutor
  readonly #cancels = new Map<string, Cancel>()
  readonly #health: PeriodicHealth
  #isStopped = false

  constructor(engine: Machine, clock: Clock, executor: CommandExecutor, health: PeriodicHealth) {
    this.#clock = clock
    this.#executor = executor
    this.#health = health
    for (const [command, { every }] of engine.commands) {
      if (every !== undefined) this.#runLater(command, engine.encodeInput(command, {}), every)
    }
  }

  stop(): void {
    this.#isStopped = true
    for (const cancel of this.#cancels.values()) cancel()
  }

  /** One that takes longer than its interval does not overtake itself. */
  #runLater(command: string, input: Uint8Array, everyMs: number): void {
    if (this.#isStopped) return
    const cancel = this.#clock.setTimer(everyMs, () => {
      // A copy, so that each run gets its own computed defaults.
      const run = this.#executor.run({ command, input: new Uint8Array(input) })
      void this.#health.watch(command, run).then(() => this.#runLater(command, input, everyMs))
    })
    this.#cancels.set(command, cancel)
  }
}
