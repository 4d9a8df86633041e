import { type Clock, sleep } from '@quorate/base'
import { noLeaderError } from '../client/calls/node-errors.ts'
import { healthOf } from '../problems/backend-health.ts'
import type { Ordering } from '../protocol/ordering.ts'

/** The deadline of {@link confirmed}. */
export interface ConfirmOptions {
  readonly clock: Clock
  readonly timeoutMs: number
  readonly signal: AbortSignal | undefined
  /** Throws if the store has ended. */
  readonly assertOpen: () => void
}

/** Milliseconds between two attempts to reach a leader. */
const retryMs = 20

/**
 * Resolves once the follower of `ordering` has everything that was committed anywhere before the call.
 *
 * @throws STORE_NO_LEADER after `timeoutMs`, what `assertOpen` throws, or the signal's reason
 */
export async function confirmed(
  ordering: Pick<Ordering, 'confirm'>,
  { clock, timeoutMs, signal, assertOpen }: ConfirmOptions,
): Promise<void> {
  // Not AbortSignal.any: Node keeps all that waits for such a signal, and in a simulated process that is killed it never ends.
  const either = new AbortController()
  const abort = (): void => either.abort()
  const cancel = clock.setTimer(timeoutMs, abort)
  signal?.addEventListener('abort', abort)
  try {
    for (;;) {
      assertOpen()
      signal?.throwIfAborted()
      try {
        return await ordering.confirm({ signal: either.signal })
      } catch (cause) {
        signal?.throwIfAborted()
        assertOpen()
        if (either.signal.aborted) throw noLeaderError(cause, healthOf(ordering)?.whyNoLeader?.())
        // The leader may be about to change.
        await sleep(clock, retryMs, signal)
      }
    }
  } finally {
    cancel()
    signal?.removeEventListener('abort', abort)
  }
}
