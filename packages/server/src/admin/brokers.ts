import { z } from 'zod'
import type { Controllers } from './controllers.ts'

/** What `brokers unregister --json` prints. */
export const unregisteredOutput = z.strictObject({ brokerId: z.int() })

/**
 * Unregisters a permanently removed broker. Its replicas stay assigned to it until `reassign` moves them.
 *
 * @throws BROKER_ID_NOT_REGISTERED
 */
export async function unregisterBroker(
  { execute }: Controllers,
  brokerId: number,
): Promise<z.output<typeof unregisteredOutput>> {
  await execute.unregisterBroker({ brokerId })
  return { brokerId }
}
