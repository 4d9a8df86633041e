import type { Any } from '../../schema/definition/any.ts'
import type { AnyCommand, Command, NewRow, Scope } from '../../schema/definition/parts.ts'
import type { CallOptions, EventType } from '../../schema/definition/events.ts'
import type { Fields } from '../../schema/definition/fields.ts'
import type { Again } from './command.ts'
import type { Refusal } from './refusal.ts'

/** The input is optional if it has no required fields. */
export type Input<I extends Fields> =
  {} extends NewRow<I> ? [input?: Plainly<NewRow<I>>] : [input: Plainly<NewRow<I>>]
/** Has messages show the fields instead of the name of a type. */
type Plainly<T> = { [Name in keyof T]: T[Name] } & {}

/**
 * The names of what can be run: commands, and scopes that may have some. Map over `keyof Pick<D, Runnable<D>>`, which has the
 * same names, because only then does an editor's "go to definition" find them.
 */
export type Runnable<D> = {
  [Name in keyof D]: D[Name] extends AnyCommand ? Name : D[Name] extends Scope<Any> ? Name : never
}[keyof D]

/**
 * A command as its caller sees it. One signature, so that a wrapper can infer its arguments. The other types of the second one
 * are what `map`, `forEach` and streams pass to a callback.
 */
type Callable<I extends Fields, Result, Type extends string> = (
  ...call: [...Input<I>, options?: CallOptions<Type> | Passed | Input<I>[0] | undefined]
) => Promise<Result>
type Passed = number | string | { readonly signal?: AbortSignal | undefined }

/** Every command, by name. A refusal rejects the promise. */
export type Execute<D, Type extends string = EventType<D>> = {
  readonly [Name in keyof Pick<D, Runnable<D>>]: D[Name] extends Command<Any, infer I, infer Answer>
    ? Callable<I, Exclude<Answer, Refusal | Again>, Type>
    : D[Name] extends Scope<infer Inner>
      ? Execute<Inner, Type>
      : never
}

/** Every command, by name. A refusal is returned as part of the typed result. */
export type Attempt<D, Type extends string = EventType<D>> = {
  readonly [Name in keyof Pick<D, Runnable<D>>]: D[Name] extends Command<Any, infer I, infer Answer>
    ? Callable<I, Exclude<Answer, Again>, Type>
    : D[Name] extends Scope<infer Inner>
      ? Attempt<Inner, Type>
      : never
}

/** Functions for commands, by their names: `scope.name` is `name` in `scope`. Each does `call`. */
export function callsOf(
  commands: Iterable<string>,
  call: (command: string, input: unknown, options: unknown) => unknown,
): object {
  const calls: Record<string, unknown> = {}
  for (const command of commands) {
    const path = command.split('.')
    const name = path.pop() as string
    let scope = calls
    for (const outer of path) {
      if (!Object.hasOwn(scope, outer)) scope[outer] = {}
      scope = scope[outer] as Record<string, unknown>
    }
    scope[name] = (input: unknown, options?: unknown) => call(command, input, options)
  }
  return calls
}
