import type { Random } from '@quorate/base'
import { currentGeneration, type Generation, type HistoryState } from '../protocol/history/history-state.ts'
import { type SavedRegistry, TypeRegistry } from '../protocol/history/type-registry.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import { noTagger, type Taggers, type TypeId } from '../state-machine/events/taggers.ts'
import type { IndexContents } from './contents.ts'
import { EventIndex } from './event-index.ts'
import { LogCursor, type OnEvent, type Progress } from './log-cursor.ts'

/** What each flush stores about the index as a whole. */
interface Saved {
  readonly progress: Progress
  readonly historyId?: number
  readonly storesTags?: boolean
  readonly registry?: SavedRegistry
  readonly sizes?: EventIndex['sizes']
  /** See `ErasedEvents.first`. */
  readonly firstErasure?: number | undefined
  /** Release 0.4 stored this in place of the three before: `EventCatalog.fingerprints` of its definition. */
  readonly fingerprints?: EventCatalog['fingerprints']
}

/** What an index needs from its node. */
export interface IndexContext {
  readonly catalog: EventCatalog
  /** They tag the events of a history that stores no tags. */
  readonly taggers: Taggers
  /** The names of all events in the recorded schema. */
  readonly recordedNames: () => ReadonlyMap<TypeId, string>
  readonly random: Random
  readonly onEvent?: OnEvent | undefined
}

/** An index with its position in the log. */
export class OpenIndex {
  readonly index: EventIndex
  readonly cursor: LogCursor
  readonly historyId: number
  readonly #contents: IndexContents
  #flushed: Progress
  #flushing: Promise<void> = Promise.resolve()

  /** The index in `contents`; undefined if it is empty, or of no use for `history`. @throws IndexDamagedError */
  static stored(
    contents: IndexContents,
    history: HistoryState,
    context: IndexContext,
  ): OpenIndex | undefined {
    const index = new EventIndex(contents)
    const saved = contents.saved as Saved | undefined
    if (saved === undefined || (saved.historyId ?? saved.progress.begin.id) !== history.id) return undefined
    const registry = saved.registry ? new TypeRegistry(saved.registry) : adopted(index, saved, context)
    if (registry === undefined) return undefined
    index.registry = registry
    index.sizes = { ...index.sizes, ...saved.sizes }
    if (saved.firstErasure !== undefined)
      index.loadErasures(saved.firstErasure, (record) => context.catalog.typeIdOf(record))
    return new OpenIndex(contents, index, context, { ...saved, historyId: history.id })
  }

  /** A new index of `generation` in the empty `contents`. */
  static empty(
    contents: IndexContents,
    history: HistoryState,
    generation: Generation,
    context: IndexContext,
  ): OpenIndex {
    const storesTags =
      generation.id !== currentGeneration(history).id || history.generations?.current !== undefined
    const saved = { progress: LogCursor.start(generation), historyId: history.id, storesTags }
    return new OpenIndex(contents, new EventIndex(contents), context, saved)
  }

  private constructor(
    contents: IndexContents,
    index: EventIndex,
    context: IndexContext,
    saved: Saved & { readonly historyId: number },
  ) {
    const { progress, historyId, storesTags = false } = saved
    index.storesTags = storesTags
    // Tags that a node derives are its own, so what a caller has compared here holds nowhere else.
    index.generation = storesTags ? progress.begin.id : 1 + Math.floor(context.random() * 2 ** 52)
    if (!storesTags) linkByName(index.registry, context)
    this.index = index
    this.cursor = new LogCursor(index, context, progress, progress.begin.id !== historyId)
    this.historyId = historyId
    this.#contents = contents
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

  /** After one failure, every later call fails: the disk could acknowledge and then lose a write. */
  flush(): Promise<void> {
    return (this.#flushing = this.#flushing.then(() => {
      // A batch that was half added must not be stored, because it is read again.
      if (this.cursor.isBroken) throw new Error('the index has an incomplete batch')
      const { historyId, index } = this
      const progress = (this.#flushed = this.cursor.progress)
      const registry = index.registry.toJSON()
      return this.#contents.flush({
        progress,
        historyId,
        storesTags: index.storesTags,
        registry,
        sizes: { ...index.sizes },
        firstErasure: index.erased.first || undefined,
      } satisfies Saved)
    }))
  }

  async close(): Promise<void> {
    // The caller of that flush has reported its failure.
    await this.#flushing.catch(() => undefined)
    await this.#contents.close()
  }
}

/** Links the record ids of this definition, and those that a history without stored tags shows only by their equal names. */
export function linkByName(
  registry: TypeRegistry,
  { catalog, recordedNames }: Pick<IndexContext, 'catalog' | 'recordedNames'>,
): void {
  for (const group of catalog.links) registry.link(group)
  for (const [typeId, name] of recordedNames())
    if (!catalog.taggers.has(typeId)) registry.link([typeId, ...(catalog.typeIdsOf(name) ?? [])])
}

/** The registry for an index of release 0.4; undefined if that has listed events under no tag because it did not know them. */
function adopted(
  index: EventIndex,
  { fingerprints = {} }: Saved,
  context: IndexContext,
): TypeRegistry | undefined {
  const { catalog, taggers, recordedNames } = context
  const own = catalog.fingerprints
  const registry = new TypeRegistry()
  for (const typeId of new Set([
    ...taggers.keys(),
    ...Object.keys(fingerprints),
    ...recordedNames().keys(),
  ])) {
    const last = index.lastOf(typeId)
    if (last === 0) continue
    if (!taggers.has(typeId) && fingerprints[typeId] === undefined) return undefined
    const tagger = fingerprints[typeId] === own[typeId] ? taggers.get(typeId) : undefined
    registry.written(typeId, tagger ?? noTagger, last)
  }
  return registry
}
