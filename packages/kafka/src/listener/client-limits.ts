import type { Clock, Logger } from '@quorate/base'
import type { Broker, MemoryBudget } from '@quorate/broker'
import { memoryBudget } from '@quorate/broker/internal'
import { ConfigResource, type ControllerImage } from '@quorate/controller'
import type { Peer } from '@quorate/transport'
import type { TcpOptions } from '@quorate/transport-tcp'
import type { Settings } from '../settings.ts'
import { Admission } from './admission.ts'
import { ConnectionFlow } from './connection-flow.ts'
import { type ConnectionConfig, ConnectionLimits } from './connection-limits.ts'
import type { RequestMemory } from './request-memory.ts'
import { Stalls } from './stalls.ts'

/** What the limits of one broker's clients depend on. */
export interface ClientLimitsOptions {
  /** `undefined` while the listeners are open and the broker is not. */
  readonly broker: () => Pick<Broker, 'id' | 'replicas'> | undefined
  readonly store: { readonly image: Pick<ControllerImage, 'configs'> }
  readonly settings: Settings
  readonly clock: Clock
  readonly logger: Logger
}

/** The limits on connections and memory that all listeners of a broker share. */
export interface ClientLimits {
  readonly transportOptions: Required<Pick<TcpOptions, 'admit' | 'flowControl'>>
  readonly admission: Admission
  /** The memory of the request that a connection has started last. */
  readonly requestOf: (peer: Peer) => RequestMemory
}

/** For the requests that arrive before the broker, and so its budget, exists. */
const startupBudgetBytes = 16 * 1024 * 1024

const staticSettings = {
  'max.connection.creation.rate': 'maxConnectionCreationRate',
  'max.connections': 'maxConnections',
  'max.connections.per.ip': 'maxConnectionsPerIp',
  'max.connections.per.ip.overrides': 'maxConnectionsPerIpOverrides',
} as const satisfies Record<ConnectionConfig, keyof Settings>

export function clientLimits({ broker, store, settings, clock, logger }: ClientLimitsOptions): ClientLimits {
  const dynamic = (brokerId: string, name: string): string | undefined =>
    store.image.configs.get([ConfigResource.broker, brokerId, name])?.value
  const config = (name: ConnectionConfig): number | string | undefined =>
    dynamic(String(broker()?.id ?? ''), name) ?? dynamic('', name) ?? settings[staticSettings[name]]
  const requests = new WeakMap<Peer, RequestMemory>()
  const duringStartup = memoryBudget(startupBudgetBytes)
  const budget = (): MemoryBudget => broker()?.replicas?.memory ?? duringStartup
  const context = { budget, requests, stalls: new Stalls(clock) }
  return {
    transportOptions: {
      admit: new ConnectionLimits({ config, clock, logger }).admit,
      flowControl: (connection) => new ConnectionFlow(connection, context),
    },
    admission: new Admission(),
    requestOf: (peer) => requests.get(peer)!,
  }
}
