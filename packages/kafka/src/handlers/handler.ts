import type { Clock, Logger, Random } from '@quorate/base'
import type { Broker, Replicas } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import type { KafkaApi, KafkaRequest } from '@quorate/kafka-protocol/codec'
import type { Store } from '@quorate/store'
import type { ControllerLink } from '../cluster/controller-link.ts'
import type { FeatureGate } from '../cluster/features.ts'
import type { ProducerIds } from '../cluster/producer-ids.ts'
import type { TopicCreator } from '../cluster/topic-creator.ts'
import type { GroupCoordinator } from '../coordinator/group-coordinator.ts'
import type { TransactionCoordinator } from '../coordinator/transaction-coordinator.ts'
import type { FetchSessions } from '../fetch-sessions/fetch-sessions.ts'
import type { ConnectionState } from '../listener/connection-state.ts'
import type { Outcome } from '../listener/kafka-api.ts'
import type { RequestMemory } from '../listener/request-memory.ts'
import type { ClientAccess } from '../security/access.ts'
import type { ByteQuotas } from '../security/byte-quotas.ts'
import type { ConsumerTurns } from '../security/consumer-turns.ts'
import type { ProducerThrottle } from '../security/producer-throttle.ts'
import type { Settings } from '../settings.ts'
import type { Traffic } from '../traffic.ts'

/** The context of one request. */
export interface Call {
  readonly version: number
  readonly clientId: string
  readonly principal: string
  readonly remoteAddress: string
  /** Name of the listener that received the request. */
  readonly listener: string
  readonly access: ClientAccess
  /** `access` reports an error that a test has injected, which even a throttled response must show. */
  readonly hasInjectedError?: boolean
  /** Counts what the request holds against the broker's budget. */
  readonly memory: RequestMemory
  readonly connection: ConnectionState
  /** Aborts when the connection closes. */
  readonly signal: AbortSignal
  /** Lets the connection's next request start. Responses keep their order. */
  readonly release: () => void
}

/** The parts of a broker that handlers use. */
export interface Services {
  readonly store: Store<Controller>
  readonly controller: ControllerLink
  readonly broker: Broker
  readonly replicas: Replicas
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly features: FeatureGate
  readonly topicCreator: TopicCreator
  readonly producerIds: ProducerIds
  readonly quotas: ByteQuotas
  readonly consumerTurns: ConsumerTurns
  readonly producerThrottle: ProducerThrottle
  readonly fetchSessions: FetchSessions
  readonly traffic: Traffic
  readonly settings: Settings
  readonly defaultReplicationFactor: number
  /** Where the partitions are stored, as DescribeLogDirs reports it. */
  readonly logDir: string
  /** Limits repeated messages, since clients can cause them at will. */
  readonly logger: Logger
  readonly clock: Clock
  readonly random: Random
}

/** Serves one API. */
export interface Handler<Table extends KafkaApi = KafkaApi> {
  readonly table: Table
  handle(request: KafkaRequest<Table>, call: Call, services: Services): Outcome<Table>
}

/** Declares the handler of an API. An error that it throws closes the connection. */
export function serve<Table extends KafkaApi>(table: Table, handle: Handler<Table>['handle']): Handler {
  return { table, handle }
}
