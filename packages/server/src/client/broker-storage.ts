import { errorCode, systemClock as clock, systemRandom as random } from '@quorate/base'
import type { ReplicasHealth } from '@quorate/broker'
import type { storageApis } from '@quorate/broker/internal'
import { addressOfEndPoint, isrConfirmation } from '@quorate/controller/internal'
import { type Api, rpcClient } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import type { ClusterAccess } from './cluster-access.ts'
import type { Answer } from './pages.ts'

/** A registered broker. Its first end point is the node's own listener. */
export type BrokerAddress = Pick<
  Answer<'describeCluster'>['brokers'][number],
  'brokerId' | 'endPoints' | 'fenced'
> & { readonly features?: readonly { readonly name: string }[] }

/** Whether a broker has `isCaughtUp`. Its end points then speak the application's protocol. */
export function isApplication({ features = [] }: BrokerAddress): boolean {
  return features.some(({ name }) => name === isrConfirmation.name)
}

/** Short, so that `describe` stays usable while a broker hangs. */
const healthTimeoutMs = 2_000

/** Sends one of the `storageApis` to a broker. @throws what the RPC client throws */
export async function askBroker<Request, Response>(
  access: ClusterAccess,
  { endPoints }: BrokerAddress,
  select: (apis: typeof storageApis) => Api<Request, Response>,
  body: Request,
  timeoutMs = 30_000,
): Promise<Response> {
  // Commands that do not contact brokers start sooner without this code.
  const api = select((await import('@quorate/broker/internal')).storageApis)
  const address = addressOfEndPoint(endPoints[0] ?? { host: '', port: 0 })
  await using client = rpcClient({ ...access, transport: access.transport ?? tcp(), address, clock, random })
  return await client.request(api, body, { timeoutMs })
}

/** The health of a broker's storage, or why it is unknown. A fenced broker is not asked, and one without storage has neither. */
export async function storageOf(
  access: ClusterAccess,
  broker: BrokerAddress,
): Promise<{ readonly storage?: ReplicasHealth; readonly storageFailure?: string }> {
  if (broker.fenced || broker.endPoints.length === 0 || isApplication(broker)) return {}
  try {
    const { brokerId, ...storage } = await askBroker(
      access,
      broker,
      ({ health }) => health,
      {},
      healthTimeoutMs,
    )
    return brokerId === broker.brokerId ? { storage } : { storageFailure: `broker ${brokerId} responded` }
  } catch (error) {
    const code = errorCode(error)
    if (code === undefined) throw error
    return code === 'RPC_UNKNOWN_API' ? {} : { storageFailure: code }
  }
}
