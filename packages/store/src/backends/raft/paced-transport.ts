import type { Clock } from '@quorate/base'
import { DeliveryError, type RaftTransport } from '@quorate/raft'
import { traitsOf } from './transport-traits.ts'

/** Fetches that go without a pause after a quiet time: a change takes two, one for its records and one for its commit. */
const burst = 8

/** How fetches are paced. */
export interface PacingOptions {
  readonly clock: Clock
  /** Milliseconds from one fetch to the next while changes keep coming. */
  readonly intervalMs: number
  /** Whether no commit waits for this node. */
  readonly isObserver: () => boolean
}

/** A transport whose fetches may wait. */
export interface PacedTransport extends RaftTransport {
  /** A local caller is waiting for a commit, so the next fetches are not delayed. */
  hurry(): void
}

/**
 * Makes an observer fetch a stream of small changes in batches. Otherwise each costs it a disk write, and the leader two
 * responses. Single changes, reads and a lagging node are not delayed. To Raft it looks like a slower network.
 */
export function pacedTransport(
  transport: RaftTransport,
  { clock, intervalMs, isObserver }: PacingOptions,
): PacedTransport {
  /** When the next fetch would go if there were no bursts. */
  let dueMs = -Infinity
  let committedOffset = 0
  let isClosed = false
  let release: (() => void) | undefined

  const hurry = (): void => {
    dueMs = -Infinity
    release?.()
  }
  const pause = async (): Promise<void> => {
    const nowMs = clock.now()
    dueMs = Math.max(dueMs, nowMs) + intervalMs
    const waitMs = Math.min(intervalMs, dueMs - burst * intervalMs - nowMs)
    if (waitMs <= 0) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const cancel = clock.setTimer(waitMs, resolve)
    release = resolve
    await promise
    cancel()
    if (isClosed) throw new DeliveryError('unreachable', 'this node was closed')
  }
  return {
    hurry,
    serve(handler) {
      const stop = transport.serve(handler)
      return () => {
        isClosed = true
        hurry()
        stop()
      }
    },
    ...traitsOf(transport),
    meet: (id, endpoints) => transport.meet?.(id, endpoints),
    async request(to, request, options) {
      if (request.type === 'fetch' && request.attachment !== undefined) hurry()
      else if (request.type === 'fetch' && request.fetchOffset >= committedOffset && isObserver())
        await pause()
      const response = await transport.request(to, request, options)
      if (response.type === 'fetch') committedOffset = response.highWatermark
      if (response.type !== 'fetch' || response.batchPart !== undefined) hurry()
      return response
    },
  }
}
