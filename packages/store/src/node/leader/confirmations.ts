import { EarliestTimer } from '@quorate/base'
import type { CommandExecutorOptions } from './executor-options.ts'
import type { PendingCommand } from './pending-command.ts'

/** The outcomes of a confirmation. */
export interface ConfirmationEvents {
  readonly confirmed: (waiting: PendingCommand) => void
  readonly failed: (waiting: readonly PendingCommand[]) => void
}

/** Holds the commands that wrote nothing until this node is confirmed as the leader. Several share one confirmation. */
export class Confirmations {
  readonly #options: Pick<CommandExecutorOptions, 'clock' | 'engine' | 'ordering'>
  readonly #events: ConfirmationEvents
  readonly #timer: EarliestTimer
  #waiting: PendingCommand[] = []

  constructor(
    options: Pick<CommandExecutorOptions, 'clock' | 'engine' | 'ordering'>,
    events: ConfirmationEvents,
  ) {
    this.#options = options
    this.#events = events
    this.#timer = new EarliestTimer(options.clock, () => this.#confirmAll())
  }

  add(unwritten: readonly PendingCommand[]): void {
    const { engine, clock } = this.#options
    let delayMs = Infinity
    for (const waiting of unwritten) {
      this.#waiting.push(waiting)
      delayMs = Math.min(delayMs, engine.commands.get(waiting.request.command)?.answerDelayMs ?? 0)
    }
    if (delayMs > 0) this.#timer.arm(clock.now() + delayMs)
    else this.#confirmAll()
  }

  /** Forgets the commands whose confirmation has not been requested yet. */
  clear(): void {
    this.#waiting = []
    this.#timer.cancel()
  }

  #confirmAll(): void {
    const waiting = this.#waiting
    this.clear()
    this.#options.ordering.confirm().then(
      () => waiting.forEach((each) => this.#events.confirmed(each)),
      () => this.#events.failed(waiting),
    )
  }
}
