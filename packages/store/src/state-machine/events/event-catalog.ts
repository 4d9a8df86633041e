import { crc32 } from 'node:zlib'
import { StoreError } from '../../errors.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import { action } from '../../schema/record.ts'
import { tagsFault } from '../../schema/tags.ts'
import type { Compiled } from '../apply/compiled.ts'
import { EventHandler } from '../parts/event-handler.ts'
import { sampleEvents } from './sample-events.ts'

/** The record id of an event, as in an outline: `10.3` is record 3 in scope 10. */
export type TypeId = string

/** What queries match an event by. */
export interface EventTerms {
  readonly typeId: TypeId
  readonly tags: readonly string[]
}

/** An event that a command has written. */
export interface WrittenEvent extends EventTerms {
  readonly offset: number
}

const noTags: readonly string[] = Object.freeze([])

/** Finds, tags and decodes the events among the records of a definition. */
export class EventCatalog {
  /** Whether any event has a `tags` function. */
  readonly hasTags: boolean
  readonly #types: Compiled['types']
  readonly #handlers: ReadonlyMap<TypeId, EventHandler>
  readonly #typeIds: ReadonlyMap<string, readonly TypeId[]>
  readonly #reader = new ByteReader()
  #samples: ReadonlyMap<TypeId, readonly number[]> | undefined

  constructor({ handlers, types }: Compiled) {
    const events = handlers.filter((handler) => handler instanceof EventHandler)
    this.#types = types
    this.#handlers = new Map(events.map((handler) => [handler.typeId, handler]))
    this.#typeIds = Map.groupBy(this.#handlers.keys(), (id) => this.#handlers.get(id)!.slot.name)
    this.hasTags = events.some(({ tags }) => tags !== undefined)
  }

  /** The record ids of the event `name`, including those of its earlier versions; undefined if there is no such event. */
  typeIdsOf(name: string): readonly TypeId[] | undefined {
    return this.#typeIds.get(name)
  }

  /** The name of an event, or its id if this definition does not have it. */
  nameOf(typeId: TypeId): string {
    return this.#handlers.get(typeId)?.slot.name ?? typeId
  }

  /**
   * Calls `onEvent` with a view of each event among `records`, including those of unknown types, and its index among all records.
   *
   * @returns the number of records
   * @throws UnreadableBytesError
   */
  scan(records: Uint8Array, onEvent: (record: Uint8Array, index: number) => void): number {
    const from = new ByteReader().reset(records)
    let index = 0
    for (; !from.isAtEnd; index++) {
      const start = from.at
      from.beginRecord()
      const count = from.array() - 2
      const handler = this.#types.read(from)
      const isTold = from.number() === action.tell
      for (let field = 0; field < count; field++) from.skip()
      if (handler === undefined ? isTold : handler instanceof EventHandler)
        onEvent(records.subarray(start, from.at), index)
    }
    return index
  }

  /** The events among the records that a command has written after offset `after`. @throws STORE_TAGS_INVALID */
  written(records: Uint8Array, after: number): WrittenEvent[] {
    const events: WrittenEvent[] = []
    this.scan(records, (record, index) => {
      const { typeId, tags } = this.termsOf(record)
      const fault = tagsFault(tags)
      if (fault !== undefined) throw invalidTags(this.nameOf(typeId), fault)
      events.push({ typeId, tags, offset: after + index + 1 })
    })
    return events
  }

  /** An event of an unknown type has no tags. @throws STORE_TAGS_INVALID, STORE_RECORD_UNREADABLE */
  termsOf(record: Uint8Array): EventTerms {
    const handler = this.#handlerOf(record)
    if (handler === undefined) return { typeId: typeIdOf(record), tags: noTags }
    return {
      typeId: handler.typeId,
      tags: handler.tags ? tagsOf(handler, this.#dataOf(handler, record)) : noTags,
    }
  }

  /** Undefined for an event of an unknown type. @throws STORE_TAGS_INVALID, STORE_RECORD_UNREADABLE */
  decode(record: Uint8Array): Pick<StoredEvent, 'type' | 'data' | 'tags'> | undefined {
    const handler = this.#handlerOf(record)
    if (handler === undefined) return undefined
    const data = this.#dataOf(handler, record)
    return { type: handler.slot.name, data, tags: tagsOf(handler, data) }
  }

  /**
   * By type, checksums of the tags of a few made-up events. They compare the `tags` functions of two processes, whose source text
   * depends on how each was built.
   */
  get sampleTags(): ReadonlyMap<TypeId, readonly number[]> {
    return (this.#samples ??= new Map(
      [...this.#handlers]
        .filter(([, { tags }]) => tags !== undefined)
        .map(([typeId, handler]) => [typeId, sampleTagsOf(handler)]),
    ))
  }

  /** By type, a checksum that changes with the functions that produce its tags. */
  get fingerprints(): Readonly<Record<TypeId, number>> {
    return Object.fromEntries(
      Array.from(this.sampleTags, ([typeId, tags]) => [
        typeId,
        crc32(`${this.sourceOf(typeId)} ${tags.join()}`),
      ]),
    )
  }

  /** The source text of the `tags` function and the upcast of a type. */
  sourceOf(typeId: TypeId): string {
    const { tags, up } = this.#handlers.get(typeId) ?? {}
    return `${String(tags)} ${String(up)}`
  }

  #handlerOf(record: Uint8Array): EventHandler | undefined {
    const from = this.#reader.reset(record)
    from.array()
    const handler = this.#types.read(from)
    return handler instanceof EventHandler ? handler : undefined
  }

  #dataOf(handler: EventHandler, record: Uint8Array): unknown {
    const from = this.#reader.reset(record)
    try {
      from.beginRecord()
      const count = from.array() - 2
      from.skip()
      return handler.dataOf(from.number(), count, from)
    } catch (cause) {
      const type = handler.slot.name
      const message = `an event of ${type} with record id ${handler.typeId} cannot be read: ${String(cause)}`
      throw new StoreError('STORE_RECORD_UNREADABLE', message, { type }, { cause })
    }
  }
}

function typeIdOf(record: Uint8Array): TypeId {
  const from = new ByteReader().reset(record)
  from.array()
  return (from.next & 0xf0) === 0x90 ? from.numbers().join('.') : String(from.number())
}

/** The limits are not checked here: an event that was valid when it was written stays readable. */
function tagsOf({ tags, slot }: EventHandler, data: unknown): readonly string[] {
  if (tags === undefined) return noTags
  let found: unknown
  try {
    found = tags(data as never)
  } catch (cause) {
    throw invalidTags(slot.name, `tags threw ${String(cause)}`, cause)
  }
  if (Array.isArray(found) && found.every((tag) => typeof tag === 'string')) return found
  throw invalidTags(slot.name, tagsFault(found) as string)
}

function sampleTagsOf(handler: EventHandler): number[] {
  const { tags, up, storedFields } = handler
  const all = sampleEvents(storedFields).flatMap((sample) => {
    try {
      return tags?.((up ? up(sample as never) : sample) as never).map((tag) => crc32(tag)) ?? []
    } catch {
      // A made-up event need not be a valid one.
      return []
    }
  })
  return [...new Set(all)].toSorted((a, b) => a - b)
}

function invalidTags(type: string, problem: string, cause?: unknown): StoreError {
  return new StoreError(
    'STORE_TAGS_INVALID',
    `${type}: ${problem}`,
    { type },
    cause === undefined ? {} : { cause },
  )
}
