/**
 * A Kafka cluster inside your process, for tests and development.
 *
 * @packageDocumentation
 */
export type { FaultOptions, InjectedFault } from './faults.ts'
export type { KafkaBroker, KafkaCluster } from './kafka-cluster.ts'
export type { StartKafkaOptions, TopicOptions } from './options.ts'
export { startKafka } from './start-kafka.ts'
