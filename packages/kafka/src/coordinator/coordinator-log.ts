import { type Clock, sleep } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { LeaderRequest, PartitionResult, Replicas } from '@quorate/broker'
import {
  type BatchHeader,
  encodeBatch,
  KafkaProtocolError,
  readBatchHeader,
  readRecords,
} from '@quorate/kafka-protocol'
import type { Failure } from '../failure.ts'
import type { TransactionalWrite } from '../machine/machine.ts'
import type { EncodedRecord } from '../machine/record-layout.ts'

/** The part of the data plane that a coordinator uses. */
export type CoordinatorReplicas = Pick<
  Replicas,
  'append' | 'fetch' | 'status' | 'watchLeadership' | 'writeMarker'
>

/** Long enough for the controller to remove a dead follower from the ISR. */
const timeoutMs = 20_000
const readBytes = 256 * 1024
const pollMs = 100

/** These concern one producer, and nothing was appended. */
const rejections: ReadonlySet<string | undefined> = new Set([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_TXN_STATE',
  'MESSAGE_TOO_LARGE',
  'TRANSACTION_COORDINATOR_FENCED',
])

/** One partition of an internal topic, in one leader epoch. Failures are thrown as `KafkaProtocolError`. */
export class CoordinatorLog {
  readonly #replicas: CoordinatorReplicas
  readonly #partition: LeaderRequest
  readonly #clock: Clock

  constructor(replicas: CoordinatorReplicas, partition: LeaderRequest, clock: Clock) {
    this.#replicas = replicas
    this.#partition = partition
    this.#clock = clock
  }

  get epoch(): number {
    return this.#partition.currentLeaderEpoch ?? -1
  }

  get isDiskFull(): boolean {
    return this.#replicas.status(this.#partition)?.isDiskFull === true
  }

  /** Appends one batch, and resolves when every in-sync replica has it. */
  async append(records: readonly EncodedRecord[], usesReserve: boolean): Promise<undefined> {
    const batch = encodeBatch(this.#stamped(records))
    unwrap(await this.#replicas.append({ ...this.#partition, batch, acks: -1, timeoutMs, usesReserve }))
  }

  /** Like `append`, for a transaction's records or marker. @returns the failure if the partition rejects the producer */
  async appendTransactional(
    records: readonly EncodedRecord[],
    write: TransactionalWrite,
  ): Promise<Failure | undefined> {
    let result: PartitionResult<object>
    if ('marker' in write) {
      result = await this.#replicas.writeMarker({ ...this.#partition, ...write.marker, timeoutMs })
    } else {
      const { producerId, producerEpoch, token, version } = write.producer
      const header = { producerId, producerEpoch, baseSequence: 0, isTransactional: true }
      const batch = encodeBatch(this.#stamped(records), header)
      const transaction = { token, version, checksSequence: false }
      result = await this.#replicas.append({ ...this.#partition, batch, acks: -1, timeoutMs, transaction })
    }
    if (result.error !== undefined && rejections.has(result.error)) return result
    unwrap(result)
    return undefined
  }

  /** Reads the whole log. It waits for the high watermark to reach the end, so no record is replayed that could be truncated later. */
  async replay(
    apply: (record: EncodedRecord, batch: BatchHeader) => void,
    signal: AbortSignal,
  ): Promise<void> {
    let fetchOffset = this.#replicas.status(this.#partition)?.logStartOffset ?? 0
    for (let maxWaitMs = 0; ; maxWaitMs = pollMs) {
      const partitions = [{ ...this.#partition, fetchOffset, maxBytes: readBytes }]
      const [result] = await this.#replicas.fetch({ partitions, maxBytes: readBytes, maxWaitMs, signal })
      signal.throwIfAborted()
      const { batches, logEndOffset } = unwrap(result!)
      for (const batch of batches) {
        const header = readBatchHeader(batch)
        for (const record of readRecords(batch)) if (record.offset >= fetchOffset) apply(record, header)
        fetchOffset = header.baseOffset + header.lastOffsetDelta + 1
      }
      if (fetchOffset >= logEndOffset) return
      await (batches.length > 0 ? afterOthers() : sleep(this.#clock, 1, signal))
    }
  }

  #stamped(records: readonly EncodedRecord[]): (EncodedRecord & { readonly timestamp: number })[] {
    const timestamp = this.#clock.wallTime()
    return records.map(({ key, value }) => ({ key, value, timestamp }))
  }
}

function unwrap<Success>(result: PartitionResult<Success>): Success {
  if (result.error !== undefined) throw new KafkaProtocolError(result.error, result.message)
  return result
}
