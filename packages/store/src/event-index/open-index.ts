import type { Logger } from '@quorate/base'
import type { HistoryState } from '../protocol/history/history-state.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import { EventIndex } from './event-index.ts'
import { LogCursor, type Progress } from './log-cursor.ts'
import type { IndexPlace, IndexStorage } from './storage.ts'

/** What each flush stores about the index as a whole. */
interface Saved {
  readonly progress: Progress
  /** `EventCatalog.fingerprints` of the definition that indexed the events. */
  readonly fingerprints: EventCatalog['fingerprints']
}

/** Options of {@link openIndex}. */
export interface OpenIndexOptions {
  readonly place: IndexPlace
  readonly catalog: EventCatalog
  readonly history: HistoryState
  /** Discards the stored index unread. */
  readonly isDamaged: boolean
  readonly onRebuild: () => void
  readonly logger: Logger
}

/** Opens the stored index, or an empty one if that is of another history or has other tags. @throws IndexDamagedError */
export async function openIndex(options: OpenIndexOptions): Promise<OpenIndex> {
  const { place, catalog, history, isDamaged, onRebuild, logger } = options
  const storage = await place.open(isDamaged)
  let reason: string | undefined
  try {
    const index = new EventIndex(storage, catalog)
    const saved = index.saved as Saved | undefined
    reason = saved && outdatedBy(index, saved, options)
    if (isDamaged) onRebuild()
    if (reason === undefined)
      return new OpenIndex(storage, index, catalog, saved?.progress ?? LogCursor.start(history))
  } catch (error) {
    await storage.close()
    throw error
  }
  await storage.close()
  logger.info({}, `indexing all events again, because ${reason}`)
  return openIndex({ ...options, isDamaged: true })
}

function outdatedBy(
  index: EventIndex,
  saved: Saved,
  { catalog, history }: OpenIndexOptions,
): string | undefined {
  if (saved.progress.begin.id !== history.id) return 'the index is of another history'
  const { fingerprints } = catalog
  // A function can also change through what it calls, which its fingerprint may not show.
  const changed = Object.keys({ ...saved.fingerprints, ...fingerprints }).find(
    (id) => index.hasEventsOf(id) && (saved.fingerprints[id] !== fingerprints[id] || !index.hasSameTags(id)),
  )
  return changed && `the tags of ${catalog.nameOf(changed)} have changed`
}

/** An index with its position in the log. */
export class OpenIndex {
  readonly index: EventIndex
  readonly cursor: LogCursor
  readonly historyId: number
  readonly #storage: IndexStorage
  readonly #fingerprints: Saved['fingerprints']
  #flushed: Progress
  #flushing: Promise<void> = Promise.resolve()

  constructor(storage: IndexStorage, index: EventIndex, catalog: EventCatalog, progress: Progress) {
    this.index = index
    this.cursor = new LogCursor(index, catalog, progress)
    this.historyId = progress.begin.id
    this.#storage = storage
    this.#fingerprints = catalog.fingerprints
    this.#flushed = progress
  }

  /** The index has every event up to this offset; -1 while the earlier events are being imported. */
  get offset(): number {
    const { isImporting, last } = this.cursor.progress
    return isImporting ? -1 : last.offset
  }

  get isDirty(): boolean {
    return this.cursor.progress !== this.#flushed
  }

  /** After one failure, every later call fails: LevelDB could acknowledge and then lose a write. */
  flush(): Promise<void> {
    return (this.#flushing = this.#flushing.then(() => {
      // A batch that was half added must not be stored, because it is read again.
      if (this.cursor.isBroken) throw new Error('the index has an incomplete batch')
      this.#flushed = this.cursor.progress
      return this.index.flush({ progress: this.#flushed, fingerprints: this.#fingerprints } satisfies Saved)
    }))
  }

  async close(): Promise<void> {
    // The caller of that flush has reported its failure.
    await this.#flushing.catch(() => undefined)
    await this.#storage.close()
  }
}
