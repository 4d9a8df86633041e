import { randomBytes } from 'node:crypto'
import {
  type BatchHeader,
  encodeBatch,
  kafkaCodeName,
  splitBatches,
  stampTimestamp,
  verifyBatch,
} from '@quorate/kafka-protocol'
import { Fetch, Produce } from '@quorate/kafka-protocol/messages'
import { type Connection, frameOf } from './connection.ts'

export const partitions = 50
/** The last versions whose requests end with the batch, and that name topics. */
const versions = { produce: 8, fetch: 11 } as const
const headerBytes = 61
const Field = { producerId: 43, baseSequence: 53 } as const

/** One batch, by its producer and sequence. Each producer writes to one partition. */
export interface Write {
  readonly topic: string
  readonly producerId: number
  readonly sequence: number
  readonly acks: 0 | -1
}

/** Batches of one size. They share their records and differ in their headers, so that thousands of them need little memory. */
export class Batches {
  readonly #timestamp = Date.now()
  readonly #batch: Buffer
  readonly #prefixes = new Map<string, Buffer>()

  constructor(bytes: number) {
    this.#batch = encodeBatch([{ value: randomBytes(bytes), timestamp: this.#timestamp }], {
      producerEpoch: 0,
    })
  }

  /** The pieces of a Produce request. */
  frame({ topic, producerId, sequence, acks }: Write): Buffer[] {
    const batch = this.#batch
    const index = producerId % partitions
    const key = `${topic} ${index} ${acks}`
    if (!this.#prefixes.has(key)) {
      const topicData = [{ name: topic, partitionData: [{ index, records: batch }] }]
      const frame = frameOf(Produce, versions.produce, { acks, timeoutMs: 30_000, topicData })
      this.#prefixes.set(key, Buffer.from(frame.subarray(0, -batch.length)))
    }
    batch.writeBigInt64BE(BigInt(producerId), Field.producerId)
    batch.writeInt32BE(sequence, Field.baseSequence)
    // This recomputes the checksum.
    stampTimestamp(batch, this.#timestamp, false)
    return [
      Buffer.concat([this.#prefixes.get(key)!, batch.subarray(0, headerBytes)]),
      batch.subarray(headerBytes),
    ]
  }

  /** @returns the batch's offset, or `undefined` with acks=0 @throws Error for any error code */
  async produce(connection: Connection, write: Write): Promise<number | undefined> {
    await connection.write(...this.frame(write))
    if (write.acks === 0) return undefined
    const { responses } = await connection.read(Produce, versions.produce)
    const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
    if (errorCode !== 0) throw new Error(`Produce failed with ${kafkaCodeName(errorCode)}`)
    return baseOffset
  }
}

/** A Fetch of every partition with the Java client's default sizes. `positions` has the order of the partitions. */
export function fetchFrame(topic: string, positions: ReadonlyMap<number, number>, more: object = {}): Buffer {
  const wanted = Array.from(positions, ([partition, fetchOffset]) => ({
    partition,
    fetchOffset,
    partitionMaxBytes: 2 ** 20,
  }))
  const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * 2 ** 20 }
  return frameOf(Fetch, versions.fetch, { ...limits, topics: [{ topic, partitions: wanted }], ...more })
}

/** The start of every partition. */
export function firstPositions(): Map<number, number> {
  return new Map(Array.from({ length: partitions }, (_, partition) => [partition, 0]))
}

/**
 * Fetches once, verifies the batches and advances `positions`.
 *
 * @throws Error for any error code, a damaged batch or a gap
 */
export async function consume(
  connection: Connection,
  topic: string,
  positions: Map<number, number>,
): Promise<{ readonly batches: readonly BatchHeader[]; readonly isAtEnd: boolean }> {
  await connection.write(fetchFrame(topic, positions))
  const { responses } = await connection.read(Fetch, versions.fetch)
  const batches: BatchHeader[] = []
  let isAtEnd = true
  for (const { partitionIndex, errorCode, records, highWatermark } of responses[0]!.partitions) {
    if (errorCode !== 0) throw new Error(`Fetch failed with ${kafkaCodeName(errorCode)}`)
    for (const header of splitBatches(records!).map(verifyBatch)) {
      if (header.baseOffset !== positions.get(partitionIndex))
        throw new Error('Fetch skipped or repeated a batch')
      // As in the Java client, a partition that returned records goes last.
      positions.delete(partitionIndex)
      positions.set(partitionIndex, header.baseOffset + 1)
      batches.push(header)
    }
    isAtEnd &&= positions.get(partitionIndex) === highWatermark
  }
  return { batches, isAtEnd }
}
