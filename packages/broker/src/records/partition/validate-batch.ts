import {
  type BatchHeader,
  KafkaProtocolError,
  readBatchHeader,
  type RecordCursor,
  stampTimestamp,
  verifyBatch,
} from '@quorate/kafka-protocol'
import type { RecordWork } from '../memory/record-work.ts'
import { failure, type PartitionFailure, type PartitionResult } from './failure.ts'
import type { TopicConfig } from './topic-config.ts'

/** What a produced batch is checked against. */
export interface BatchRules {
  readonly config: TopicConfig
  /** The largest batch that can be replicated. */
  readonly maxBatchBytes: number
  readonly wallTimeMs: number
  readonly work: RecordWork
  readonly isTransactional: boolean
}

/** A batch that is ready to be given its offset. */
export interface ValidBatch {
  readonly bytes: Uint8Array
  readonly header: BatchHeader
}

const maxRecordErrors = 1_000

/** Checks every record of a produced batch, and applies the topic's timestamp type and compression. May modify `bytes`. */
export async function validateBatch(
  bytes: Uint8Array,
  rules: BatchRules,
): Promise<PartitionResult<ValidBatch>> {
  try {
    return (
      sizeFailure(bytes, rules) ?? headerFailure(verifyBatch(bytes), rules) ?? (await prepare(bytes, rules))
    )
  } catch (error) {
    if (error instanceof KafkaProtocolError) return failure(error.code, error.message)
    throw error
  }
}

function sizeFailure(
  { length }: Uint8Array,
  { config, maxBatchBytes }: BatchRules,
): PartitionFailure | undefined {
  if (length <= Math.min(config.maxBatchBytes, maxBatchBytes)) return undefined
  const limit =
    config.maxBatchBytes <= maxBatchBytes
      ? `the topic's limit is ${config.maxBatchBytes}`
      : `the transport between the brokers can replicate ${maxBatchBytes}`
  return failure('MESSAGE_TOO_LARGE', `the batch has ${length} bytes; ${limit}`)
}

function headerFailure(header: BatchHeader, rules: BatchRules): PartitionFailure | undefined {
  const { recordCount, lastOffsetDelta, producerId, producerEpoch, baseSequence } = header
  if (header.isControl)
    return failure('INVALID_RECORD', 'only a transaction coordinator writes control batches')
  if (header.isTransactional && (!rules.isTransactional || producerId < 0))
    return failure('INVALID_RECORD', 'a transactional batch needs a transactional id and a producer id')
  if (recordCount < 1 || lastOffsetDelta !== recordCount - 1)
    return failure(
      'INVALID_RECORD',
      `the batch has ${recordCount} records and ${lastOffsetDelta + 1} offsets`,
    )
  if (producerId >= 0 && (baseSequence < 0 || producerEpoch < 0))
    return failure(
      'INVALID_RECORD',
      `producer ${producerId} sent epoch ${producerEpoch} and sequence ${baseSequence}; neither may be negative`,
    )
  return undefined
}

async function prepare(batch: Uint8Array, rules: BatchRules): Promise<PartitionResult<ValidBatch>> {
  const { config, wallTimeMs, work } = rules
  const header = readBatchHeader(batch)
  // The topic decides the timestamp type. The flag would hide the records' own timestamps from the check.
  if (header.isLogAppendTime) stampTimestamp(batch, header.maxTimestamp, false)
  const check = new RecordCheck(rules)
  const { compression = header.compression } = config
  let bytes = batch
  if (compression === header.compression) await work.scan(batch, check.visit)
  else bytes = await work.rewrite(batch, check.visit, compression)
  if (check.failure !== undefined) return check.failure
  if (config.isLogAppendTime) stampTimestamp(bytes, wallTimeMs, true)
  else if (check.maxTimestamp !== header.maxTimestamp) stampTimestamp(bytes, check.maxTimestamp, false)
  return sizeFailure(bytes, rules) ?? { bytes, header: readBatchHeader(bytes) }
}

/** Finds the largest timestamp of a batch, and the records that the topic does not accept. */
class RecordCheck {
  maxTimestamp = -1
  readonly #needsKey: boolean
  readonly #earliest: number
  readonly #latest: number
  readonly #recordErrors: { batchIndex: number; message: string }[] = []
  #error: PartitionFailure['error'] = 'INVALID_RECORD'

  constructor({ config, wallTimeMs }: BatchRules) {
    this.#needsKey = config.compacts
    this.#earliest = config.isLogAppendTime ? -Infinity : wallTimeMs - config.timestampBeforeMaxMs
    this.#latest = config.isLogAppendTime ? Infinity : wallTimeMs + config.timestampAfterMaxMs
  }

  get failure(): PartitionFailure | undefined {
    const recordErrors = this.#recordErrors
    const [first] = recordErrors
    if (first === undefined) return undefined
    return {
      error: this.#error,
      message: `record ${first.batchIndex} is invalid: ${first.message}`,
      recordErrors,
    }
  }

  readonly visit = ({ timestamp, index: batchIndex, keyLength }: RecordCursor): boolean => {
    const recordErrors = this.#recordErrors
    if (recordErrors.length === maxRecordErrors) return false
    if (timestamp > this.maxTimestamp) this.maxTimestamp = timestamp
    if (this.#needsKey && keyLength < 0) {
      recordErrors.push({ batchIndex, message: 'a compacted topic does not accept a record without a key' })
    } else if (timestamp !== -1 && (timestamp < this.#earliest || timestamp > this.#latest)) {
      this.#error = 'INVALID_TIMESTAMP'
      const message = `timestamp ${timestamp} is outside the accepted range [${this.#earliest}, ${this.#latest}]`
      recordErrors.push({ batchIndex, message })
    }
    return true
  }
}
