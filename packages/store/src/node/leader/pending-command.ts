import type { Request } from '../../state-machine/engine.ts'
import type { CommandRequest, Reply } from '../../protocol/reply.ts'
import type { Ending } from './in-flight.ts'

/** Steps of one command that may be uncommitted: enough to avoid waiting for the disk, but bounded. */
export const maxStepsInFlight = 4

/** A command whose caller is waiting. */
export class PendingCommand implements Ending {
  readonly request: Request & Partial<CommandRequest>
  readonly reply: Promise<Reply>
  /** The result, which is sent once it is committed. Undefined before execution, and between the steps of a multi-step command. */
  outcome: Reply | undefined
  /** Steps that were executed and may still be lost. */
  unsettled = 0
  /** Its next step is scheduled. */
  isDue = false
  isOver = false
  #resolve: (reply: Reply) => void = () => undefined

  constructor(request: PendingCommand['request']) {
    this.request = request
    this.reply = new Promise((resolve) => (this.#resolve = resolve))
  }

  resolve(reply: Reply): void {
    this.#resolve(reply)
  }
}
