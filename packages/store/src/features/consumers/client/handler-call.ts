import type { ConsumerEvents, ReadEvent } from './consumer-events.ts'
import { HandlerCommands } from './consumer-requests.ts'
import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { ConsumerTerm, Step } from './consumer-term.ts'
import type { Delivery } from './consumer.ts'

/** What a handler, `key` or `dueAt` has thrown. */
export interface Failure {
  readonly cause: unknown
  /** It is a stall for which the holder lets its lease run out. */
  readonly yields?: boolean
}

/** What a call uses. */
export interface CallParts {
  readonly ports: ConsumerPorts
  readonly spec: ConsumerSpec
  readonly term: ConsumerTerm
  readonly events: ConsumerEvents
}

/** One call of the handler. */
export class HandlerCall {
  readonly term: ConsumerTerm
  readonly commands: HandlerCommands
  /** Resolves when the handler has returned or thrown, and its commands have settled. */
  readonly ended: Promise<void>
  hasEnded = false
  failure: Failure | undefined
  /** The handler has returned after its signal had aborted, and had read the signal. It may have left its work undone. */
  #isInterrupted = false
  readonly #hasOwnSignal: boolean
  /** Set when the handler first reads its signal. It may have kept a shared one from an earlier call. */
  #signal: AbortSignal | undefined
  #controller: AbortController | undefined
  #reason: unknown

  constructor(parts: CallParts, step: Step, read: readonly ReadEvent[]) {
    const { ports, spec, term, events } = parts
    const readAt = Math.min(...read.map((each) => each.readAt))
    const advance = { ...term.advanceOf(step), readAt }
    this.term = term
    this.#hasOwnSignal = spec.isScheduled
    this.#signal = term.sharedSignal
    this.commands = new HandlerCommands(
      ports,
      // The report of a stall stores the position, and the call may still commit afterwards.
      () => (step.source === 'log' ? { ...advance, from: term.stored } : advance),
      () => events.assertUnchanged(read),
    )
    this.ended = this.#run(parts, read)
  }

  /** Whether its events count as handled. */
  get hasSucceeded(): boolean {
    if (this.commands.hasCommitted) return true
    return (
      this.hasEnded &&
      this.failure === undefined &&
      !this.#isInterrupted &&
      this.commands.outage === undefined
    )
  }

  /** The signal of the call. Without `key` or `dueAt`, all calls of a term share one. */
  get signal(): AbortSignal {
    if (!this.#hasOwnSignal) return (this.#signal = this.term.sharedSignal = this.term.signal)
    this.#controller ??= new AbortController()
    this.#reason ??= this.term.signal.reason
    if (this.#reason !== undefined) this.#controller.abort(this.#reason)
    return (this.#signal = this.#controller.signal)
  }

  /** Aborts the call's own signal, if it has one. */
  abort(reason: unknown): void {
    this.#reason ??= reason
    this.#controller?.abort(this.#reason)
  }

  async #run({ ports, spec }: CallParts, read: readonly ReadEvent[]): Promise<void> {
    const { name, handler, batch } = spec
    const given = read.map(({ event }) => event)
    let failure: Failure | undefined
    try {
      await ports.tracer.handler(name, given, () =>
        handler(batch ? given : given[0]!, new CurrentDelivery(this)),
      )
      this.#isInterrupted = this.#signal?.aborted === true
    } catch (cause) {
      failure = { cause }
    }
    await this.commands.end()
    this.failure = failure ?? this.commands.lateFailure
    this.hasEnded = true
  }
}

/** Most handlers call no command and read no signal, so each is made on first use. */
class CurrentDelivery implements Delivery<any> {
  /** An own property, so that a wrapper that spreads the delivery passes it on. */
  static readonly #signal: PropertyDescriptor & ThisType<CurrentDelivery> = {
    enumerable: true,
    configurable: true,
    get() {
      return this.#call.signal
    },
    set(value: unknown) {
      Object.defineProperty(this, 'signal', { value, writable: true })
    },
  }

  declare readonly signal: AbortSignal
  readonly #call: HandlerCall

  constructor(call: HandlerCall) {
    this.#call = call
    Object.defineProperty(this, 'signal', CurrentDelivery.#signal)
  }

  get execute(): Delivery<any>['execute'] {
    return this.#call.commands.commands.execute
  }

  get attempt(): Delivery<any>['attempt'] {
    return this.#call.commands.commands.attempt
  }
}
