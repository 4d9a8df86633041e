import type { Clock, Random } from '@quorate/base'
import type { EventEntry, ReceiptEntry } from '../../protocol/history/history-entry.ts'
import type { Query } from '../../protocol/history/query.ts'
import type { TagList } from '../../protocol/history/tag-list.ts'
import { fileIds } from '../../sorted-files/files.ts'
import { readManifest } from '../../sorted-files/manifest.ts'
import type { Entry } from '../../sorted-files/page.ts'
import { SortedFiles } from '../../sorted-files/sorted-files.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'
import type { Found, IndexContents, SearchRange } from '../contents.ts'
import { IndexDamagedError, type IndexDirectory, type IndexTuning } from '../storage.ts'
import { CheckpointFiles, type SavedCheckpoint } from './checkpoint-files.ts'
import { EventFiles } from './event-files.ts'
import { noFrames, type SavedFrames } from './frame-files.ts'
import { PostingCursor, type PostingSource } from './posting-cursor.ts'
import { lastPositionOf, PostingEntries, termBytes, termOf } from './posting-entries.ts'
import { noReceipts, ReceiptFiles, type SavedReceipts } from './receipt-files.ts'
import { RecentPostings } from './recent-postings.ts'
import { isOfReceipts, newTerms, type SavedTerms, Terms } from './terms.ts'

/** Dependencies of {@link FileContents}. */
export interface FileContentsOptions {
  readonly catalog: Pick<EventCatalog, 'typeIdOf' | 'tagsOf'>
  readonly clock: Clock
  readonly random: Random
  /** Work in the background has failed. Unless that is damage, the index remains usable. */
  readonly onError: (error: unknown) => void
}

/** What the manifest of an index stores beside its sorted files. */
interface State {
  readonly version: number
  readonly terms: SavedTerms
  readonly events: SavedFrames
  readonly receipts: SavedReceipts
  readonly checkpoints: readonly SavedCheckpoint[]
  /** The sorted files list the frames before these positions. An opening lists the others again. */
  readonly sorted: { readonly events: number; readonly receipts: number }
  readonly lastOffset: number
  readonly hasUnknownTags: boolean
  readonly progress?: unknown
}

/** Versions 1 and 2 are key-value databases. */
const version = 3
const defaults: IndexTuning = {
  postingsPerFile: 200_000,
  segmentBytes: 16_777_216,
  cacheBytes: 16_777_216,
  hashBits: 46,
}
/** A close writes the recent postings if they are this share of a file, so that the next start is quick. */
const closingShare = 1 / 32
const frameFileName = /^(events|receipts|checkpoint)-/

/** An index in files: events and receipts in append-only files, and their postings in sorted files. Adding to it reads nothing. */
export class FileContents implements IndexContents {
  readonly saved: unknown
  readonly checkpoints: CheckpointFiles
  hasUnknownTags: boolean
  readonly #directory: IndexDirectory
  readonly #options: FileContentsOptions
  readonly #tuning: IndexTuning
  readonly #sorted: SortedFiles<State>
  readonly #terms: Terms
  readonly #events: EventFiles
  readonly #receipts: ReceiptFiles
  #recent = new RecentPostings()
  /** The postings that are being written to a sorted file. */
  #frozen: RecentPostings | undefined
  /** Undefined while a flush runs, and after one has failed. */
  #flushed: State | undefined
  #lastOffset: number

  /** What the last flush was given, without opening the rest. @throws IndexDamagedError */
  static async savedIn(directory: IndexDirectory): Promise<unknown> {
    return readManifest<State>(directory, await directory.list())?.state.progress
  }

  /** Deletes what a crash has left behind. @throws IndexDamagedError */
  static async open(directory: IndexDirectory, options: FileContentsOptions): Promise<FileContents> {
    const { random, onError } = options
    const tuning = { ...defaults, ...directory.tuning }
    const sizes = await directory.list()
    const manifest = readManifest<State>(directory, sizes) ?? { files: [], state: newState(random, tuning) }
    const { state } = manifest
    if (state.version !== version) throw new IndexDamagedError(`it has version ${state.version}`)
    const used = new Set(segmentsOf(state).map(({ name }) => name))
    for (const name of sizes.keys())
      if (frameFileName.test(name) && !used.has(name)) await directory.remove(name)
    const parts = {
      files: directory,
      random,
      onError,
      cache: tuning.cacheBytes,
      prefixBytes: termBytes,
      keeps,
    }
    const sorted = await SortedFiles.open(parts, manifest, sizes)
    try {
      return new FileContents(directory, options, tuning, sorted, state, sizes)
    } catch (error) {
      await sorted.stopMerging()
      throw error
    }
  }

  private constructor(
    directory: IndexDirectory,
    options: FileContentsOptions,
    tuning: IndexTuning,
    sorted: SortedFiles<State>,
    state: State,
    sizes: ReadonlyMap<string, number>,
  ) {
    const frames = {
      files: directory,
      newId: fileIds(options.random, segmentsOf(state)),
      segmentBytes: tuning.segmentBytes,
    }
    this.saved = state.progress
    this.hasUnknownTags = state.hasUnknownTags
    this.checkpoints = new CheckpointFiles(state.checkpoints, frames)
    this.#directory = directory
    this.#options = options
    this.#tuning = tuning
    this.#sorted = sorted
    this.#terms = new Terms(state.terms)
    this.#events = new EventFiles(state.events, this.#terms, options.catalog, frames)
    this.#receipts = new ReceiptFiles(state.receipts, this.#terms, frames)
    this.#flushed = state
    this.#lastOffset = state.lastOffset
    for (const { frames: each } of [this.#events, this.#receipts]) each.verifyEnds(sizes)
    this.#events.replay(state.sorted.events, this.#recent)
    this.#receipts.replay(state.sorted.receipts, this.#recent)
  }

  get reads(): number {
    return this.#sorted.blocks.reads + this.#events.frames.reads + this.#receipts.frames.reads
  }

  get bufferedBytes(): number {
    return this.#events.frames.bufferedBytes + this.#receipts.frames.bufferedBytes
  }

  get receiptCount(): number {
    return this.#receipts.count
  }

  get expired(): IndexContents['expired'] {
    return this.#receipts.expired
  }

  addEvent(event: EventEntry, typeId: TypeId, tags: TagList, storesTags: boolean): void {
    this.#events.add(storesTags ? event : { ...event, commandEnd: undefined }, typeId, tags, this.#recent)
    this.#lastOffset = event.offset
    this.hasUnknownTags ||= tags.areUnknown
  }

  addReceipt(receipt: ReceiptEntry): void {
    this.#receipts.add(receipt, this.#recent)
  }

  search(query: Query, range: SearchRange, storesTags: boolean): Found {
    const { current, blocks } = this.#sorted
    const files = current.filter(({ layout }) => layout.last > range.after && layout.first <= range.until)
    const found = this.#events.search({ sources: this.#withRecent(files), blocks }, query, range)
    return storesTags
      ? found
      : { events: found.events.map((event) => this.#withOwnTags(event)), reached: found.reached }
  }

  lastOf(typeId: TypeId): number {
    const term = this.#terms.type(typeId)
    const sources = this.#withRecent(this.#sorted.current)
    return term === undefined ? 0 : new PostingCursor(sources, term, true).move(this.#lastOffset)
  }

  receipts(after: number, count: number): ReceiptEntry[] {
    return this.#receipts.page(this.#withRecent(this.#sorted.current), after, count)
  }

  receipt(key: Uint8Array): ReceiptEntry | undefined {
    return this.#receipts.find(this.#withRecent(this.#sorted.current), key)
  }

  flush(progress: unknown): Promise<void> {
    return this.#flush(progress, this.#tuning.postingsPerFile)
  }

  async close(): Promise<void> {
    const flushed = this.#flushed
    const least = closingShare * this.#tuning.postingsPerFile
    const isClean = flushed !== undefined && this.bufferedBytes === 0
    try {
      await this.#sorted.stopMerging()
      if (isClean && this.#recent.count >= least) await this.#flush(flushed.progress, least)
    } finally {
      await this.#directory.close()
    }
  }

  /** Everything that the manifest describes is taken before the first `await`, because more is added meanwhile. */
  async #flush(progress: unknown, postingsPerFile: number): Promise<void> {
    const before = this.#flushed
    if (before === undefined) throw new Error('an earlier flush of the index has failed')
    this.#flushed = undefined
    const expired = this.#receipts.expire(this.#options.clock.wallTime())
    const { hasUnknownTags } = this
    const lastOffset = this.#lastOffset
    const known = {
      version,
      terms: this.#terms.saved,
      checkpoints: this.checkpoints.saved,
      lastOffset,
      hasUnknownTags,
      progress,
    }
    if (this.#recent.count >= postingsPerFile) {
      this.#frozen = this.#recent
      this.#recent = new RecentPostings()
    }
    const [events, receipts] = await Promise.all([this.#events.frames.flush(), this.#receipts.flush()])
    const sorted = this.#frozen ? { events: events.end, receipts: receipts.end } : before.sorted
    const state = { ...known, events, receipts, sorted }
    const first = (this.#sorted.current.at(-1)?.layout.last ?? 0) + 1
    await this.#sorted.commit(
      state,
      this.#frozen && { entries: new PostingEntries(this.#frozen), first, last: lastOffset },
    )
    this.#frozen = undefined
    for (const name of expired) await this.#directory.remove(name)
    this.#flushed = state
  }

  #withRecent(files: readonly PostingSource[]): PostingSource[] {
    return this.#frozen ? [...files, this.#frozen, this.#recent] : [...files, this.#recent]
  }

  /** Those of this definition's tags under which the event is listed; undefined if only an earlier definition could tell. */
  #withOwnTags(event: EventEntry): EventEntry {
    const listed = event.tags!
    if (listed[0] === unknownTag) return event
    return {
      ...event,
      tags: this.#options.catalog.tagsOf(event.record)?.filter((tag) => listed.includes(tag)),
    }
  }
}

function newState(random: Random, { hashBits }: IndexTuning): State {
  const terms = newTerms(random, hashBits)
  const sorted = { events: 0, receipts: 0 }
  return {
    version,
    terms,
    events: noFrames,
    receipts: noReceipts,
    checkpoints: [],
    sorted,
    lastOffset: 0,
    hasUnknownTags: false,
  }
}

function segmentsOf({ events, receipts, checkpoints }: State): SavedFrames['segments'] {
  return [events, receipts, ...checkpoints].flatMap(({ segments }) => segments)
}

/** A merge drops the postings of deleted receipts. */
function keeps({ receipts }: State): (entry: Entry) => boolean {
  const start = receipts.segments[0]?.start ?? 0
  return (entry) => start === 0 || !isOfReceipts(termOf(entry)) || lastPositionOf(entry) >= start
}
