import { type Attempt, callsOf, type Execute } from '../../state-machine/commands/execute.ts'
import { Refusal } from '../../state-machine/commands/refusal.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import type { Caller } from './caller.ts'

/** The commands of a definition, in the two ways in which they can be called. */
export interface Commands<D extends Definition> {
  readonly execute: Execute<D>
  readonly attempt: Attempt<D>
}

/** The commands of `engine`, called through `caller`. `watch` receives every call in flight. */
export function commandsOf<D extends Definition>(
  engine: Engine<D>,
  caller: Pick<Caller, 'call'>,
  watch: (call: Promise<unknown>) => Promise<unknown> = (call) => call,
): Commands<D> {
  const calls = (take: (answer: Uint8Array) => unknown): object => {
    const call = (command: string, input: unknown): Promise<unknown> => {
      try {
        return caller.call(command, engine.encodeInput(command, input), take)
      } catch (error) {
        // What cannot be sent is a rejection too. An async function would cost every call two more promise jobs.
        return Promise.reject(error)
      }
    }
    return callsOf(engine.commands.keys(), (command, input) => watch(call(command, input)))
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
