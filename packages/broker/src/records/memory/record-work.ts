import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import {
  BatchRewriter,
  type Compression,
  KafkaProtocolError,
  readBatchHeader,
  RecordCursor,
} from '@quorate/kafka-protocol'
import type { MemoryPool } from './memory-pool.ts'

/** Called for each record. Returning false ends the scan. */
export type Visit = (record: RecordCursor) => boolean

/** How long one large batch, or all small ones together, may hold the event loop. */
const sliceMs = 10
/** A batch within these limits takes a few milliseconds, and is handled on the event loop in one step. */
const small = { records: 16_384, decompressedBytes: 1024 * 1024, rewrittenBytes: 128 * 1024 } as const
const recordsPerClockReading = 1_024

/**
 * Reads and rewrites the records of batches for one broker, without holding the event loop. Large batches are decompressed and
 * compressed on the thread pool, at most two at a time, so that the disk always has threads left.
 */
export class RecordWork {
  readonly #clock: Clock
  readonly #pool: MemoryPool
  readonly #maxDecompressedBytes: number
  #spentMs = 0
  #pause: Promise<void> | undefined

  constructor(clock: Clock, pool: MemoryPool, maxDecompressedBytes: number) {
    this.#clock = clock
    this.#pool = pool
    this.#maxDecompressedBytes = maxDecompressedBytes
  }

  /** @throws KafkaProtocolError if the batch is invalid or decompresses to too much */
  async scan(batch: Uint8Array, visit: Visit): Promise<void> {
    await this.#run(batch, visit, undefined)
  }

  /** Like `rewriteBatch`. @throws as {@link RecordWork.scan} */
  async rewrite(batch: Uint8Array, keep: Visit, compression?: Compression): Promise<Uint8Array> {
    const rewriter = new BatchRewriter(batch, compression)
    const visit: Visit = (record) => {
      if (keep(record)) rewriter.keep(record)
      return true
    }
    return (await this.#run(batch, visit, rewriter))!
  }

  async #run(
    batch: Uint8Array,
    visit: Visit,
    rewriter: BatchRewriter | undefined,
  ): Promise<Uint8Array | undefined> {
    while (this.#spentMs >= sliceMs) await this.#nextSlice()
    const startMs = this.#clock.now()
    try {
      const cursor = this.#openSmall(batch, rewriter !== undefined)
      if (cursor !== undefined) {
        while (cursor.next() && visit(cursor));
        return rewriter?.finishSync()
      }
    } finally {
      this.#spentMs += this.#clock.now() - startMs
    }
    return this.#runLarge(batch, visit, rewriter)
  }

  #openSmall(batch: Uint8Array, isRewritten: boolean): RecordCursor | undefined {
    const maxBytes = isRewritten ? small.rewrittenBytes : small.decompressedBytes
    if ((isRewritten && batch.length > maxBytes) || readBatchHeader(batch).recordCount > small.records)
      return undefined
    try {
      return new RecordCursor(batch, { maxDecompressedBytes: Math.min(maxBytes, this.#maxDecompressedBytes) })
    } catch (error) {
      if (error instanceof KafkaProtocolError && error.code === 'MESSAGE_TOO_LARGE') return undefined
      throw error
    }
  }

  async #runLarge(
    batch: Uint8Array,
    visit: Visit,
    rewriter: BatchRewriter | undefined,
  ): Promise<Uint8Array | undefined> {
    const maxDecompressedBytes = this.#maxDecompressedBytes
    // The size is not known before the batch is decompressed.
    const lease = await this.#pool.acquire(
      Math.max(maxDecompressedBytes, Math.floor(this.#pool.maxBytes / 2)),
    )
    try {
      const cursor = await RecordCursor.open(batch, { maxDecompressedBytes })
      while (this.#slice(cursor, visit)) await afterOthers()
      return await rewriter?.finish()
    } finally {
      lease?.resize(0)
    }
  }

  /** @returns whether records are left */
  #slice(cursor: RecordCursor, visit: Visit): boolean {
    const endMs = this.#clock.now() + sliceMs
    while (cursor.next() && visit(cursor))
      if (cursor.index % recordsPerClockReading === 0 && this.#clock.now() >= endMs) return true
    return false
  }

  /** The waiting small batches share one pause, and resume in their order. */
  #nextSlice(): Promise<void> {
    return (this.#pause ??= afterOthers().then(() => {
      this.#spentMs = 0
      this.#pause = undefined
    }))
  }
}
