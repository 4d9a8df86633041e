/**
 * Kafka's wire protocol without I/O: messages, record batches, compression and error codes.
 *
 * @packageDocumentation
 */
export { compressions } from './compression/compression.ts'
export type { Compression } from './compression/compression.ts'
export { KafkaCode, kafkaCodeName } from './error-codes.ts'
export type { KafkaCodeName } from './error-codes.ts'
export { KafkaProtocolError } from './protocol-error.ts'
export {
  readBatchHeader,
  splitBatches,
  stampBatch,
  stampTimestamp,
  verifyBatch,
} from './records/batch-header.ts'
export type { BatchHeader } from './records/batch-header.ts'
export { encodeBatch } from './records/encode-batch.ts'
export type { NewBatchHeader, NewRecord } from './records/encode-batch.ts'
export { readRecords, RecordCursor } from './records/record-cursor.ts'
export type { KafkaRecord, RecordHeader, RecordLimits } from './records/record-cursor.ts'
export { BatchRewriter, rewriteBatch } from './records/rewrite-batch.ts'
export type { RewriteOptions } from './records/rewrite-batch.ts'
