import { bounds } from '../../problems/problem.ts'
import type { Retry, RetryPolicy } from '../../problems/retry.ts'
import type { SharedLog } from './shared-log.ts'

/** The policy of the `retry` of {@link watchLog}. */
export const subscriptionPolicy: RetryPolicy = {
  code: 'STORE_MAINTENANCE_FAILED',
  details: { task: 'notifications' },
  what: 'lost the subscription to new log entries, and polls until it is restored',
  backoff: { minMs: 100, maxMs: 10_000 },
  afterMs: bounds.stallMs,
}

/** Subscribes to new entries until the signal aborts, and resubscribes after a failure. @param onAppended - gets the number of each */
export async function watchLog(
  log: Pick<SharedLog, 'watch'>,
  onAppended: (number: number) => void,
  retry: Retry,
  signal: AbortSignal,
): Promise<void> {
  const heard = (number: number): void => {
    retry.succeeded()
    onAppended(number)
  }
  while (!signal.aborted) {
    try {
      await log.watch(heard, signal)
    } catch (error) {
      await retry.wait(error, signal)
    }
  }
}
