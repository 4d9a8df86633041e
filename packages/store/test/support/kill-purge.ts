import { Replica } from '../../src/node/replica/replica.ts'
import type { Any } from '../../src/schema/definition/any.ts'

/** Has `around` run each call of a method. */
export function wrap(prototype: Any, method: string, around: (self: Any, run: () => Any) => unknown): void {
  const original = prototype[method]
  prototype[method] = function (this: unknown, ...given: unknown[]) {
    return around(this, () => original.apply(this, given))
  }
}

/** Kills this process when a purge reaches `step`. @returns a function that names more steps */
export function killAt(step: string | undefined) {
  const at = (name: string, isReached = true): unknown =>
    name === step && isReached && process.kill(process.pid, 'SIGKILL')
  wrap(Replica.prototype, 'apply', ({ history, purge }: Replica, run) => {
    at('copying', (history?.generations?.next?.copied ?? 0) > 0)
    at('reporting', purge?.ready?.done[0] !== undefined)
    return run()
  })
  wrap(Replica.prototype, 'apply', (replica: Replica, run) => {
    const decoded = run()
    at('begun', replica.purge?.next !== undefined)
    at('switched', replica.purge?.ready !== undefined)
    return decoded
  })
  return at
}
