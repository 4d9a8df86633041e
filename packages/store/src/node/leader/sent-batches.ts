import { firstCountedId, randomBatchId } from '../../protocol/ancestry.ts'
import { type BatchId, writeBatch } from '../../protocol/batch-codec.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Piece } from '../../protocol/batch-pieces.ts'
import type { ExecutedBatch } from './executed-batch.ts'
import type { CommandExecutorOptions } from './executor-options.ts'
import type { Folded } from '../replica/folded.ts'

/** A batch that was appended and is not committed yet. */
interface SentBatch {
  readonly id: BatchId
  /** Absent if the transaction continues in the next batch. */
  readonly executed: ExecutedBatch | undefined
  /** Created on demand, when a caller waits for the batch itself. */
  outcome?: { readonly promise: Promise<void>; resolve(): void }
}

/** Appends a leader's batches to the log, each linked to the one before, and tracks them until they are committed. */
export class SentBatches {
  readonly #options: Pick<CommandExecutorOptions, 'ordering' | 'random'>
  readonly #sent: SentBatch[] = []
  readonly #bytes = new ByteWriter(65_536)
  #last: Folded['last']
  #countsIds = false
  /** It never goes back, so the id of a void batch is not used again. */
  #nextId: BatchId | undefined

  constructor(options: Pick<CommandExecutorOptions, 'ordering' | 'random'>, last: Folded['last']) {
    this.#options = options
    this.#last = last
  }

  /** The last batch of the log, committed or not. */
  get last(): Folded['last'] {
    return this.#last
  }

  /** The last uncommitted one that ends a transaction. Later ones may be the start of one whose rest the backend refused. */
  get lastExecuted(): ExecutedBatch | undefined {
    return this.#sent.findLast(({ executed }) => executed !== undefined)?.executed
  }

  /** Gives the following batches consecutive ids, so that the log remembers them in one span. */
  countIds(): void {
    this.#countsIds = true
  }

  /** @returns false if the backend refuses it */
  append(piece: Piece, executed: ExecutedBatch, id: BatchId = this.#idFor(piece, executed)): boolean {
    const header = { id, previous: this.#last.id, now: executed.now }
    this.#bytes.length = 0
    writeBatch(this.#bytes, { ...header, ...piece })
    if (!this.#options.ordering.append(this.#bytes.written())) return false
    if (id === this.#nextId) this.#nextId += 1
    this.#last = header
    this.#sent.push({ id, executed: piece.isContinued ? undefined : executed })
    return true
  }

  /** The batch `id` was committed. @returns undefined if another node wrote it */
  committed(id: BatchId): Pick<SentBatch, 'executed'> | undefined {
    const batch = this.#sent[0]?.id === id ? this.#sent.shift() : undefined
    batch?.outcome?.resolve()
    return batch
  }

  /** Resolves when every batch appended so far is committed or void. */
  async drained(): Promise<void> {
    const last = this.#sent.at(-1)
    if (last !== undefined) await (last.outcome ??= Promise.withResolvers()).promise
  }

  /** Voids the uncommitted batches. The next one follows `last`. */
  restart(last: Folded['last']): void {
    for (const { outcome } of this.#sent.splice(0)) outcome?.resolve()
    this.#last = last
  }

  #idFor({ records }: Piece, { now }: ExecutedBatch): BatchId {
    const { random } = this.#options
    if (!this.#countsIds) return randomBatchId(random)
    return (this.#nextId ??= firstCountedId(random, { previous: this.#last.id, now }, records))
  }
}
