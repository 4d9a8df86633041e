import type { Cancel, Clock } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { BackpressureLimits } from '../../protocol/backpressure-limits.ts'

/**
 * The commands of one session that a leader has returned, because the session's earlier results must be collected first. They
 * hold no request here, so no limit on requests can keep that collection waiting. The leader executes them in their order anyway;
 * sending them again only asks for their replies. That uploads the inputs which the leader does not hold.
 */
export class DeferredCommands<Command extends { readonly bytes: number }> {
  /** The large results that the session has received. Nothing else makes room on the leader, short of a failure. */
  #resultBytes = 0
  readonly #clock: Clock
  readonly #limits: BackpressureLimits
  readonly #send: (commands: readonly Command[]) => void
  #commands: Command[] = []
  #bytes = 0
  /** The bytes of results that had arrived when the first of the commands was sent. */
  #sentAt = Infinity
  #requests = 0
  #waitMs: number
  #cancel: Cancel | undefined

  constructor(clock: Clock, limits: BackpressureLimits, send: (commands: readonly Command[]) => void) {
    this.#limits = limits
    this.#waitMs = limits.minWaitMs
    this.#clock = clock
    this.#send = send
  }

  get isIdle(): boolean {
    return this.#requests === 0 && this.#commands.length === 0
  }

  /** A request of the session begins. It must end with {@link returned} or {@link ended}. @returns its `sentAt` */
  began(): number {
    this.#requests += 1
    return this.#resultBytes
  }

  /** A request has ended without any reply. */
  returned(commands: readonly Command[], sentAt: number): void {
    for (const command of commands) {
      this.#commands.push(command)
      this.#bytes += command.bytes
      this.#sentAt = Math.min(this.#sentAt, sentAt)
    }
    this.ended(0, false)
  }

  /** A request has ended with a reply, or has failed. @param isRepeated - another request follows for its other commands */
  ended(resultBytes: number, isRepeated: boolean): void {
    assertInvariant(this.#requests-- > 0, 'a request ends once')
    this.#resultBytes += resultBytes
    if (resultBytes > 0) this.#waitMs = this.#limits.minWaitMs
    if (this.#commands.length === 0) return
    const isLast = this.#requests === 0 && !isRepeated && this.#sentAt < this.#resultBytes
    if (isLast || resultBytes >= this.#limits.resultsPerInput * this.#bytes) this.#release()
    else this.#releaseLater()
  }

  close(): void {
    this.#cancel?.()
    this.#commands = []
  }

  /** While nothing has changed and a request is in flight, the end of that request decides. */
  #releaseLater(): void {
    if (this.#commands.length === 0 || (this.#requests > 0 && this.#sentAt === this.#resultBytes)) return
    const { maxWaitMs, maxInputWaitMs, inputBytesPerMs } = this.#limits
    const inputWaitMs = Math.min(maxInputWaitMs, Math.floor(this.#bytes / inputBytesPerMs))
    this.#cancel ??= this.#clock.setTimer(this.#waitMs + inputWaitMs, () => {
      this.#waitMs = Math.min(maxWaitMs, 2 * this.#waitMs)
      this.#release()
    })
  }

  #release(): void {
    const commands = this.#commands
    this.#cancel?.()
    this.#cancel = undefined
    this.#commands = []
    this.#bytes = 0
    this.#sentAt = Infinity
    this.#send(commands)
  }
}
