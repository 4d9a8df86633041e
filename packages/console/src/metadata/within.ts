import type { Clock } from '@quorate/base'

/** The result of `work`, or undefined if it takes longer than `timeoutMs`. The work continues. */
export function within<Result>(
  clock: Clock,
  timeoutMs: number,
  work: Promise<Result>,
): Promise<Result | undefined> {
  const timeout = Promise.withResolvers<undefined>()
  const cancel = clock.setTimer(timeoutMs, () => timeout.resolve(undefined))
  return Promise.race([work, timeout.promise]).finally(cancel)
}
