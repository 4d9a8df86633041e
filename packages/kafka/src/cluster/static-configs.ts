import type { Controller, DescribedConfig } from '@quorate/controller'
import { ConfigSource } from '@quorate/controller/internal'
import type { Image } from '@quorate/store'
import type { Settings } from '../settings.ts'
import { listenerNameOf } from './end-points.ts'

/** Kafka's `STATIC_BROKER_CONFIG`. */
export const staticSource = 4

const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

interface BrokerFacts {
  readonly brokerId: number
  readonly settings: Settings
  readonly logDir: string
}

/** What a broker was started with, under Kafka's names. Admin UIs and topic provisioners read these. */
export function staticConfigs(
  image: Image<Controller>,
  { brokerId, settings, logDir }: BrokerFacts,
): DescribedConfig[] {
  const { rack = null, endPoints = [] } = image.brokers.get(brokerId) ?? {}
  const listeners = endPoints.flatMap(({ name, host, port, securityProtocol }) => {
    const listener = listenerNameOf(name)
    if (listener === undefined) return []
    const url = `${listener}://${host.includes(':') ? `[${host}]` : host}:${port}`
    return [{ url, protocol: `${listener}:${securityProtocols[securityProtocol]}` }]
  })
  const urls = listeners.map(({ url }) => url).join()
  return [
    config('node.id', 'INT', brokerId),
    config('broker.id', 'INT', brokerId),
    config('broker.rack', 'STRING', rack),
    config('log.dirs', 'STRING', logDir),
    config('listeners', 'STRING', urls),
    config('advertised.listeners', 'STRING', urls),
    config('listener.security.protocol.map', 'STRING', listeners.map(({ protocol }) => protocol).join()),
    config('auto.create.topics.enable', 'BOOLEAN', settings.autoCreateTopics),
    config('delete.topic.enable', 'BOOLEAN', true),
    config('offsets.topic.num.partitions', 'INT', settings.offsetsTopicPartitions),
    config(
      'offsets.topic.replication.factor',
      'SHORT',
      unlessDefault(settings.offsetsTopicReplicationFactor),
    ),
    config('offsets.retention.minutes', 'INT', Math.ceil(settings.offsetsRetentionMs / 60_000)),
    config('group.coordinator.rebalance.protocols', 'LIST', settings.groupProtocols.join()),
    config('group.consumer.assignors', 'LIST', settings.groupConsumerAssignors.join()),
    config('group.consumer.heartbeat.interval.ms', 'INT', settings.groupConsumerHeartbeatIntervalMs),
    config('group.consumer.max.size', 'INT', settings.groupConsumerMaxSize),
    config('group.consumer.session.timeout.ms', 'INT', settings.groupConsumerSessionTimeoutMs),
    config('group.initial.rebalance.delay.ms', 'INT', settings.groupInitialRebalanceDelayMs),
    config('group.min.session.timeout.ms', 'INT', settings.groupMinSessionTimeoutMs),
    config('group.max.session.timeout.ms', 'INT', settings.groupMaxSessionTimeoutMs),
    config('group.max.size', 'INT', settings.groupMaxSize),
    config('transaction.state.log.num.partitions', 'INT', settings.transactionsTopicPartitions),
    config(
      'transaction.state.log.replication.factor',
      'SHORT',
      unlessDefault(settings.transactionsTopicReplicationFactor),
    ),
    config('transaction.state.log.min.isr', 'INT', unlessDefault(settings.transactionsTopicMinIsr)),
    config('transaction.max.timeout.ms', 'INT', settings.transactionMaxTimeoutMs),
    config('transactional.id.expiration.ms', 'LONG', settings.transactionalIdExpirationMs),
    ...(
      [
        ['max.connections', 'INT', settings.maxConnections],
        ['max.connections.per.ip', 'INT', settings.maxConnectionsPerIp],
        ['max.connections.per.ip.overrides', 'STRING', settings.maxConnectionsPerIpOverrides],
        ['max.connection.creation.rate', 'INT', settings.maxConnectionCreationRate],
      ] as const
    ).flatMap(([name, type, value]) => (value === undefined ? [] : [config(name, type, value)])),
  ]
}

/** Replaces the built-in default of a group config with this broker's setting, which is what applies. */
export function withGroupDefault(described: DescribedConfig, settings: Settings): DescribedConfig {
  const setting = {
    'consumer.heartbeat.interval.ms': settings.groupConsumerHeartbeatIntervalMs,
    'consumer.session.timeout.ms': settings.groupConsumerSessionTimeoutMs,
  }[described.name]
  if (typeof setting !== 'number') return described
  const synonyms = described.synonyms.map((synonym) =>
    synonym.source === ConfigSource.default ? { ...synonym, value: String(setting) } : synonym,
  )
  return { ...described, value: synonyms[0]!.value, synonyms }
}

function config(
  name: string,
  type: DescribedConfig['type'],
  given: boolean | number | string | null,
): DescribedConfig {
  const own = { name, value: given === null ? null : String(given), source: staticSource }
  return { ...own, type, isSensitive: false, synonyms: [own] }
}

function unlessDefault(replicas: number): number | null {
  return replicas === -1 ? null : replicas
}
