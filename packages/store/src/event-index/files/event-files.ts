import { type EventEntry, readEntry, writeEntry } from '../../protocol/history/history-entry.ts'
import { matches, type Query } from '../../protocol/history/query.ts'
import { hasText } from '../../protocol/history/stored-tags.ts'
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

  /** @param event - has its tags */
  add(event: EventEntry, typeId: TypeId, postings: RecentPostings): void {
    const position = this.frames.end
    writeEntry(this.frames.begin(), event)
    this.#list(postings, event, typeId, position, this.frames.finish(position))
  }

  /** Lists the stored events from position `from` on again. */
  replay(from: number, postings: RecentPostings): void {
    for (const { position, length, payload } of this.frames.scan(from)) {
      const event = readEntry(new VarintReader(payload)) as EventEntry
      this.#list(postings, event, this.#catalog.typeIdOf(event.record), position, length)
    }
  }

  /** See `IndexContents.search`. Each event is compared with the query, by its stored tags. */
  search(from: EventSources, query: Query, range: SearchRange): Found {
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
    const [tag, ...others] = query.flatMap(({ tags }) => tags)
    const skipsTags = omitsTags && others.length === 0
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
    { offset, tags }: EventEntry,
    typeId: TypeId,
    position: number,
    length: number,
  ): void {
    const terms = this.#terms
    postings.add(allEvents, offset, position, length)
    postings.add(terms.type(typeId) ?? terms.addType(typeId), offset, position, length)
    for (const tag of tags!) postings.add(terms.tag(tag), offset, position, length)
  }
}
