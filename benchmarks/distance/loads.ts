import { type Clock, sleep } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'

/** Calls `call` for `durationMs`, and resolves with the milliseconds that each call took. */
export type Load = (clock: Clock, durationMs: number, call: () => Promise<unknown>) => Promise<number[]>

/** Clients that each call again `pauseMs` after their last result. */
export function clients(count: number, pauseMs = 0): Load {
  return async (clock, durationMs, call) => {
    const endMs = clock.now() + durationMs
    const latencies: number[] = []
    const client = async (_: unknown, index: number): Promise<void> => {
      // Clients that start in one tick would share every batch.
      await sleep(clock, 1.3 * index)
      while (clock.now() < endMs) {
        latencies.push(await timed(clock, call))
        if (pauseMs > 0) await sleep(clock, pauseMs)
      }
    }
    await Promise.all(Array.from({ length: count }, client))
    return latencies
  }
}

/** Calls that arrive independently of each other and of the results. */
export function atRandom(perSecond: number): Load {
  return async (clock, durationMs, call) => {
    const random = seededRandom(1)
    const endMs = clock.now() + durationMs
    const calls: Promise<number>[] = []
    for (let atMs = clock.now(); atMs < endMs; atMs -= (1_000 * Math.log(1 - random())) / perSecond) {
      await sleep(clock, Math.max(0, atMs - clock.now()))
      calls.push(timed(clock, call))
    }
    return Promise.all(calls)
  }
}

async function timed(clock: Clock, call: () => Promise<unknown>): Promise<number> {
  const startMs = clock.now()
  await call()
  return clock.now() - startMs
}
