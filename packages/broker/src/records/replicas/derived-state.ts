import type { Batch, Offset } from '@quorate/base'
import type { BatchHeader } from '@quorate/kafka-protocol'
import { isDamage } from '../../errors.ts'
import type { Checkpoint } from '../partition/checkpoint.ts'
import { ProducerStates } from '../partition/producer-states.ts'
import type { Abort } from '../partition/transactions.ts'
import type { AbortIndex } from './abort-index.ts'

/** The log that the state is derived from. */
interface SourceLog {
  readonly producers: ProducerStates
  readonly startOffset: Offset
  readonly abortStartOffset: Offset
  readonly highWatermark: Offset
  readonly endOffset: Offset
  scan(from: Offset, to: Offset): AsyncIterable<readonly Batch[]>
}

/** What the state needs from the owner of its log. */
export interface DerivedStateHost {
  readonly log: SourceLog
  readonly index: AbortIndex
  readonly wallTime: () => number
  /** Runs a task as a change of the log. */
  readonly change: (task: () => Promise<void>) => void
  /** Replaces the log's producer state with one that covers its durable batches. */
  readonly adopt: (producers: ProducerStates) => void
}

/** Keeps the producer state and the abort index of a replica consistent with its log. Only `findAborts` may run outside a change. */
export class DerivedState {
  /** Set from when the state is found incomplete until it is rebuilt. */
  isStale = false
  readonly #host: DerivedStateHost

  constructor(host: DerivedStateHost) {
    this.#host = host
  }

  /** Completes the state that the log has taken from its checkpoint. */
  async load({ offset, indexedOffset }: Checkpoint): Promise<void> {
    const { log, index } = this.#host
    const isIndexed = indexedOffset <= log.abortStartOffset || (await index.open(indexedOffset))
    await (isIndexed ? this.#replay(log.producers, offset) : this.rebuild())
  }

  /** Reads the whole log. A leader keeps taking appends meanwhile. */
  async rebuild(): Promise<void> {
    const { log, adopt } = this.#host
    this.isStale = true
    const producers = new ProducerStates({
      ...log.producers.before(log.startOffset),
      aborts: [],
      indexedOffset: 0,
    })
    await this.#replay(producers, log.startOffset)
    adopt(producers)
    this.isStale = false
  }

  /** Moves out of the state what a checkpoint need not hold. */
  async trim({ transactions }: ProducerStates): Promise<void> {
    const { log, index } = this.#host
    transactions.settle(log.highWatermark)
    await index.store(transactions, log.abortStartOffset, log.highWatermark).catch((error: unknown) => {
      if (!isDamage(error)) throw error
      this.#damaged()
    })
  }

  /** See {@link AbortIndex.find}. After it has found damage, it fails until the index is rebuilt. */
  async findAborts(headers: readonly BatchHeader[]): Promise<Map<BatchHeader, Abort>> {
    const { log, index } = this.#host
    if (this.isStale) throw new Error('the index of aborted transactions is being rebuilt')
    try {
      return await index.find(log.producers.transactions, headers, log.abortStartOffset)
    } catch (error) {
      if (isDamage(error)) this.#damaged()
      throw error
    }
  }

  close(): Promise<void> {
    return this.#host.index.close()
  }

  async #replay(producers: ProducerStates, from: Offset): Promise<void> {
    const { log, wallTime } = this.#host
    for await (const batches of log.scan(from, log.endOffset)) {
      for (const { payload } of batches) producers.replay(payload, wallTime())
      await this.trim(producers)
    }
  }

  #damaged(): void {
    if (!this.isStale) this.#host.change(() => this.rebuild())
    this.isStale = true
  }
}
