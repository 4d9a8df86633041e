import type { Clock, Logger, Random } from '@quorate/base'
import { type Closers, secretModeOf } from '@quorate/base/internal'
import { type Broker, type BrokerOptions, openBroker } from '@quorate/broker'
import type { KafkaServer } from '@quorate/kafka'
import type { AclAuthorization } from './acl-authorization.ts'
import type { NodeOptions } from './options.ts'
import { peerConnector } from './peer-connector.ts'
import { userMechanisms } from './user-mechanisms.ts'

/** The broker of a node, and its Kafka listeners if it has any. */
export interface BrokerRole {
  readonly broker: Broker
  readonly kafka: KafkaServer | undefined
}

/** What the node has opened before its broker. */
export interface BrokerContext {
  readonly broker: BrokerOptions & { readonly clock: Clock; readonly random: Random; readonly logger: Logger }
  readonly authorization: AclAuthorization | undefined
  /** Asked when the node closes: whether to move leaders first, and whether to let running requests finish. */
  readonly shutdown: () => { readonly controlled: boolean; readonly drain: boolean }
}

/** Opens a broker. With the `kafka` option, it stores records and serves Kafka clients. Everything is added to `parts`. */
export async function openBrokerRole(
  { kafka: options, ...network }: NodeOptions,
  { broker: brokerOptions, authorization, shutdown }: BrokerContext,
  parts: Closers,
): Promise<BrokerRole> {
  const closeLater = (broker: Broker): Broker => {
    parts.add({ close: () => broker.close(shutdown()) })
    return broker
  }
  if (options === undefined) return { broker: closeLater(await openBroker(brokerOptions)), kafka: undefined }

  // A node without Kafka listeners starts sooner without this code.
  const { openKafkaServer } = await import('@quorate/kafka')
  const { store, clock, random, logger } = brokerOptions
  const ports = { clock, random, logger }
  const { listeners, storage, replication, logDir, settings, faults } = options
  const kafka = await openKafkaServer({
    ...ports,
    store,
    listeners: Array.from(listeners, ({ saslMechanisms = [], ...listener }) => ({
      ...listener,
      trustedNetwork: listener.trustedNetwork ?? secretModeOf(network.transport)?.trustsNetwork,
      mechanisms: userMechanisms(saslMechanisms, () => store.image),
    })),
    ...(authorization && { authorization }),
    ...(settings && { settings }),
    ...(faults && { faults }),
    ...(logDir !== undefined && { logDir }),
  })
  parts.add({ close: () => kafka.close(shutdown()) })
  const broker = await openBroker({
    ...brokerOptions,
    endPoints: [...brokerOptions.endPoints, ...kafka.endPoints],
    replication: {
      ...replication,
      maxFrameBytes: replication?.maxFrameBytes ?? network.transport?.maxFrameBytes,
      storage,
      connect: peerConnector(network, ports),
    },
  })
  kafka.serve(closeLater(broker))
  return { broker, kafka }
}
