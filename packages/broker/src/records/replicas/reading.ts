import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { failure, type PartitionFailure, type PartitionResult } from '../partition/failure.ts'
import { batchOverheadBytes } from '../storage/batch-list.ts'
import { listAborts } from './abort-list.ts'
import {
  leadershipLost,
  type LedReplica,
  ledReplica,
  readFailure,
  type RequestContext,
} from './led-replica.ts'
import type { AbortedTransaction, Fetched, FetchPartition, FetchRequest } from './replicas.ts'

/** The limit of one response, whatever the client asks for. */
const largestResponseBytes = 50 * 1024 * 1024
/** A batch of this size is a header without records. */
const emptyBatchBytes = 61
/** The least that is read at a time while empty batches are skipped. */
const skipBytes = 64 * 1024
const noAborts: readonly AbortedTransaction[] = Object.freeze([])

/** The progress of one partition during a fetch. */
interface Cursor {
  readonly partition: FetchPartition
  state: PartitionResult<LedReplica>
  offset: Offset
  /** The bytes between the fetch offset and `offset`, without empty batches. */
  bytes: number
  batches: Uint8Array[]
  /** The batch before `offset`, if it is empty. */
  emptyBatch: Uint8Array | undefined
  aborts: readonly AbortedTransaction[]
}

/**
 * The positions of one fetch, and the batches that it has read. It leaves out the empty batches that compaction keeps for the
 * replicas' sake: runs of them crash kafka-go, and kafkajs never moves past one.
 */
export class Reading {
  /** The bytes of all batches so far, dropped ones included. */
  bytes = 0
  /** The memory of the batches that are not dropped. */
  heldBytes = 0
  /** A partition failed or reached a size limit, or the broker does not serve, so the response is due. */
  isFinal = false
  /** Bytes that were read and not used. A request with many tiny limits must not cause unbounded reads. */
  #discardedBytes = 0
  #memoryLeft = 0
  /** The response is nearly full. Each further partition would read a batch, probably in vain. */
  #isFull = false
  readonly #context: RequestContext
  readonly #cursors: Cursor[]
  readonly #maxBytes: number
  readonly #limit: 'endOffset' | 'highWatermark' | 'lastStableOffset'

  constructor(context: RequestContext, { partitions, maxBytes, upTo }: FetchRequest) {
    this.#context = context
    this.#cursors = partitions.map((partition) => openCursor(context, partition))
    this.#maxBytes = Math.min(maxBytes, largestResponseBytes)
    this.#limit =
      upTo === 'log-end' ? 'endOffset' : upTo === 'last-stable-offset' ? 'lastStableOffset' : 'highWatermark'
  }

  /** The largest batch that the next read may meet, or 0 if there is nothing to read. */
  get batchBytes(): number {
    let bytes = 0
    for (const { state, offset } of this.#cursors)
      if (state.error === undefined && offset < state.replica.log[this.#limit])
        bytes = Math.max(bytes, state.replica.config.maxBatchBytes + batchOverheadBytes)
    return bytes
  }

  add(partitions: readonly FetchPartition[]): void {
    for (const partition of partitions) this.#cursors.push(openCursor(this.#context, partition))
  }

  replicas(): LedReplica['replica'][] {
    return this.#cursors.flatMap(({ state }) => (state.error === undefined ? [state.replica] : []))
  }

  hasNews(): boolean {
    if (!this.#context.isServing()) return true
    return this.#cursors.some(
      ({ state, offset }) =>
        state.error !== undefined ||
        state.replica.leader !== state.leader ||
        offset < state.replica.log[this.#limit],
    )
  }

  /** Reads until the request's limits or `memoryBytes` are reached. */
  async advance(memoryBytes: number): Promise<void> {
    this.#memoryLeft = memoryBytes
    // A fetch without partitions has no cursor that could fail, and would spin on `hasNews`.
    this.isFinal ||= !this.#context.isServing()
    const readable = memoryBytes > 0 ? this.#cursors.filter((cursor) => this.#hasRecords(cursor)) : []
    // The storage guesses the next read of a single log itself.
    const upcoming = readable.length > 1 ? readable : []
    let [announced, begun] = [0, 0]
    for (const cursor of this.#cursors) {
      const { state } = cursor
      if (state.error === undefined) {
        const { log } = state.replica
        if (this.#memoryLeft > 0 && cursor.offset < log[this.#limit]) {
          const { abortStartOffset } = log
          if (cursor === upcoming[begun] && !this.#isFull)
            announced = this.#announce(upcoming, Math.max(announced, ++begun))
          await this.#read(cursor, state, upcoming.length > 0)
          const hasMarkers = log.producers.transactions.markerEndOffset > cursor.partition.fetchOffset
          if (hasMarkers && this.#limit === 'lastStableOffset' && cursor.batches.length > 0)
            await this.#listAborts(cursor, state, abortStartOffset)
        }
        cursor.state = leadershipLost(this.#context, state) ?? cursor.state
      }
      this.isFinal ||= cursor.state.error !== undefined
    }
    // Clients begin their next request with the partitions that this response leaves out.
    if (this.#announce(upcoming, announced) === upcoming.length) this.#announce(upcoming.slice(0, begun), 0)
  }

  dropBatches(): void {
    if (this.heldBytes > 0)
      for (const cursor of this.#cursors) {
        cursor.batches = []
        cursor.aborts = noAborts
      }
    this.heldBytes = 0
  }

  /** Returns to the fetch offsets, to read the dropped batches again. */
  rewind(): void {
    for (const cursor of this.#cursors)
      if (cursor.bytes > 0) Object.assign(cursor, { offset: cursor.partition.fetchOffset, bytes: 0 })
    this.bytes = this.#discardedBytes = 0
    this.#isFull = false
  }

  results(): PartitionResult<Fetched>[] {
    return this.#cursors.map(({ state, batches: read, bytes, emptyBatch, aborts }) => {
      if (state.error !== undefined) return state
      const {
        highWatermark,
        lastStableOffset,
        startOffset: logStartOffset,
        endOffset: logEndOffset,
      } = state.replica.log
      // A consumer needs the last empty batch to reach the end of the log.
      const batches = bytes === 0 && emptyBatch !== undefined ? [emptyBatch] : read
      return (
        leadershipLost(this.#context, state) ??
        (this.#limit === 'lastStableOffset'
          ? {
              batches,
              highWatermark,
              lastStableOffset,
              logStartOffset,
              logEndOffset,
              abortedTransactions: aborts,
            }
          : { batches, highWatermark, lastStableOffset, logStartOffset, logEndOffset })
      )
    })
  }

  #hasRecords({ state, offset }: Cursor): boolean {
    return state.error === undefined && offset < state.replica.log[this.#limit]
  }

  /** Lets the storage begin the reads of `cursors` from `index` on. @returns the index of the first for which it has no room */
  #announce(cursors: readonly Cursor[], index: number): number {
    for (; index < cursors.length; index++) {
      const { state, offset, partition } = cursors[index]!
      const stored = state.error === undefined ? state.replica.log.stored : undefined
      if (stored?.expectRead?.(offset, Math.min(partition.maxBytes, this.#maxBytes)) === false) break
    }
    return index
  }

  async #read(cursor: Cursor, led: LedReplica, isAnnounced: boolean): Promise<void> {
    const { log } = led.replica
    const limit = log[this.#limit]
    try {
      for (;;) {
        const room = Math.max(this.#room(cursor), cursor.emptyBatch === undefined ? 0 : skipBytes)
        const affordable = Math.ceil(this.#memoryLeft / log.memoryPerByte)
        const isFull =
          this.#isFull || (this.bytes > 0 && room <= 0) || this.#discardedBytes > largestResponseBytes
        const isReadable = !isFull && cursor.offset >= log.startOffset
        const batches = isReadable
          ? await log.read(cursor.offset, Math.min(room, affordable), isAnnounced)
          : []
        if (cursor.offset < log.startOffset) return void (cursor.state = outOfRange(led, cursor.offset))
        const isTaken =
          batches.length > 0 &&
          batches.every((each) => this.#isBelow(each, limit) && this.#take(cursor, each))
        if (cursor.offset >= limit || this.#memoryLeft <= 0) return
        // A read that ended at the estimate of the memory, or that found only empty batches, is continued.
        if (!isTaken || (affordable >= room && cursor.bytes > 0)) return void (this.isFinal = true)
      }
    } catch (error) {
      const wasDeleted = cursor.offset < log.startOffset
      cursor.state = wasDeleted ? outOfRange(led, cursor.offset) : readFailure(this.#context, led, error)
    }
  }

  async #listAborts(cursor: Cursor, led: LedReplica, abortsFrom: Offset): Promise<void> {
    try {
      const aborts = await listAborts(led.replica.log, cursor.batches, abortsFrom)
      // The consumer fetches again, and finds the log as cleanup has left it.
      if (aborts === undefined) cursor.batches = []
      else cursor.aborts = aborts
    } catch (error) {
      cursor.state = readFailure(this.#context, led, error)
    }
  }

  /** After compaction a stored batch can begin before its records, and the last stable offset may lie between the two. */
  #isBelow(batch: Batch, limit: Offset): boolean {
    return this.#limit === 'lastStableOffset' ? nextOffset(batch) <= limit : batch.baseOffset < limit
  }

  /** What the request's limits leave for a partition. */
  #room({ partition, bytes }: Cursor): number {
    return Math.min(partition.maxBytes - bytes, this.#maxBytes - this.bytes)
  }

  /** @returns false if the batch does not fit */
  #take(cursor: Cursor, batch: Batch): boolean {
    const { payload } = batch
    const { length } = payload
    cursor.emptyBatch = length === emptyBatchBytes ? Uint8Array.from(payload) : undefined
    if (cursor.emptyBatch !== undefined) {
      this.#discardedBytes += length
      cursor.offset = nextOffset(batch)
      return true
    }
    // The first batch of a response is exempt from the limits, so that a consumer always makes progress (KIP-74).
    if (length > this.#room(cursor) && this.bytes > 0) {
      this.#discardedBytes += length
      this.#checkFull(length)
      return false
    }
    const cost = length + batchOverheadBytes
    const isAffordable = cost <= this.#memoryLeft || this.heldBytes === 0
    this.#memoryLeft -= cost
    if (!isAffordable) return false
    // The next batch is probably as large, and would be read in vain.
    if (this.#memoryLeft < cost) this.#memoryLeft = 0
    cursor.batches.push(payload)
    cursor.offset = nextOffset(batch)
    cursor.bytes += length
    this.bytes += length
    this.heldBytes += cost
    this.#checkFull(length)
    return true
  }

  #checkFull(batchBytes: number): void {
    this.#isFull =
      this.bytes + batchBytes > this.#maxBytes && this.bytes >= Math.max(skipBytes, this.#maxBytes / 2)
  }
}

function openCursor(context: RequestContext, partition: FetchPartition): Cursor {
  const { fetchOffset: offset } = partition
  const led = ledReplica(context, partition)
  const isOutOfRange =
    led.error === undefined && !(offset >= led.replica.log.startOffset && offset <= led.replica.log.endOffset)
  const state = isOutOfRange ? outOfRange(led, offset) : led
  return { partition, state, offset, bytes: 0, batches: [], emptyBatch: undefined, aborts: noAborts }
}

function outOfRange({ replica: { name, log } }: LedReplica, offset: Offset): PartitionFailure {
  const message = `offset ${offset} is outside the range [${log.startOffset}, ${log.endOffset}] of ${name}`
  return failure('OFFSET_OUT_OF_RANGE', message)
}
