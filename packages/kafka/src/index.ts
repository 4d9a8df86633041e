/**
 * Serves Kafka's protocol on a broker: listeners, request handlers, and the coordinators of groups and transactions.
 *
 * @packageDocumentation
 */
export type { GroupDescription, GroupReader } from './coordinator/group-reader.ts'
export type { FaultInjector } from './faults.ts'
export { openKafkaServer } from './kafka-server.ts'
export type { KafkaServer } from './kafka-server.ts'
export type { KafkaListenerOptions } from './listener/listener.ts'
export type { KafkaServerOptions } from './options.ts'
export type { KafkaAuthorization } from './security/access.ts'
export type { KafkaSettings } from './settings.ts'
export type { KafkaTraffic } from './traffic.ts'
