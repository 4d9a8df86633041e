import { Meter } from './meter.ts'
import type { Load, Report } from './protocol.ts'

/** Submits from `load.inFlight` callers, each again once its last value was committed. Every submission is timed. */
export async function closedLoop(
  load: Load,
  submit: (value: Uint8Array, caller: number) => Promise<unknown>,
): Promise<Extract<Report, { type: 'result' }>> {
  const value = Buffer.alloc(load.valueBytes, 7)
  const meter = new Meter(load)
  const caller = async (_: unknown, index: number): Promise<void> => {
    let startedMs: number
    do {
      startedMs = performance.now()
      await submit(value, index)
    } while (meter.committed(startedMs))
  }
  await Promise.all(Array.from({ length: load.inFlight }, caller))
  return meter.result()
}
