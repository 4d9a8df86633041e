import { limitRepeats, raceSignal } from '@quorate/base'
import { currentGeneration } from '../../protocol/history/history-state.ts'
import { purgeCommand } from '../../protocol/history/purge-messages.ts'
import type { PurgeState } from '../../protocol/history/purge-state.ts'
import { failure, type Reply } from '../../protocol/reply.ts'
import { StoreError } from '../../errors.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { HistoryKeeper } from '../rewrite/history-keeper.ts'
import type { MarkWriter } from '../rewrite/mark-writer.ts'
import { maxErasedBytes } from '../leader/eraser.ts'
import type { StoreNodeOptions } from '../node-options.ts'
import { awaitPurge } from './await-purge.ts'
import { LocalPurge, type LocalPurgeOptions } from './local-purge.ts'
import { PurgeLeader } from './purge-leader.ts'

/** Dependencies of {@link Purges}. */
export interface PurgesOptions
  extends
    StoreNodeOptions<any>,
    Pick<LocalPurgeOptions, 'replica' | 'tables' | 'caller' | 'barrier' | 'meter'> {
  /** Why the store has ended, if it has. */
  readonly ended: () => StoreError | undefined
}

/** The default of the option `purgeAfterMs`. */
export const defaultPurgeAfterMs = 86_400_000

/** The purges on one node: those that it calls for, those that it leads, and its own part in each. */
export class Purges {
  /** Absent on a node without a disk. */
  readonly local: LocalPurge | undefined
  readonly #options: PurgesOptions
  readonly #indexer: Indexer | undefined
  readonly #closed: AbortSignal
  #leader: PurgeLeader | undefined
  /** The size of this node's last snapshot. */
  #snapshotBytes = 0

  constructor(options: PurgesOptions, indexer: Indexer | undefined, closed: AbortSignal) {
    const [logger, isLeader] = [limitRepeats(options.logger, options.clock), () => this.#leader !== undefined]
    this.#options = options
    this.#indexer = indexer
    this.#closed = closed
    this.local = indexer && new LocalPurge({ ...options, indexer, isLeader, logger, signal: closed })
  }

  get state(): PurgeState | undefined {
    return this.#options.replica.purge
  }

  /** See `Store.purge`. */
  async purge(signal: AbortSignal | undefined): Promise<void> {
    const { ordering, caller, barrier, clock, ended } = this.#options
    await awaitPurge(caller, clock, signal)
    if (ordering.members !== undefined) return
    // A shared log has no members, so its leader does not wait for the index of this process.
    await barrier(signal)
    await raceSignal(this.#options.tables.purged(), signal).catch((error: unknown) =>
      Promise.reject(ended() ?? error),
    )
    await this.local
      ?.untilIndexIsPurged(signal ? AbortSignal.any([signal, this.#closed]) : this.#closed)
      .catch((error: unknown) => Promise.reject(ended() ?? error))
  }

  /** `term` is given if this node leads. */
  leadership(term: { readonly marks: MarkWriter; readonly keeper: HistoryKeeper } | undefined): void {
    this.#leader = term && new PurgeLeader({ ...this.#options, ...term })
    this.local?.changed()
  }

  /** On the leader, handles the input of {@link purgeCommand}. */
  async answer(input: Uint8Array): Promise<Reply> {
    if (this.#leader !== undefined) return this.#leader.answer(input)
    return failure(
      purgeCommand,
      new StoreError('STORE_PURGE_UNSUPPORTED', 'the leader has no place for an index'),
    )
  }

  /** On the leader, begins a purge or sheds the log, if either is due. */
  async beginIfDue(): Promise<void> {
    if (this.#isPurgeDue) await this.#leader?.begin('purge')
    else if (this.#isSheddingDue) await this.#leader?.begin('shed')
  }

  /** Passes on the pieces of a snapshot, and notes their size. */
  async *measured(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    let bytes = 0
    for await (const piece of pieces) {
      bytes += piece.length
      yield piece
    }
    this.#snapshotBytes = bytes
  }

  /** An erasure has waited long enough, or the erasures take too much memory. */
  get #isPurgeDue(): boolean {
    const { replica, clock, purgeAfterMs = defaultPurgeAfterMs } = this.#options
    const sinceMs = replica.history?.erasure?.unpurgedSinceMs ?? 0
    if (sinceMs === 0) return false
    // A time far ahead comes from a wrong clock.
    const isLate = Math.abs(clock.wallTime() - sinceMs) >= purgeAfterMs
    return isLate || (this.#indexer?.index?.erased.bytes ?? 0) > maxErasedBytes / 2
  }

  /** Shedding copies the events and takes snapshots, so it waits until it frees at least as much as that writes. */
  get #isSheddingDue(): boolean {
    const { replica, shedAboveBytes = Infinity } = this.#options
    const [{ history, purge }, index] = [replica, this.#indexer?.index]
    if (shedAboveBytes === Infinity || history === undefined || index?.storesTags !== true) return false
    if (this.#indexer?.isNewest !== true || history.generations?.next || this.#leader?.isIdle !== true)
      return false
    // A rewrite of the tags has left a whole copy behind.
    if (currentGeneration(history).position > Math.max(history.position, purge?.ready?.keptFrom ?? 0))
      return true
    const { logBytes, keptBytes } = index.sizes
    return logBytes - keptBytes > Math.max(shedAboveBytes, keptBytes, this.#snapshotBytes)
  }
}
