/**
 * The schema of the broker settings alone, for programs that validate a config file without loading the server.
 *
 * @packageDocumentation
 */
export { kafkaSettings } from './settings.ts'
export type { KafkaSettings } from './settings.ts'
