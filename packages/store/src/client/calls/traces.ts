import * as diagnostics from 'node:diagnostics_channel'
import type { LeaderTimes } from '../../protocol/reply.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'

/** Where the time of a command went, in milliseconds. */
export interface CommandTimes extends LeaderTimes {
  /** The rest: waiting for a leader, the network, the leader's index or its turn, and for the caller's image to have the writes. */
  readonly waitingMs: number
}

/** The message of the tracing channel `quorate:store:command`, for each call of `execute` or `attempt`. */
export interface CommandTrace {
  readonly command: string
  /** Absent in a client. */
  readonly nodeId?: number | undefined
  /** The code of the command's refusal, from `asyncStart` on. With `execute`, the refusal is also the `error`. */
  refusal?: string
  /** From `asyncStart` on. Absent if the command has failed, in a client, and in `within`. */
  times?: CommandTimes
}

/** The message of the tracing channel `quorate:store:handler`, for each call of a consumer's handler. */
export interface HandlerTrace {
  readonly consumer: string
  /** Absent in a client. */
  readonly nodeId?: number | undefined
  /** One event, or those of a batch. */
  readonly events: readonly StoredEvent[]
  /** Calls the handler. At `start`, a subscriber may replace it with a function that calls it in a context of its own. */
  run: () => unknown
}

/** A tracing channel that is made at its first use. Programs that bundle a client for browsers supply only `channel`. */
class LazyChannel<Message extends object> {
  readonly #name: string
  readonly #parts: readonly diagnostics.Channel[]
  #tracing: diagnostics.TracingChannel<Message, Message> | undefined

  constructor(name: string) {
    this.#name = name
    this.#parts = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map((part) =>
      diagnostics.channel(`tracing:${name}:${part}`),
    )
  }

  get hasSubscribers(): boolean {
    return this.#parts.some((part) => part.hasSubscribers)
  }

  get tracing(): diagnostics.TracingChannel<Message, Message> {
    return (this.#tracing ??= diagnostics.tracingChannel(this.#name))
  }

  trace<Result>(run: () => Promise<Result>, message: Message): Promise<Result> {
    return this.hasSubscribers ? this.tracing.tracePromise(run, message) : run()
  }
}

export const commandChannel = new LazyChannel<CommandTrace>('quorate:store:command')
export const handlerChannel = new LazyChannel<HandlerTrace>('quorate:store:handler')
