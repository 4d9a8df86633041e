import { StoreError } from '../../errors.ts'
import type { Announcement } from '../../protocol/batch-codec.ts'
import { batchOverheadBytes } from '../../protocol/batch-pieces.ts'
import { batchBytes, inputTooLarge, payloadBytes } from '../../protocol/frame-limit.ts'
import type { Call } from '../../protocol/history/call-options.ts'
import type { ExecutedBatch } from './executed-batch.ts'
import type { ExecutorLimits } from './executor-options.ts'
import { hashBytes } from './receipts.ts'

/** The most bytes of numbers around the result, the metadata and the receipts of one command. */
const commandOverheadBytes = 64
const announcementOverheadBytes = 16

/**
 * Keeps each batch within one frame, and within one entry of a shared log. Records and tags can be split, but the rest of a transaction must fit its last batch: results,
 * metadata, receipts and announcements. A batch therefore ends when that rest has taken a sixteenth of a frame or half an entry, and one command may
 * take what remains.
 */
export class BatchRoom {
  readonly #limits: ExecutorLimits
  readonly #payloadBytes: number
  readonly #sharedBytes: number
  readonly #ownBytes: number
  readonly #isLimitedByEntry: boolean

  /** @param entryBytes - the largest batch that the log accepts */
  constructor(limits: ExecutorLimits, entryBytes: number) {
    const frameBytes = payloadBytes(limits.maxFrameBytes)
    const sixteenth = Math.floor(frameBytes / 16)
    const ownOfFrame = 15 * sixteenth - batchOverheadBytes
    this.#limits = limits
    this.#payloadBytes = Math.min(frameBytes, entryBytes)
    this.#sharedBytes = Math.min(sixteenth, entryBytes / 2)
    this.#ownBytes = Math.min(ownOfFrame, entryBytes) - batchOverheadBytes - commandOverheadBytes
    this.#isLimitedByEntry = entryBytes < ownOfFrame
  }

  /** Bytes of records and tags in one batch. */
  get recordBytes(): number {
    return batchBytes(this.#limits)
  }

  /** The bytes of records and tags that fit beside the rest of `batch`. */
  lastRecordBytes(batch: ExecutedBatch): number {
    return this.#payloadBytes - batchOverheadBytes - restBytes(batch)
  }

  /** Whether `batch`, with `recordBytes` of records and tags, must be appended before the next command runs. */
  isFull(batch: ExecutedBatch, recordBytes: number): boolean {
    return (
      recordBytes >= this.recordBytes ||
      batch.answerBytes >= this.#limits.maxBatchBytes ||
      restBytes(batch) >= this.#sharedBytes
    )
  }

  /** Whether a recorded schema of `bytes` fits one batch with a command's result, its receipt and its metadata. */
  fitsSchema(bytes: number, result: Uint8Array, call: Call | undefined): boolean {
    return result.length <= this.#resultBytes(call, bytes + announcementOverheadBytes)
  }

  /** The log keeps the result of a command that writes, in case the command is repeated. @throws STORE_ANSWER_INVALID */
  assertResultFits(
    command: string,
    { length }: Uint8Array,
    call: Call | undefined,
    schema?: Announcement,
  ): void {
    const { maxResultBytes, maxBatchBytes } = this.#limits
    const fitting = this.#resultBytes(call, schema ? announcedBytes(schema) : 0)
    const most = Math.min(maxResultBytes ?? maxBatchBytes, fitting)
    if (length <= most) return
    const message = `the result of ${command} is ${length} bytes; the limit for a command that writes is ${most}`
    throw new StoreError('STORE_ANSWER_INVALID', message, { bytes: length })
  }

  /** STORE_INPUT_TOO_LARGE, if a definition or a mark of `bytes` fits no batch. */
  refusalOf(what: string, bytes: number): StoreError | undefined {
    const limit = this.#isLimitedByEntry ? "the shared log's maxEntryBytes" : undefined
    return bytes > this.#ownBytes ? inputTooLarge(what, bytes, this.#ownBytes, limit) : undefined
  }

  /** The largest result that fits beside `schemaBytes` and the metadata of `call`. */
  #resultBytes(call: Call | undefined, schemaBytes: number): number {
    const room = this.#ownBytes - (call?.metadata.length ?? 0) - schemaBytes
    // A receipt has a second copy.
    return call?.idempotencyKey === undefined ? room : Math.floor(room / 2) - 2 * hashBytes
  }
}

function restBytes({ answerBytes, commands, announced }: ExecutedBatch): number {
  const ofCommands = answerBytes + commands.length * commandOverheadBytes
  return announced.reduce((sum, announcement) => sum + announcedBytes(announcement), ofCommands)
}

function announcedBytes({ outline }: Announcement): number {
  return Buffer.byteLength(outline) + announcementOverheadBytes
}
