import type { Cancel, Clock } from '@quorate/base'
import type { Machine } from '../../state-machine/machine.ts'
import type { CommandExecutor } from './command-executor.ts'

/** Runs the periodic commands of one term. */
export class PeriodicCommands {
  readonly #clock: Clock
  readonly #executor: CommandExecutor
  readonly #cancels = new Map<string, Cancel>()
  readonly #onFailure: (command: string, code: string, message: string) => void
  #isStopped = false

  constructor(
    engine: Machine,
    clock: Clock,
    executor: CommandExecutor,
    onFailure: (command: string, code: string, message: string) => void,
  ) {
    this.#clock = clock
    this.#executor = executor
    this.#onFailure = onFailure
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
      void this.#executor.run({ command, input: new Uint8Array(input) }).then((reply) => {
        if (reply.kind === 'failed') this.#onFailure(command, reply.code, reply.message)
        this.#runLater(command, input, everyMs)
      })
    })
    this.#cancels.set(command, cancel)
  }
}
