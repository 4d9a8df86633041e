/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { assignedTopics } from './coordinator/group-reader.ts'
export { kafkaSettings } from './settings.ts'
