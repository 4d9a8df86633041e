import { AsyncResource } from 'node:async_hooks'
import type { Clock, Logger } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import { Answer, type CommandRequest, type LeaderTimes, type Reply } from '../../protocol/reply.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import { Refusal } from '../../state-machine/commands/refusal.ts'
import {
  commandChannel,
  type CommandTimes,
  type CommandTrace,
  handlerChannel,
  type HandlerTrace,
} from './traces.ts'

/** Receives the outcome and the milliseconds of each command and each call of a handler. */
export interface CallMetrics {
  command(command: string, outcome: 'accepted' | 'refused' | 'failed', ms: number): void
  handler(consumer: string, outcome: 'returned' | 'failed', ms: number): void
}

/** Options of a {@link Tracer}. */
export interface TracerOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** Absent in a client. */
  readonly nodeId?: number
  /** See the option of `openStore`. */
  readonly slowCommandMs?: number | undefined
  readonly callMetrics?: CallMetrics | undefined
}

/** What the leader notes about a command. */
export class Stopwatch {
  /** See `LeaderTimes`. */
  loadingMs = 0
  executingMs = 0
  /** When it entered the executor. */
  enteredMs = 0
  /** When its function last returned, on a clock that stands still while the functions of commands run. */
  executedMs: number | undefined
}

type Take<Result> = (answer: Uint8Array, times?: LeaderTimes) => Result

const defaultSlowMs = 500

/**
 * Times commands and handlers, publishes them on the tracing channels, and logs slow commands. The calling node logs a command if it has
 * the leader's times. Otherwise the leader does.
 */
export class Tracer {
  readonly #options: TracerOptions
  readonly #logger: Logger
  readonly #slowMs: number
  /** The time that all commands have run on this node. */
  #busyMs = 0

  constructor(options: TracerOptions) {
    this.#options = options
    this.#logger = limitRepeats(options.logger, options.clock)
    this.#slowMs = options.slowCommandMs ?? defaultSlowMs
  }

  /** Whether to ask another leader for its times. Without a setting or a subscriber, the leader logs slow commands itself. */
  get wantsTimes(): boolean {
    return (this.#options.slowCommandMs ?? Infinity) < Infinity || commandChannel.hasSubscribers
  }

  /** Calls a command through `send`. */
  command<Result>(
    command: string,
    take: Take<Result>,
    send: (take: Take<Result>) => Promise<Result>,
  ): Promise<Result> {
    const { clock, nodeId, callMetrics } = this.#options
    const startMs = clock.now()
    const isObserved = callMetrics !== undefined || commandChannel.hasSubscribers
    const trace: CommandTrace | undefined = isObserved ? { command, nodeId } : undefined
    // The calls of a run end in one job, and a logger may add the request or the trace that it finds in the context.
    const context = new AsyncResource('quorate.command')
    const timed: Take<Result> = (answer, leader) => {
      const totalMs = clock.now() - startMs
      if (trace !== undefined && leader !== undefined) trace.times = withWaiting(leader, totalMs)
      if (totalMs >= this.#slowMs && (leader !== undefined || this.#options.slowCommandMs !== undefined))
        context.runInAsyncScope(() => this.#logSlow(command, totalMs, leader && withWaiting(leader, totalMs)))
      return take(answer)
    }
    if (trace === undefined) return send(timed)
    const ended = (outcome: unknown, otherwise: 'accepted' | 'failed'): void => {
      if (outcome instanceof Refusal) trace.refusal = outcome.code
      callMetrics?.command(command, outcome instanceof Refusal ? 'refused' : otherwise, clock.now() - startMs)
    }
    return commandChannel.trace(() => observed(() => send(timed), ended, 'accepted'), trace)
  }

  /** Calls the handler of a consumer through `run`. */
  handler(consumer: string, events: readonly StoredEvent[], run: () => unknown): unknown {
    const { clock, nodeId, callMetrics } = this.#options
    if (callMetrics === undefined && !handlerChannel.hasSubscribers) return run()
    const startMs = clock.now()
    const trace: HandlerTrace = { consumer, nodeId, events, run }
    const ended = (_: unknown, outcome: 'returned' | 'failed'): void =>
      callMetrics?.handler(consumer, outcome, clock.now() - startMs)
    return handlerChannel.trace(() => observed(() => trace.run(), ended, 'returned'), trace)
  }

  /** On the leader: the function of a command has run since `startMs`. */
  executed(watch: Stopwatch, startMs: number): void {
    const nowMs = this.#options.clock.now()
    watch.executingMs += nowMs - startMs
    this.#busyMs += nowMs - startMs
    watch.executedMs = nowMs - this.#busyMs
  }

  /** On the leader: `reply` with its times. Other commands that ran while this one was being committed count as waiting. */
  replied(watch: Stopwatch, request: Pick<CommandRequest, 'command' | 'wantsTimes'>, reply: Reply): Reply {
    const { enteredMs, executedMs, loadingMs, executingMs } = watch
    // Names with a dot are the store's own commands.
    if (reply.kind !== 'answered' || executedMs === undefined || request.command[0] === '.') return reply
    const nowMs = this.#options.clock.now()
    const times = { loadingMs, executingMs, committingMs: Math.max(0, nowMs - this.#busyMs - executedMs) }
    if (nowMs - enteredMs >= this.#slowMs && request.wantsTimes !== true)
      this.#logSlow(request.command, nowMs - enteredMs, withWaiting(times, nowMs - enteredMs))
    return request.wantsTimes === true ? new Answer(reply.answer, reply.offset, times) : reply
  }

  #logSlow(command: string, totalMs: number, times: CommandTimes | undefined): void {
    const rounded = Object.entries({ totalMs, ...times }).map(([name, ms]) => [name, Math.round(ms)])
    const fields = { code: 'STORE_COMMAND_SLOW', command, ...Object.fromEntries(rounded) }
    this.#logger[this.#options.slowCommandMs === undefined ? 'info' : 'warn'](
      fields,
      `the command ${command} is slow`,
    )
  }
}

function withWaiting({ loadingMs, executingMs, committingMs }: LeaderTimes, totalMs: number): CommandTimes {
  return {
    waitingMs: Math.max(0, totalMs - loadingMs - executingMs - committingMs),
    loadingMs,
    executingMs,
    committingMs,
  }
}

async function observed<Result, Success>(
  work: () => Result | Promise<Result>,
  ended: (outcome: unknown, kind: Success | 'failed') => void,
  success: Success,
): Promise<Result> {
  try {
    const result = await work()
    ended(result, success)
    return result
  } catch (error) {
    ended(error, 'failed')
    throw error
  }
}
