import { sleep } from '@quorate/base'
import type { Call, Services } from './handler.ts'

/** A new connection has not been told to wait, so its delay must stay well below the clients' timeouts. */
const firstHoldMs = 5_000
/** A Java producer fails a record after 120 s by default, also while it waits as it was told. */
const overdraftMs = 110_000

/**
 * Holds a Produce request for what is left of its connection's throttle time. Holding it for the debt of all producers of the quota
 * would make those time out that have waited as they were told. The delay ends early if other clients need the request's memory.
 */
export async function holdProducer(call: Call, { quotas, clock }: Services): Promise<void> {
  const { produceAfterMs } = call.connection
  const leftMs = produceAfterMs === undefined ? firstHoldMs : produceAfterMs - clock.now()
  const holdMs = Math.min(leftMs, quotas.charge('producer_byte_rate', call, 0))
  if (holdMs > 0) await sleep(clock, holdMs, call.memory.waitSignal(call.signal)).catch(() => undefined)
}

/** Counts the bytes of a Produce request. @returns the throttle time of its response, in milliseconds */
export function chargeProducer(bytes: number, call: Call, { quotas, clock }: Services): number {
  const throttleTimeMs = quotas.charge('producer_byte_rate', call, bytes, overdraftMs)
  call.connection.produceAfterMs = clock.now() + throttleTimeMs
  return throttleTimeMs
}
