import { StoreError } from '../../../errors.ts'
import type { Call } from '../../../protocol/history/call-options.ts'
import { withAdvance } from '../../../protocol/system-requests.ts'
import { Refusal } from '../../../state-machine/commands/refusal.ts'
import {
  consumerCommand,
  type ConsumerRequest,
  type ConsumerStatus,
} from '../../../state-machine/system/consumer-command.ts'
import { type Advance, uncommitted } from '../../../state-machine/system/consumer-rows.ts'
import { consumersCommand, type ConsumersRequest } from '../../../state-machine/system/consumers-command.ts'
import type { Caller } from '../../../client/calls/caller.ts'
import { type Commands, commandsOf } from '../../../client/calls/commands-of.ts'
import { type ConsumerPorts, isOutage } from './consumer-spec.ts'

/** What a request about a consumer needs. */
export type AskingPorts = Pick<ConsumerPorts, 'engine' | 'caller' | 'isFromNode'>

/** Sends the leader a request about the consumer `name`, whose result is its status. */
export function askConsumer(
  ports: ConsumerPorts,
  name: string,
  request: ConsumerRequest,
): Promise<ConsumerStatus> {
  return ask(ports, consumerCommand, { name, request })
}

/** Sends the leader any other request about it. */
export function askConsumers<Result = void>(
  ports: AskingPorts,
  name: string,
  request: ConsumersRequest,
): Promise<Result> {
  return ask(ports, consumersCommand, { name, request })
}

async function ask<Result>(
  { engine, caller, isFromNode }: AskingPorts,
  command: string,
  input: object,
): Promise<Result> {
  // A call with options waits for the permanent history, or fails without one.
  const options: Call = {
    isFromNode,
    condition: undefined,
    idempotencyKey: undefined,
    metadata: new Uint8Array(),
  }
  const take = (answer: Uint8Array): Result => engine.decodeAnswer(answer) as Result
  return caller.call(command, engine.encodeInput(command, input), take, options)
}

/** The commands of one call of a handler, and what came of them. */
export class HandlerCommands {
  /** When one of them has committed the position, on the monotonic clock. */
  committedMs = Infinity
  /** Why the stored position may not be what the holder expects. It counts even if the handler has caught it. */
  outage: unknown
  /** The error of a command that the handler did not wait for. */
  lateFailure: { readonly cause: unknown } | undefined
  readonly #ports: ConsumerPorts
  readonly #advance: () => Advance
  #readAt: { readonly readAt: number } | undefined
  #isOutageThrown = false
  readonly #readAgain: () => Promise<number>
  readonly #calls: Promise<unknown>[] = []
  #commands: Commands<any> | undefined
  #isOver = false

  /** @param readAgain - returns the store's offset at which the event was unchanged, or throws */
  constructor(ports: ConsumerPorts, advance: () => Advance, readAgain: () => Promise<number>) {
    this.#readAgain = readAgain
    this.#ports = ports
    this.#advance = advance
  }

  get hasCommitted(): boolean {
    return this.committedMs < Infinity
  }

  get commands(): Commands<any> {
    const { engine, isFromNode, tracer } = this.#ports
    return (this.#commands ??= commandsOf(engine, { call: this.#call }, { isFromNode, tracer }))
  }

  /** @throws `outage`, the first time that it is called with one */
  throwOutage(): void {
    if (this.outage === undefined || this.#isOutageThrown) return
    this.#isOutageThrown = true
    throw this.outage
  }

  /** The handler has returned. @returns when the calls that it did not await have settled */
  async end(): Promise<void> {
    this.#isOver = true
    await this.settled()
  }

  /** @returns when the calls so far have settled */
  async settled(): Promise<void> {
    await Promise.all(this.#calls)
  }

  readonly #call: Caller['call'] = (command, input, take, options) => {
    const { engine, caller, clock } = this.#ports
    if (options?.idempotencyKey !== undefined)
      throw new StoreError(
        'STORE_INPUT_INVALID',
        `${command}: a consumer's command runs once, and takes no idempotencyKey`,
      )
    const send = (): Promise<ReturnType<typeof take>> => {
      if (this.hasCommitted) throw misplaced(command, 'another command has committed this event')
      const committing: typeof take = (answer, times) => {
        if (answer[0] === uncommitted) return take(answer.subarray(1), times)
        if (!(engine.decodeAnswer(answer) instanceof Refusal)) this.committedMs = clock.now()
        return take(answer, times)
      }
      return caller
        .call(...withAdvance(command, input, { ...this.#advance(), ...this.#readAt }), committing, options)
        .catch(async (error: unknown) => {
          if (!(error instanceof StoreError) || error.details['readAt'] === undefined) throw error
          // The command could write back what an erasure has removed.
          this.#readAt = { readAt: await this.#readAgain() }
          return send()
        })
    }
    if (this.#isOver) throw misplaced(command, 'the handler has returned')
    const call = this.#calls.at(-1)?.then(send) ?? send()
    const note = (cause: unknown): void => {
      if (isOutage(cause)) this.outage ??= cause
      else if (this.#isOver) this.lateFailure ??= { cause }
    }
    this.#calls.push(call.catch(note))
    return call
  }
}

function misplaced(command: string, why: string): StoreError {
  const message = `${command}: ${why}, so it was not executed. A handler has one command; let that call the others`
  return new StoreError('STORE_COMMAND_MISPLACED', message, { command })
}
