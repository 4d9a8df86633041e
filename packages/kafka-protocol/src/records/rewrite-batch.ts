import { writeInt64 } from '../bytes.ts'
import { compress, type Compression, compressSync } from '../compression/compression.ts'
import { type BatchHeader, Position, readBatchHeader } from './batch-header.ts'
import { assemble, compressionOf } from './encode-batch.ts'
import { RecordCursor, type RecordLimits } from './record-cursor.ts'

/** Options of {@link rewriteBatch}. */
export interface RewriteOptions extends RecordLimits {
  /** Selects the records to retain. @default all */
  readonly keep?: (record: RecordCursor) => boolean
  /** @default the batch's own */
  readonly compression?: Compression
}

/**
 * Removes records from a batch, changes its compression, or both. Retained records keep their exact bytes. The batch keeps
 * its offset range and producer fields even if no record is left. `maxTimestamp` becomes that of the retained records, if any.
 *
 * @returns `batch` itself if nothing changes
 * @throws CORRUPT_MESSAGE, INVALID_RECORD, MESSAGE_TOO_LARGE
 */
export function rewriteBatch(batch: Uint8Array, options: RewriteOptions): Uint8Array {
  const { keep, compression } = options
  const rewriter = new BatchRewriter(batch, compression)
  for (const cursor = new RecordCursor(batch, options); cursor.next();)
    if (keep === undefined || keep(cursor)) rewriter.keep(cursor)
  return rewriter.finishSync()
}

/** {@link rewriteBatch} in steps, for a caller that must yield to the event loop. It holds no object per record. */
export class BatchRewriter {
  readonly #batch: Uint8Array
  readonly #header: BatchHeader
  readonly #compression: Compression
  /** The retained records before the current run of adjacent ones. */
  #copied = Buffer.alloc(0)
  #copiedBytes = 0
  #runStart: Buffer | undefined
  #runBytes = 0
  #lastIndex = -1
  #count = 0
  #maxTimestamp = -1

  /** @param compression - of the result; by default the batch's own */
  constructor(batch: Uint8Array, compression?: Compression) {
    this.#batch = batch
    this.#header = readBatchHeader(batch)
    this.#compression = compression ?? this.#header.compression
  }

  /** Retains the current record of a cursor over the batch. All calls must pass the same cursor. */
  keep({ index, encoded, timestamp }: RecordCursor): void {
    if (index !== this.#lastIndex + 1) this.#copyRun()
    this.#runStart ??= encoded
    this.#runBytes += encoded.length
    this.#lastIndex = index
    this.#count++
    this.#maxTimestamp = Math.max(this.#maxTimestamp, timestamp)
  }

  /** Returns the new batch, or the original if nothing changes. */
  finishSync(): Uint8Array {
    if (this.#isUnchanged) return this.#batch
    const compression = compressionOf(this.#count, this.#compression)
    return this.#assemble(compression, compressSync(compression, this.#records()))
  }

  /** Like {@link BatchRewriter.finishSync}, but compresses on the thread pool. */
  async finish(): Promise<Uint8Array> {
    if (this.#isUnchanged) return this.#batch
    const compression = compressionOf(this.#count, this.#compression)
    return this.#assemble(compression, await compress(compression, this.#records()))
  }

  get #isUnchanged(): boolean {
    return this.#count === this.#header.recordCount && this.#compression === this.#header.compression
  }

  #records(): Buffer {
    if (this.#copiedBytes === 0) return this.#run()
    this.#copyRun()
    return this.#copied.subarray(0, this.#copiedBytes)
  }

  #run(): Buffer {
    const start = this.#runStart
    return start === undefined ? Buffer.alloc(0) : Buffer.from(start.buffer, start.byteOffset, this.#runBytes)
  }

  #copyRun(): void {
    if (this.#runStart === undefined) return
    const bytes = this.#copiedBytes + this.#runBytes
    if (bytes > this.#copied.length) {
      const grown = Buffer.allocUnsafe(Math.min(4 * bytes, this.#runStart.buffer.byteLength))
      this.#copied.copy(grown, 0, 0, this.#copiedBytes)
      this.#copied = grown
    }
    this.#copied.set(this.#run(), this.#copiedBytes)
    this.#copiedBytes = bytes
    this.#runStart = undefined
    this.#runBytes = 0
  }

  #assemble(compression: Compression, section: Buffer): Buffer {
    const header = Buffer.from(this.#batch.subarray(0, Position.records))
    if (this.#count > 0) writeInt64(header, Position.maxTimestamp, this.#maxTimestamp)
    return assemble(header, this.#count, compression, section)
  }
}
