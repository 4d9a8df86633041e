import { withoutStack } from '@quorate/base/internal'

/** A command's deliberate rejection. Return it: nothing is written, and `attempt` knows its type. */
export class Refusal<Code extends string = string, Details = unknown> extends Error {
  override readonly name = 'Refusal'
  readonly code: Code
  readonly details: Details

  constructor(code: Code, details: Details) {
    const shown = JSON.stringify(details, (_, value: unknown) =>
      typeof value === 'bigint' ? `${value}n` : value,
    )
    super(shown === undefined || shown === '{}' ? code : `${code} ${shown}`)
    this.code = code
    this.details = details
  }
}

/** The refusals that the innermost running command made, to see that none is forgotten. */
let made: Refusal[] | undefined
/** Finds the list of an asynchronous command. That takes an `AsyncLocalStorage`, which this module cannot import, because it runs in browsers. */
let findList: (() => Refusal[] | undefined) | undefined

/**
 * Creates a refusal. The command must return it, and then writes nothing.
 *
 *     if (balance < amount) return refuse('insufficient-funds', { balance })
 */
export function refuse<const Code extends string, Details extends object = {}>(
  code: Code,
  details: Details = {} as Details,
): Refusal<Code, Details> {
  const refusal = withoutStack(() => new Refusal(code, details))
  const list = made ?? findList?.()
  list?.push(refusal)
  return refusal
}

/** Makes `refuse` add to the list that `find` returns, outside a store's commands. A process has one such function. */
export function collectRefusalsIn(find: () => Refusal[] | undefined): void {
  findList = find
}

/** Runs `run`, and returns its result with the refusals that it created. */
export function withRefusals<T>(run: () => T): { readonly answer: T; readonly refusals: readonly Refusal[] } {
  const outer = made
  const refusals: Refusal[] = []
  made = refusals
  try {
    return { answer: run(), refusals }
  } finally {
    made = outer
  }
}
