import { sleep } from '@quorate/base'
import type { ByteRate } from '../security/byte-quotas.ts'
import type { Call, Services } from './handler.ts'

/**
 * Delays a request while its client is over quota. The delay ends early if other clients need the request's memory.
 *
 * @returns the milliseconds for which the client is still over quota
 */
export async function throttle(name: ByteRate, call: Call, { quotas, clock }: Services): Promise<number> {
  const delayMs = quotas.charge(name, call, 0)
  if (delayMs === 0) return 0
  return sleep(clock, delayMs, call.memory.waitSignal(call.signal)).then(
    () => 0,
    () => quotas.charge(name, call, 0),
  )
}
