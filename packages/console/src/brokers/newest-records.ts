import { isUtf8 } from 'node:buffer'
import { afterOthers } from '@quorate/base/internal'
import type { Fetched, ListOffsetRequest, PartitionId, PartitionResult, Replicas } from '@quorate/broker'
import { KafkaProtocolError, readBatchHeader, RecordCursor } from '@quorate/kafka-protocol'
import { RpcError } from '@quorate/transport'
import type { Preview, RecordRow, RecordsPage } from '../pages.ts'

const maxRecords = 25
/** No further batch is read once the batches or their values add up to this. */
const maxBytes = 4 * 1024 * 1024
const maxBatches = 100
const previewBytes = 1_024
const maxHeaders = 10
const headerBytes = 128

/** A batch, and whether a `read_committed` consumer gets its records. */
interface ReadBatch {
  readonly batch: Uint8Array
  readonly isDelivered: boolean
}

/**
 * The newest records that a `read_committed` consumer gets from a led partition before the offset `before`, newest first.
 *
 * @throws RpcError with Kafka's code
 */
export async function newestRecords(
  replicas: Pick<Replicas, 'fetch' | 'listOffset'>,
  { before, ...partition }: PartitionId & { readonly before: number },
): Promise<Omit<RecordsPage, 'leader'>> {
  const upTo = 'last-stable-offset'
  const offsetOf = async (request: Pick<ListOffsetRequest, 'timestamp' | 'upTo'>) =>
    unwrap(await replicas.listOffset({ ...partition, ...request })).offset
  const startOffset = await offsetOf({ timestamp: -2 })
  const stableOffset = await offsetOf({ timestamp: -1, upTo })
  const endOffset = await offsetOf({ timestamp: -1 })
  // A fetch always returns its first batch, whatever its size.
  const batchAt = async (fetchOffset: number): Promise<ReadBatch | undefined> => {
    const [result] = await replicas.fetch({
      partitions: [{ ...partition, fetchOffset, maxBytes: 1 }],
      maxBytes: 1,
      upTo,
    })
    const {
      batches: [batch],
      abortedTransactions = [],
    } = unwrap<Fetched>(result!)
    if (batch === undefined) return undefined
    const { isControl, isTransactional, producerId, baseOffset } = readBatchHeader(batch)
    const isAborted = abortedTransactions.some(
      (one) => one.producerId === producerId && one.firstOffset <= baseOffset,
    )
    return { batch, isDelivered: !isControl && !(isTransactional && isAborted) }
  }
  const rows: RecordRow[] = []
  let end = Math.min(before, stableOffset)
  for (
    let [bytes, batches] = [0, 0];
    end > startOffset && rows.length < maxRecords && bytes < maxBytes && batches < maxBatches;
    batches++
  ) {
    const found = await lastBatchBefore(batchAt, startOffset, end)
    if (found === undefined) {
      end = startOffset
      break
    }
    const { batch, isDelivered } = found
    const { kept, valueBytes } = isDelivered
      ? lastRecords(batch, startOffset, end, maxRecords - rows.length)
      : { kept: [], valueBytes: 0 }
    rows.push(...kept)
    bytes += Math.max(batch.length, valueBytes)
    end = rows.length === maxRecords ? rows.at(-1)!.offset : readBatchHeader(batch).baseOffset
    await afterOthers()
  }
  return { startOffset, stableOffset, endOffset, rows, older: end > startOffset ? end : null }
}

/** A log is read forwards, and compaction leaves gaps. This steps back in growing strides, and then bisects. */
async function lastBatchBefore(
  batchAt: (offset: number) => Promise<ReadBatch | undefined>,
  start: number,
  end: number,
): Promise<ReadBatch | undefined> {
  let found: ReadBatch | undefined
  for (let [low, high, stride] = [start, end - 1, 1]; low <= high; stride *= 2) {
    const offset = found === undefined ? Math.max(low, high - stride + 1) : Math.floor((low + high) / 2)
    const read = await batchAt(offset)
    const header = read && readBatchHeader(read.batch)
    if (header === undefined || header.baseOffset >= end) high = offset - 1
    else [found, low] = [read, Math.max(offset, header.baseOffset + header.lastOffsetDelta) + 1]
  }
  return found
}

/** The last `count` records of a batch with offsets from `start` and before `end`, newest first. */
function lastRecords(batch: Uint8Array, start: number, end: number, count: number) {
  try {
    const cursor = new RecordCursor(batch)
    const { baseOffset, lastOffsetDelta, recordCount } = cursor.header
    // At most this many records lie at or after `end`.
    const later = Math.max(0, baseOffset + lastOffsetDelta + 1 - end)
    const kept: RecordRow[] = []
    let valueBytes = 0
    while (cursor.next() && cursor.offset < end) {
      valueBytes += cursor.valueLength
      if (cursor.offset >= start && cursor.index >= recordCount - later - count) kept.push(rowOf(cursor))
    }
    return { kept: kept.slice(-count).toReversed(), valueBytes }
  } catch (cause) {
    if (cause instanceof KafkaProtocolError) throw new RpcError(cause.code, cause.message, {}, { cause })
    throw cause
  }
}

function rowOf({ offset, timestamp, key, value, headers }: RecordCursor): RecordRow {
  return {
    offset,
    timestamp,
    key: preview(key, previewBytes),
    value: preview(value, previewBytes),
    headers: headers.slice(0, maxHeaders).map((header) => ({
      key: header.key.slice(0, headerBytes),
      value: preview(header.value, headerBytes),
    })),
    headerCount: headers.length,
  }
}

/** Text if the bytes are UTF-8 without control characters other than white space; otherwise hexadecimal. */
function preview(bytes: Uint8Array | null, limit: number): Preview | null {
  if (bytes === null) return null
  let length = Math.min(limit, bytes.length)
  // Do not cut inside a character.
  while (length > limit - 3 && ((bytes[length] ?? 0) & 0xc0) === 0x80) length -= 1
  const head = Buffer.from(bytes.subarray(0, length))
  const isHex = !isUtf8(head) || /[^\P{Cc}\t\n\r]/u.test(head.toString())
  const shown = isHex ? head.subarray(0, limit / 4) : head
  const text = isHex ? shown.toString('hex').replaceAll(/..(?=.)/g, '$& ') : shown.toString()
  return { text, isHex, bytes: bytes.length, isCut: shown.length < bytes.length }
}

function unwrap<Success>(result: PartitionResult<Success>): Success {
  if (result.error !== undefined) throw new RpcError(result.error, result.message)
  return result
}
