import { limitRepeats, raceSignal } from '@quorate/base/internal'
import { purgeCommand } from '../../protocol/history/purge-messages.ts'
import { failure, type Reply } from '../../protocol/reply.ts'
import { StoreError } from '../../errors.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { HistoryKeeper, TermPurges } from '../rewrite/history-keeper.ts'
import type { MarkWriter } from '../rewrite/mark-writer.ts'
import type { PartOptions } from '../node-options.ts'
import { awaitPurge } from '../../client/calls/await-purge.ts'
import { LocalPurge, type LocalPurgeOptions } from './local-purge.ts'
import { PurgeLeader } from './purge-leader.ts'

/** Dependencies of {@link Purges}. */
export interface PurgesOptions
  extends
    Pick<
      PartOptions,
      | 'ordering'
      | 'commandTimeoutMs'
      | 'purgeAfterMs'
      | 'shedAboveBytes'
      | 'clock'
      | 'random'
      | 'logger'
      | 'problems'
    >,
    Pick<LocalPurgeOptions, 'replica' | 'tables' | 'caller' | 'barrier' | 'meter'> {
  /** Why the store has ended, if it has. */
  readonly ended: () => StoreError | undefined
}

/** The default of the option `purgeAfterMs`. */
export const defaultPurgeAfterMs = 86_400_000

/**
 * The purges on one node: those that it calls for, those that it leads, and its own part in each. A purge has these steps:
 *
 * 1. The leader appends the mark `purge`, or `shed`.
 * 2. If there is a history, the leader's `HistoryKeeper` copies its events to the end of the log.
 * 3. Each member deletes the log and the snapshots before the mark, its old index, and the deleted rows in its table files.
 * 4. Each member reports that, and the leader appends the mark `purged` for it.
 */
export class Purges {
  /** Absent on a node without a disk. */
  readonly local: LocalPurge | undefined
  readonly #options: PurgesOptions
  readonly #closed = new AbortController()
  #leader: PurgeLeader | undefined
  /** The size of this node's last snapshot. */
  #snapshotBytes = 0

  constructor(options: PurgesOptions, indexer: Indexer | undefined) {
    const logger = limitRepeats(options.logger, options.clock)
    const isLeader = () => this.#leader !== undefined
    this.#options = options
    this.local =
      indexer && new LocalPurge({ ...options, indexer, isLeader, logger, signal: this.#closed.signal })
    options.problems.watch(() => [this.local?.trouble, this.#leader?.trouble])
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
      ?.untilIndexIsPurged(signal ? AbortSignal.any([signal, this.#closed.signal]) : this.#closed.signal)
      .catch((error: unknown) => Promise.reject(ended() ?? error))
  }

  /**
   * Call it when the leadership changes, with `term` if this node leads.
   *
   * @returns what the term's `HistoryKeeper` needs for purges
   */
  leadership(
    term: { readonly marks: MarkWriter; readonly keeper: HistoryKeeper } | undefined,
  ): TermPurges | undefined {
    const { purgeAfterMs = defaultPurgeAfterMs, shedAboveBytes = Infinity } = this.#options
    const leader = (this.#leader = term && new PurgeLeader({ ...this.#options, ...term }))
    this.local?.changed()
    return (
      leader && {
        state: () => ({
          purgeAfterMs,
          shedAboveBytes,
          snapshotBytes: this.#snapshotBytes,
          isLastPurgeOver: leader.isIdle,
        }),
        begin: (kind) => leader.begin(kind),
      }
    )
  }

  close(): void {
    this.#closed.abort()
  }

  /** On the leader, handles the input of {@link purgeCommand}. */
  async answer(input: Uint8Array): Promise<Reply> {
    if (this.#leader !== undefined) return this.#leader.answer(input)
    return failure(
      purgeCommand,
      new StoreError('STORE_PURGE_UNSUPPORTED', 'the leader has no place for an index'),
    )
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
}
