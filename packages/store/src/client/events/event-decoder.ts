import { StoreError } from '../../errors.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { decodeMetadata } from '../../protocol/history/call-options.ts'
import { decodeErasure, isErasure } from '../../protocol/history/erasure.ts'
import type { Page } from '../../protocol/history/pages.ts'
import { invalidQuery, matches, type Query } from '../../protocol/history/query.ts'
import type { ErasureNotice, StoredEvent } from '../../schema/definition/events.ts'
import type { DecodedEvent, EventCatalog, EventTerms } from '../../state-machine/events/event-catalog.ts'

/** What one reader wants. */
export interface Selection {
  readonly query: Query
  /** Leaves out the events of record ids that the definition lacks. */
  readonly skipsUnknown: boolean
  /** Sets `endsCommand` on each event. Pages must then ascend. */
  readonly marksCommandEnds?: boolean
}

/** Validates the option `unknown`. @throws STORE_QUERY_INVALID */
export function skipsUnknownOf({ unknown = 'fail' }: { readonly unknown?: unknown }, name: string): boolean {
  if (unknown !== 'fail' && unknown !== 'skip')
    throw invalidQuery(`${name}.unknown: expected 'fail' or 'skip'`)
  return unknown === 'skip'
}

/** Decodes the consecutive pages of one reader. */
export class EventDecoder {
  readonly #catalog: EventCatalog
  readonly #selection: Selection
  #page: Page | undefined
  #at = 0
  /** The last event, until it is known whether another of its command matches. */
  #held: { readonly event: StoredEvent; readonly commandEnd: number | undefined } | undefined

  constructor(catalog: EventCatalog, selection: Selection) {
    this.#catalog = catalog
    this.#selection = selection
  }

  /** The offset of an event that was read and not yielded yet. */
  get heldOffset(): number | undefined {
    return this.#held?.event.offset
  }

  /** Continues with `page`, once {@link next} has returned undefined. */
  begin(page: Page): void {
    this.#page = page
    this.#at = 0
  }

  /** Forgets the events that were not yielded yet. @returns the offset of the first */
  drop(): number | undefined {
    const offset = this.heldOffset ?? this.#page?.entries[this.#at]?.offset
    this.#page = this.#held = undefined
    return offset
  }

  /** The next event that can be delivered; undefined if that needs another page. @throws STORE_EVENT_UNREADABLE */
  next(): StoredEvent | undefined {
    const page = this.#page
    if (page === undefined) return undefined
    while (this.#at < page.entries.length) {
      const entry = page.entries[this.#at] as EventEntry
      if (this.#held !== undefined && this.#startsCommand(entry)) return this.#release(true)
      this.#at += 1
      const event = this.#eventOf(entry, page)
      if (event === undefined) continue
      if (this.#selection.marksCommandEnds !== true) return event
      const earlier = this.#held && this.#release(false)
      this.#held = { event, commandEnd: entry.commandEnd }
      if (earlier !== undefined) return earlier
    }
    this.#page = undefined
    // The offset of a node is never within a command.
    const isWhole = this.#held !== undefined && page.reached >= (this.#held.commandEnd ?? page.end)
    return isWhole ? this.#release(true) : undefined
  }

  #startsCommand({ offset, timeMs, commandEnd }: EventEntry): boolean {
    const held = this.#held!
    if (held.commandEnd !== undefined) return offset > held.commandEnd
    return commandEnd !== undefined || timeMs !== held.event.timeMs
  }

  #release(endsCommand: boolean): StoredEvent {
    const { event } = this.#held!
    this.#held = undefined
    return { ...event, endsCommand }
  }

  #eventOf(entry: EventEntry, page: Page): StoredEvent | undefined {
    const { query, skipsUnknown } = this.#selection
    const decoded = decodeStored(this.#catalog, entry)
    if (decoded === undefined) {
      if (isErasure(entry.record)) return noticeOf(entry)
      if (skipsUnknown) return undefined
      throw unknownEvent(this.#catalog, entry, page.names)
    }
    if (!isSelected(query, decoded, entry, page)) return undefined
    const { offset, timeMs, metadata } = entry
    return {
      offset,
      timeMs,
      type: decoded.type,
      data: decoded.data,
      tags: decoded.tags,
      metadata: decodeMetadata(metadata),
    }
  }
}

/**
 * Whether a reader gets an event that the index has found for `query`. The index may have a tag that the code has dropped, so on a
 * node the tags that it computes decide. Another process also accepts the tags that the node has sent.
 */
export function isSelected(
  query: Query,
  own: EventTerms,
  { tags }: EventEntry,
  { isRemote }: Pick<Page, 'isRemote'>,
): boolean {
  if (query.some((filter) => matches(filter, own))) return true
  // A node without stored tags sends none, and has found the event by its own.
  return (
    isRemote === true &&
    query.some((filter) => matches(filter, { typeId: own.typeId, tags: tags ?? filter.tags }))
  )
}

function noticeOf({ offset, timeMs, record }: EventEntry): ErasureNotice {
  const { removed, masked } = decodeErasure(record)
  return { offset, timeMs, type: '.erased', data: { removed, masked }, tags: [], metadata: {} }
}

/** Undefined for an event of an unknown record id. @throws STORE_EVENT_UNREADABLE */
export function decodeStored(
  catalog: EventCatalog,
  { offset, record }: EventEntry,
): DecodedEvent | undefined {
  try {
    return catalog.decode(record)
  } catch (cause) {
    if (!(cause instanceof StoreError)) throw cause
    const recordId = catalog.typeIdOf(record)
    const message = `the event at offset ${offset} cannot be decoded: ${cause.message}. Correct its fields, upcast or tags`
    throw new StoreError(
      'STORE_EVENT_UNREADABLE',
      message,
      { offset, type: catalog.nameOf(recordId), recordId },
      { cause },
    )
  }
}

/** STORE_EVENT_UNREADABLE for an event whose record id the definition lacks. */
export function unknownEvent(
  catalog: EventCatalog,
  { offset, record }: EventEntry,
  names: Page['names'],
): StoreError {
  const recordId = catalog.typeIdOf(record)
  const type = names?.get(recordId) ?? recordId
  const message =
    `the event at offset ${offset} (${JSON.stringify(type)}) has the record id ${recordId}, which this definition lacks. ` +
    'Run a version that declares it or has an upcast for it'
  return new StoreError('STORE_EVENT_UNREADABLE', message, { offset, type, recordId })
}
