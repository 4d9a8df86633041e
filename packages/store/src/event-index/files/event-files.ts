import { type EventEntry, readEntry, writeEventUntilTags } from '../../protocol/history/history-entry.ts'
import { type Filter, matches, type Query } from '../../protocol/history/query.ts'
import { hasText, TagList } from '../../protocol/history/tag-list.ts'
import { VarintReader } from '../../schema/bytes/varint.ts'
import type { BlockReader } from '../../sorted-files/block-reader.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { type Found, pageBytes, type SearchRange } from '../contents.ts'
import { type Lists, type Matcher, walk } from '../matcher.ts'
import { IndexDamagedError } from '../storage.ts'
import {
  FrameFiles,
  type FrameFilesOptions,
  maxGapBytes,
  type Place,
  type SavedFrames,
} from './frame-files.ts'
import { PostingCursor, type PostingSource } from './posting-cursor.ts'
import type { RecentPostings } from './recent-postings.ts'
import { allEvents, type Terms } from './terms.ts'

/** An event that the lists have for a query. It may not match, because hashes collide. */
interface Candidate extends Place {
  readonly offset: number
}

/** The postings of a range of offsets, and what counts the reads from their files. */
export interface EventSources {
  readonly sources: readonly PostingSource[]
  readonly blocks: Pick<BlockReader, 'reads'>
}

/** Reads from files after which a search returns. */
const maxReads = 256
/** Most streams are short. Reading this many of their events and checking the types costs less than searching the lists of types. */
const maxUntyped = 32

/** The events of an index, each with the tags under which it is listed. */
export class EventFiles {
  readonly frames: FrameFiles
  readonly #terms: Terms
  readonly #catalog: Pick<EventCatalog, 'typeIdOf'>

  constructor(
    saved: SavedFrames,
    terms: Terms,
    catalog: Pick<EventCatalog, 'typeIdOf'>,
    options: FrameFilesOptions,
  ) {
    this.frames = new FrameFiles('events', saved, options)
    this.#terms = terms
    this.#catalog = catalog
  }

  add(event: EventEntry, typeId: TypeId, tags: TagList, postings: RecentPostings): void {
    const position = this.frames.end
    const out = this.frames.begin()
    writeEventUntilTags(out, event, true)
    out.raw(tags.bytes)
    this.#list(postings, event.offset, typeId, tags, position, this.frames.finish(position))
  }

  /** Lists the stored events from position `from` on again. */
  replay(from: number, postings: RecentPostings): void {
    for (const { position, length, payload } of this.frames.scan(from)) {
      const from = new VarintReader(payload)
      const { offset, record } = readEntry(from, true) as EventEntry
      this.#list(postings, offset, this.#catalog.typeIdOf(record), TagList.read(from), position, length)
    }
  }

  /** See `IndexContents.search`. Each event is compared with the query, by its stored tags. */
  search(from: EventSources, query: Query, range: SearchRange): Found {
    // A condition asks for one event, and usually there is none.
    if (range.limit === 1 && !range.backwards && query.every((filter) => this.#lacksTag(from, filter, range)))
      return { events: [], reached: range.until }
    if (!query.some(({ tags, typeIds }) => tags.length > 0 && typeIds.length > 0))
      return this.#search(from, query, query, range)
    const untyped = query.map((filter) =>
      filter.tags.length > 0 ? { tags: filter.tags, typeIds: [] } : filter,
    )
    const { after, until, limit, backwards } = range
    const first = this.#search(from, query, untyped, { ...range, limit: Math.min(limit, maxUntyped) })
    if (first.reached === (backwards === true ? after : until) || first.events.length === limit) return first
    const rest = {
      ...range,
      [backwards === true ? 'until' : 'after']: first.reached,
      limit: limit - first.events.length,
    }
    const { events, reached } = this.#search(from, query, query, rest, first.bytes)
    return { events: [...first.events, ...events], reached }
  }

  /** Whether no event in the range has the first tag of the filter. */
  #lacksTag({ sources }: EventSources, { tags }: Filter, { after, until }: SearchRange): boolean {
    return (
      tags.length > 0 && new PostingCursor(sources, this.#terms.tag(tags[0]!), false).move(after + 1) > until
    )
  }

  /** Reads up to `range.limit` events that the lists have for `listed`, and keeps those that match `query`. */
  #search(
    { sources, blocks }: EventSources,
    query: Query,
    listed: Query,
    range: SearchRange,
    usedBytes: number = 0,
  ): Found & { readonly bytes: number } {
    const { backwards = false, limit } = range
    const candidates: Candidate[] = []
    let hit: PostingCursor | undefined
    let bytes = usedBytes
    let lastRead = blocks.reads + maxReads
    const list = (term: number | undefined): Matcher => {
      const cursor = new PostingCursor(term === undefined ? [] : sources, term ?? 0, backwards)
      return (offset) => {
        const nearest = cursor.move(offset)
        if (nearest === offset) hit = cursor
        return nearest
      }
    }
    const lists: Lists = {
      all: () => list(allEvents),
      tag: (tag) => list(this.#terms.tag(tag)),
      type: (typeId) => list(this.#terms.type(typeId)),
    }
    const add = (offset: number): void => {
      const { position, length } = hit!
      const last = candidates[candidates.length - 1]
      const gap =
        last && (backwards ? last.position - position - length : position - last.position - last.length)
      if (gap === undefined || gap > maxGapBytes) lastRead -= 1
      else bytes += gap
      bytes += length
      candidates.push({ offset, position, length })
    }
    const maxBytes = Math.min(pageBytes, range.maxBytes ?? pageBytes)
    const goesOn = (): boolean => candidates.length < limit && bytes < maxBytes && blocks.reads <= lastRead
    const reached = walk(lists, listed, range, add, goesOn)
    const events = this.#read(
      backwards ? candidates.toReversed() : candidates,
      query,
      range.omitsTags === true,
    )
    return { events: backwards ? events.toReversed() : events, reached, bytes }
  }

  #read(candidates: readonly Candidate[], query: Query, omitsTags: boolean): EventEntry[] {
    const events: EventEntry[] = []
    // Most queries name one tag or none. Its bytes are compared, and no tag is decoded.
    const tag = query.find(({ tags }) => tags.length > 0)?.tags[0]
    const skipsTags = omitsTags && query.reduce((sum, { tags }) => sum + tags.length, 0) <= 1
    const wanted = skipsTags && tag !== undefined ? Buffer.from(tag) : undefined
    const withTag = [tag ?? '']
    const withoutTag: string[] = []
    const hasTypes = query.some(({ typeIds }) => typeIds.length > 0)
    this.frames.read(candidates, (bytes, start, index) => {
      const from = new VarintReader(bytes, start)
      const event = readEntry(from, skipsTags) as EventEntry
      const { offset } = candidates[index]!
      if (event.offset !== offset) throw new IndexDamagedError(`event ${event.offset} is listed as ${offset}`)
      const tags = event.tags ?? (wanted && hasText(from, wanted) ? withTag : withoutTag)
      const terms = { typeId: hasTypes ? this.#catalog.typeIdOf(event.record) : '', tags }
      if (query.some((filter) => matches(filter, terms))) events.push(event)
    })
    return events
  }

  #list(
    postings: RecentPostings,
    offset: number,
    typeId: TypeId,
    { bytes }: TagList,
    position: number,
    length: number,
  ): void {
    const terms = this.#terms
    postings.add(allEvents, offset, position, length)
    postings.add(terms.type(typeId) ?? terms.addType(typeId), offset, position, length)
    const from = new VarintReader(bytes)
    for (let left = from.varint(); left > 0; left--)
      postings.add(terms.tagIn(bytes, from.skip(from.varint()), from.at), offset, position, length)
  }
}
