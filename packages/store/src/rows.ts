/**
 * What the controller needs beyond `core`: building blocks for tables with a custom row representation, and hooks of commands.
 *
 * @packageDocumentation
 */
export type { GroupWriter, RecordReader, RecordWriter, RowsUpdate } from './schema/definition/rows.ts'
export { withHealth } from './node/status/part-health.ts'
export { isNested, termOf } from './state-machine/commands/transaction.ts'
export { differences } from './state-machine/image/differences.ts'
export { orderedMap } from './state-machine/image/ordered-map.ts'
export type { OrderedMap } from './state-machine/image/ordered-map.ts'
export { encodeStoreBatch } from './api/encode-batch.ts'
export type { BatchLink } from './api/encode-batch.ts'
