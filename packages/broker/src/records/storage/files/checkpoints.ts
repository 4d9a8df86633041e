import { forEach, Serial } from '../../../serial.ts'
import type { LogContext, StoredLog } from './stored-log.ts'
import { logsAtOnce } from './tuning.ts'
import type { WriteBehind } from './write-behind.ts'

/** How far a checkpoint has come. The journal, which is its only waiter, fills in step with it. */
export class Progress {
  /** The logs of the checkpoint. */
  total = 0
  #begun = 0
  #waiter: { readonly share: number; readonly resolve: () => void } | undefined

  /** A promise until the checkpoint has begun with this share of its logs, which is at most 1, or has ended. */
  reached(share: number): Promise<void> | undefined {
    if (this.#begun >= share * this.total) return undefined
    return new Promise((resolve) => (this.#waiter = { share, resolve }))
  }

  advance(): void {
    this.#begun++
    if (this.#waiter !== undefined && this.#begun >= this.#waiter.share * this.total) this.#waiter.resolve()
  }
}

/** What {@link Checkpoints} needs from its storage. */
export interface CheckpointContext extends Pick<LogContext, 'catalog' | 'openFiles'> {
  readonly writeBehind: WriteBehind
  readonly throwIfFailed: () => void
  /** Receives the failure of one log. */
  readonly onError: (error: unknown) => void
}

/** Makes changes durable outside the journal: it syncs the logs that have changed, and commits them to the catalog. */
export class Checkpoints {
  /** Logs with changes that the catalog lacks, oldest change first. */
  readonly changed = new Set<StoredLog>()
  /** While set, a checkpoint begins with no further log. */
  isAbandoned = false
  readonly #context: CheckpointContext
  /** A second checkpoint would release the journal without the logs that the first has taken. */
  readonly #serial = new Serial()

  constructor(context: CheckpointContext) {
    this.#context = context
  }

  /**
   * Covers all changes before `sequence`. With `isClosing`, it also records that the journal is not needed.
   *
   * @returns false if it was abandoned. The catalog then has the logs that were synced, and still needs the same part of the journal
   */
  run(sequence: number, { isClosing = false, progress = new Progress() } = {}): Promise<boolean> {
    return this.#serial.run(async () => {
      const { catalog, openFiles, throwIfFailed } = this.#context
      throwIfFailed()
      const logs = [...this.changed]
      this.changed.clear()
      progress.total = logs.length
      let isComplete = true
      await forEach(logs, logsAtOnce(logs.length), async (log) => {
        progress.advance()
        if (!this.isAbandoned) return this.#settle(log)
        isComplete = false
        this.changed.add(log)
      })
      // A failed close counts as a failed sync.
      await openFiles.release([])
      throwIfFailed()
      await (isComplete ? catalog.commit(sequence, isClosing) : catalog.commit())
      return isComplete
    })
  }

  async #settle(log: StoredLog): Promise<void> {
    const { writeBehind, onError, throwIfFailed } = this.#context
    try {
      await writeBehind.flushedBy(log, () => log.settle())
    } catch (error) {
      this.changed.add(log)
      onError(error)
      throwIfFailed()
      throw error
    }
  }
}
