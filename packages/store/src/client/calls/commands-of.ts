import { type Attempt, callsOf, type Execute } from '../../state-machine/commands/execute.ts'
import { Refusal } from '../../state-machine/commands/refusal.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { parseCall, withInputNames } from '../../protocol/history/call-options.ts'
import type { Caller } from './caller.ts'
import type { Tracer } from './tracer.ts'

/** The commands of a definition, in the two ways in which they can be called. */
export interface Commands<D extends Definition> {
  readonly execute: Execute<D>
  readonly attempt: Attempt<D>
}

/** Options of {@link commandsOf}. */
export interface CommandsOptions {
  /** Receives every call in flight. */
  readonly watch?: ((call: Promise<unknown>) => Promise<unknown>) | undefined
  /** See `Call.isFromNode`. @default false */
  readonly isFromNode?: boolean
  readonly tracer: Pick<Tracer, 'command'>
}

/** The commands of `engine`, called through `caller`. */
export function commandsOf<D extends Definition>(
  engine: Engine<D>,
  caller: Pick<Caller, 'call'>,
  { watch = (call) => call, isFromNode = false, tracer }: CommandsOptions,
): Commands<D> {
  const calls = (take: (answer: Uint8Array) => unknown): object => {
    const call = (command: string, input: unknown, given: unknown): Promise<unknown> => {
      try {
        // `Set.prototype.forEach` passes each value twice.
        const parsed = parseCall(given === input ? undefined : given, engine.events, isFromNode)
        const hasKey = parsed?.idempotencyKey !== undefined
        const encoded = engine.encodeInput(command, input, !hasKey)
        const options = hasKey ? withInputNames(parsed, engine.inputNames(command, encoded)) : parsed
        return tracer.command(command, take, (timed) => caller.call(command, encoded, timed, options))
      } catch (error) {
        // What cannot be sent is a rejection too. An async function would cost every call two more promise jobs.
        return Promise.reject(error)
      }
    }
    return callsOf(engine.commands.keys(), (command, input, options) => watch(call(command, input, options)))
  }
  const answerOf = (answer: Uint8Array): unknown => engine.decodeAnswer(answer)
  return {
    attempt: calls(answerOf) as Attempt<D>,
    execute: calls((bytes) => {
      const answer = answerOf(bytes)
      if (answer instanceof Refusal) throw answer
      return answer
    }) as Execute<D>,
  }
}
