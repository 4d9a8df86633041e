import { z } from 'zod'
import { pages } from '../client/pages.ts'
import type { Controllers } from './controllers.ts'

/** What `brokers unregister --json` prints. */
export const unregisteredOutput = z.strictObject({ brokerId: z.int() })

/**
 * Unregisters a permanently removed broker. Its replicas stay assigned to it until `reassign` moves them.
 *
 * @param warn - is told if the broker still has replicas
 * @throws BROKER_ID_NOT_REGISTERED
 */
export async function unregisterBroker(
  { execute }: Controllers,
  brokerId: number,
  warn?: (warning: string) => void,
): Promise<z.output<typeof unregisteredOutput>> {
  await execute.unregisterBroker({ brokerId })
  // The broker is unregistered, so a failure to count must not fail the command.
  const warning = await replicasWarning({ execute }, brokerId).catch(
    (error: Error) => `cannot tell whether broker ${brokerId} still has replicas: ${error.message}`,
  )
  if (warning !== undefined) warn?.(warning)
  return { brokerId }
}

async function replicasWarning(
  { execute }: Pick<Controllers, 'execute'>,
  brokerId: number,
): Promise<string | undefined> {
  let replicas = 0
  for await (const { brokers } of pages((input) => execute.countReplicas(input), {}))
    replicas += brokers.find((broker) => broker.brokerId === brokerId)?.replicas ?? 0
  if (replicas === 0) return undefined
  return (
    `broker ${brokerId} still has ${replicas} ${replicas === 1 ? 'replica' : 'replicas'}, which may have records that no other broker has; ` +
    'keep its data until the balancer or quorate reassign has moved them'
  )
}
