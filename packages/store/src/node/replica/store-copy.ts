import type { Clock, Random } from '@quorate/base'
import { isCounted, movedId, randomBatchId } from '../../protocol/ancestry.ts'
import {
  type Batch,
  type BatchHeader,
  type BatchId,
  finalBatch,
  noBatch,
  readBatch,
  writeBatch,
} from '../../protocol/batch-codec.ts'
import { StoreError } from '../../errors.ts'
import { type HistoryMark, importMarks, markOf } from '../../protocol/history/batch-history.ts'
import { assertRetainsHistory } from '../../protocol/history/history-state.ts'
import type { Follower, Leadership, OrderedBatch, Ordering } from '../../protocol/ordering.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { type Replicated, writeReplicated } from './snapshot.ts'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import { batchOverheadBytes, piecesOf } from '../../protocol/batch-pieces.ts'
import { appendBytes, batchBytes, payloadBytes } from '../../protocol/frame-limit.ts'

/** Dependencies of a {@link StoreCopy}. */
export interface StoreCopyOptions {
  /** The target. No other node may write to it. */
  readonly ordering: Pick<
    Ordering,
    'follow' | 'append' | 'failed' | 'maxBatchBytes' | 'maxFrameBytes' | 'retainsHistory'
  >
  readonly clock: Clock
  readonly random: Random
  /** The code of every failure. */
  readonly code: 'STORE_COPY_FAILED' | 'STORE_RESTORE_FAILED'
}

/** The last batch in the target's log. */
export type LastBatch = Pick<BatchHeader, 'id' | 'now'>

/** Milliseconds to wait for leadership of the target: longer than it takes to replace a dead leader. */
const takeOverMs = 5_000
/** Bytes that may be appended and not committed. */
const maxSentBytes = 8_388_608
/** Bytes of the source's writes that may queue up while its state is copied. */
const maxWaitingBytes = 268_435_456
/** Milliseconds that the copy may lag when the source ends. Commands wait that long. */
const maxLagMs = 100

/**
 * Replaces the state in a log backend: it appends a permanent history, if there is one, a snapshot, and then any batches that the source commits meanwhile.
 *
 * The target's node follows the log from the start, and learns that it leads only at `finish`.
 */
export class StoreCopy {
  readonly #options: StoreCopyOptions
  readonly #bytes = new ByteWriter(65_536)
  #follower: Follower | undefined
  #leadership: Leadership | undefined
  #phase: 'waiting' | 'writing' | 'finished' = 'waiting'
  /** Appended and not committed, in order. */
  readonly #sent: { readonly id: BatchId; readonly bytes: number }[] = []
  #sentBytes = 0
  #waitingBytes = 0
  #sentCount = 0
  #lastId = noBatch
  #now = 0
  /** The target has spans, which must hold every later batch of the source. */
  #hasSpans = false
  #failure: StoreError | undefined
  #changed = Promise.withResolvers<void>()
  /** Serializes the writes. */
  #writing: Promise<void> = Promise.resolve()

  constructor(options: StoreCopyOptions) {
    this.#options = options
    void options.ordering.failed.then((cause) => this.#fail(`its log failed: ${cause.message}`, cause))
  }

  /** Whether this node leads the target. @throws if the copy has failed */
  get isLeader(): boolean {
    this.#assertHealthy()
    return this.#leadership?.isOwn === true
  }

  /** Makes `follower` follow the target. */
  follow(follower: Follower): Promise<void> {
    this.#follower = follower
    return this.#options.ordering.follow({
      ...follower,
      apply: (batches) => {
        follower.apply(batches)
        if (this.#phase === 'writing') this.#committed(batches)
      },
      leadership: (leadership) => this.#onLeadership(leadership),
    })
  }

  /** Resolves when this node leads the target. @throws if another node keeps the leadership */
  async leads(): Promise<void> {
    const { clock } = this.#options
    const cancel = clock.setTimer(takeOverMs, () =>
      this.#fail('another process is its leader. Stop that process'),
    )
    try {
      while (!this.isLeader) await this.#next()
    } finally {
      cancel()
    }
  }

  /** Starts writing after the batch `after`, the last in the target's log. */
  begin(after: LastBatch): void {
    this.#phase = 'writing'
    this.#lastId = after.id
    this.#now = after.now
    if (after.id === finalBatch) this.#fail('its store has moved elsewhere')
  }

  /** Starts a new permanent history in the target. @throws STORE_HISTORY_UNSUPPORTED */
  beginHistory(storesTags: boolean): void {
    assertRetainsHistory(this.#options.ordering)
    this.#enqueue(() => this.#writeMark(markOf('begin-copy'), storesTags ? new Uint8Array() : undefined))
  }

  /** Queues entries of that history, each piece with whole entries. */
  addHistory(pieces: AsyncIterable<Uint8Array>): void {
    this.#enqueue(async () => {
      for await (const piece of pieces)
        for (const mark of importMarks(piece, this.#maxBatchBytes)) await this.#writeMark(mark)
    })
  }

  /** Queues a snapshot of `replicated`, which may change after the call. `now` is the timestamp of its batches. */
  addState(engine: Machine, replicated: Replicated, now: number, records?: AsyncIterable<Uint8Array>): void {
    const contents = writeReplicated(engine, { ...replicated, purge: undefined }, records)
    this.#hasSpans = (replicated.spans?.length ?? 0) > 0
    const mark = replicated.history && markOf('resume', replicated.state.offset)
    this.#enqueue(() => this.#writeState(contents, Math.max(now, this.#now), mark))
  }

  /** Queues batches that the source has committed. */
  add(batches: readonly OrderedBatch[]): void {
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
    this.#waitingBytes += bytes
    if (this.#waitingBytes > maxWaitingBytes) this.#fail('it cannot keep up with the writes to the source')
    this.#enqueue(async () => {
      for (const each of batches) {
        const batch = readBatch(each.bytes)
        const { kind } = batch.history?.mark ?? {}
        if (kind === 'begin' || kind === 'resume')
          this.#fail(
            'the source is switching on permanent history, or advancing its offsets. Try again afterwards',
          )
        if (batch.id === finalBatch) continue
        this.#hasSpans ||= isCounted(batch.id)
        const id = this.#hasSpans ? movedId(batch.id) : undefined
        // The target has its own members, and rewrites its own history. Of a step of a rewrite, it needs only the id.
        if (kind === undefined || kind === 'erase')
          await this.#writeInPieces(
            { ...batch, announced: batch.announced.filter(({ nodeId }) => nodeId === recordedSchemaId) },
            each.bytes.length,
            id,
          )
        else if (id !== undefined) await this.#write(emptyBatch(batch.now), id)
      }
      this.#waitingBytes -= bytes
    })
  }

  /** Resolves when everything queued before the call is committed. */
  async written(): Promise<void> {
    await this.#writing
    const count = this.#sentCount
    while (this.#sentCount - this.#sent.length < count) await this.#next()
    this.#assertHealthy()
  }

  /** Resolves when the target's node takes more batches: after a state, when it has written the disk tables. */
  async ready(): Promise<void> {
    for (let pause = this.#follower?.ready?.(); pause !== undefined; pause = this.#follower?.ready?.())
      await pause
  }

  /** Resolves when the target is close behind the source. */
  async caughtUp(): Promise<void> {
    const { clock } = this.#options
    for (let lagMs = Infinity; lagMs > maxLagMs;) {
      const sinceMs = clock.now()
      await this.written()
      lagMs = clock.now() - sinceMs
    }
  }

  /** Hands leadership to the follower, which may execute commands from now on. */
  finish(): void {
    this.#phase = 'finished'
    if (this.#leadership !== undefined) this.#follower?.leadership(this.#leadership)
  }

  /** The error for a target that cannot be written because of `reason`. */
  error(reason: string, cause?: Error): StoreError {
    return new StoreError(this.#options.code, `cannot write to the target: ${reason}`, {}, cause && { cause })
  }

  #enqueue(write: () => Promise<void>): void {
    this.#writing = this.#writing.then(write)
    // `written` reports the failure.
    this.#writing.catch(() => undefined)
  }

  get #maxBatchBytes(): number {
    return batchBytes(this.#options.ordering)
  }

  #writeMark(mark: HistoryMark, tags?: Uint8Array): Promise<void> {
    return this.#write({ ...emptyBatch(this.#now), history: { mark, metadata: [], receipts: [], tags } })
  }

  async #writeState(
    contents: AsyncIterable<Uint8Array>,
    now: number,
    mark: HistoryMark | undefined,
  ): Promise<void> {
    const maxBatchBytes = this.#maxBatchBytes
    const header = { id: noBatch, previous: noBatch, now, replaces: true, answered: [], announced: [] }
    let continues = false
    for await (const piece of contents) {
      for (let from = 0; from < piece.length; from += maxBatchBytes) {
        const records = piece.subarray(from, from + maxBatchBytes)
        await this.#write({ ...header, continues, isContinued: true, records })
        // Committed alone, so that a crash in a large first write cannot leave a store that looks new and empty.
        if (!continues) while (this.#sent.length > 0) await this.#next()
        continues = true
      }
    }
    const history = mark && { mark, metadata: [], receipts: [] }
    await this.#write({ ...header, continues, isContinued: false, records: new Uint8Array(), history })
  }

  /** The source's batch of `bytes` may exceed a frame or an entry of the target. The last piece gets `id`. */
  async #writeInPieces(batch: Batch, bytes: number, id: BatchId | undefined): Promise<void> {
    const { ordering } = this.#options
    const excess =
      bytes + batchOverheadBytes - Math.min(payloadBytes(ordering.maxFrameBytes), appendBytes(ordering))
    if (excess <= 0) return this.#write(batch, id)
    const { records, history } = batch
    const lastBytes = records.length + (history?.tags?.length ?? 0) - excess
    for (const piece of piecesOf(batch, records, history?.tags, this.#maxBatchBytes, lastBytes)) {
      const continues = batch.continues || piece.continues
      const isContinued = batch.isContinued || piece.isContinued
      await this.#write({ ...batch, ...piece, continues, isContinued }, piece.isContinued ? undefined : id)
    }
  }

  /** Appends a batch after the last one, under a new id. */
  async #write(batch: Batch, id: BatchId = randomBatchId(this.#options.random)): Promise<void> {
    while (this.#sentBytes > maxSentBytes) await this.#next()
    // A backend applies this node's own batches without asking.
    await this.ready()
    this.#assertHealthy()
    this.#bytes.length = 0
    writeBatch(this.#bytes, { ...batch, id, previous: this.#lastId })
    const { ordering } = this.#options
    const maxBytes = appendBytes(ordering)
    if (this.#bytes.length > maxBytes)
      this.#fail(`a batch has ${this.#bytes.length} bytes, and its log's maxEntryBytes allows ${maxBytes}`)
    else if (!ordering.append(this.#bytes.written())) this.#fail('its log refused a batch')
    this.#lastId = id
    this.#sent.push({ id, bytes: this.#bytes.length })
    this.#sentBytes += this.#bytes.length
    this.#sentCount += 1
    this.#assertHealthy()
  }

  #committed(batches: readonly OrderedBatch[]): void {
    for (const { bytes } of batches) {
      const sent = this.#sent.shift()
      if (sent?.id === readBatch(bytes).id) this.#sentBytes -= sent.bytes
      else this.#fail('another process writes to it')
    }
    this.#wake()
  }

  #onLeadership(leadership: Leadership): void {
    // A new term drops what is not committed, even if this node leads it.
    const hasLostBatches = leadership.term !== this.#leadership?.term && this.#sent.length > 0
    this.#leadership = leadership
    if (this.#phase === 'finished') this.#follower?.leadership(leadership)
    else if (this.#phase === 'writing' && (!leadership.isOwn || hasLostBatches))
      this.#fail('its leadership changed during the write. Stop other processes that use it, and try again')
    this.#wake()
  }

  /** Resolves at the next commit or leadership change. */
  async #next(): Promise<void> {
    this.#assertHealthy()
    await this.#changed.promise
    this.#assertHealthy()
  }

  #fail(reason: string, cause?: Error): void {
    this.#failure ??= this.error(reason, cause)
    this.#wake()
  }

  #wake(): void {
    this.#changed.resolve()
    this.#changed = Promise.withResolvers()
  }

  #assertHealthy(): void {
    if (this.#failure !== undefined) throw this.#failure
  }
}

function emptyBatch(now: number): Batch {
  const header = { id: noBatch, previous: noBatch, now, continues: false, isContinued: false }
  return { ...header, records: new Uint8Array(), answered: [], announced: [] }
}
