import type { Clock } from './clock.ts'

/**
 * Settles as `work` does, or resolves to `late` after `timeoutMs`. The work then continues, and its result or its error is dropped, so
 * the caller must learn of a late failure in another way if it matters.
 */
export function within<Result, Late = undefined>(
  clock: Pick<Clock, 'setTimer'>,
  timeoutMs: number,
  work: Result | Promise<Result>,
  late?: Late,
): Promise<Result | Late> {
  const timeout = Promise.withResolvers<Late>()
  const cancel = clock.setTimer(timeoutMs, () => timeout.resolve(late as Late))
  return Promise.race([work, timeout.promise]).finally(cancel)
}
