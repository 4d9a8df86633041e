/** Records how the library calls a user's functions, for the tests behind docs/reference/callbacks.md. */

/** These tests pass functions that break their types on purpose, such as an `async` one where a synchronous one is required. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Any = any

/** A function that remembers its calls. */
export interface Recorded {
  (...args: Any[]): Any
  /** The arguments of each call. */
  readonly calls: readonly Any[][]
  /** Each number of arguments that has occurred. An argument that is `undefined` counts. */
  readonly arities: readonly number[]
  /** The most calls that have run at once. A call runs until its promise settles. */
  readonly mostAtOnce: number
  /** Resolves once there have been `count` calls. */
  called(count?: number): Promise<void>
}

export function record(run: (...args: Any[]) => unknown = () => undefined): Recorded {
  const calls: unknown[][] = []
  const arities: number[] = []
  let next = Promise.withResolvers<void>()
  let running = 0
  const end = (): void => void (running -= 1)

  function recording(this: unknown, ...args: unknown[]): unknown {
    calls.push(args)
    if (!arities.includes(args.length)) arities.push(args.length)
    running += 1
    recorded.mostAtOnce = Math.max(recorded.mostAtOnce, running)
    next.resolve()
    next = Promise.withResolvers()
    let result: unknown
    try {
      return (result = run.apply(this, args))
    } finally {
      if (result instanceof Promise) result.then(end, end)
      else end()
    }
  }
  async function called(count = 1): Promise<void> {
    while (calls.length < count) await next.promise
  }
  const recorded = Object.assign(recording, { calls, arities, mostAtOnce: 0, called })
  return recorded
}

/** Wraps a port. `most` has the largest number of arguments that each of its methods has received. */
export function recordPort<Port extends object>(target: Port): { port: Port; most: Record<string, number> } {
  const most: Record<string, number> = {}
  const port = new Proxy(target, {
    get(_, name) {
      const member: unknown = Reflect.get(target, name)
      if (typeof member !== 'function') return member
      return (...args: unknown[]): unknown => {
        if (typeof name === 'string') most[name] = Math.max(most[name] ?? 0, args.length)
        return member.apply(target, args)
      }
    },
  })
  return { port, most }
}

/** A logger whose four methods are the one function `write`. */
export function loggerOf(write: Recorded): Record<'debug' | 'info' | 'warn' | 'error', Recorded> {
  return { debug: write, info: write, warn: write, error: write }
}

/** Each list of argument types that has occurred, as in `'string, number'`. */
export function typesOf({ calls }: Recorded): string[] {
  return [...new Set(calls.map((args) => args.map((each) => typeof each).join(', ')))]
}

/** What {@link fail} throws, and {@link reject} rejects with. */
export const failure = new Error('the callback has failed')

export function fail(): never {
  throw failure
}

export function reject(): Promise<never> {
  return Promise.reject(failure)
}

/** Returns a promise that never settles, so a caller that goes on has not awaited it. */
export function hang(): Promise<never> {
  return new Promise(() => {})
}
