import { crc32 } from 'node:zlib'
import { errorText } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { TextWindow } from '../../schema/bytes/text-window.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { PeerSchema } from '../../schema/evolution/peer-schema.ts'
import { action } from '../../schema/record.ts'
import { nameFault, tagsFault } from '../../schema/tags.ts'
import type { Compiled } from '../apply/compiled.ts'
import { EventHandler } from '../parts/event-handler.ts'
import { sampleEvents } from './sample-events.ts'
import { taggerOf, type Taggers, type TypeId } from './taggers.ts'

/** What queries match an event by. */
export interface EventTerms {
  readonly typeId: TypeId
  readonly tags: readonly string[]
}

/** An event that a command has written. */
export interface WrittenEvent extends EventTerms {
  readonly offset: number
  /** A view of the command's records. */
  readonly record: Uint8Array
}

/** An event in the records of a running command. */
export interface ToldEvent {
  readonly handler: EventHandler
  readonly offset: number
  /** The positions of its record. */
  readonly start: number
  readonly end: number
  /** Undefined unless it is decoded already. */
  readonly data: unknown
}

/** An event as this definition reads it. */
export type DecodedEvent = Pick<StoredEvent, 'type' | 'data' | 'tags'> & { readonly typeId: TypeId }

const noTags: readonly string[] = Object.freeze([])

/** Finds, tags and decodes the events among the records of a definition. */
export class EventCatalog {
  /** Whether any event has a `tags` function. */
  readonly hasTags: boolean
  readonly #types: Compiled['types']
  readonly #handlers: ReadonlyMap<TypeId, EventHandler>
  readonly #typeIds: ReadonlyMap<string, readonly TypeId[]>
  readonly #reader = new ByteReader()
  readonly #eventReader = new ByteReader(new TextWindow())
  /** The types that were read without the fields of a newer definition. */
  readonly #partlyRead = new Set<string>()
  #samples: ReadonlyMap<TypeId, readonly number[]> | undefined
  #taggers: Taggers | undefined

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

  /** The layout of the events of a record id. */
  fieldsOf(typeId: TypeId): EventHandler['storedFields'] | undefined {
    return this.#handlers.get(typeId)?.storedFields
  }

  /** The other record ids of the same event. */
  linksOf(typeId: TypeId): readonly TypeId[] {
    return this.typeIdsOf(this.nameOf(typeId))?.filter((id) => id !== typeId) ?? []
  }

  /** The record ids of each event that has upcasts. */
  get links(): TypeId[][] {
    return [...this.#typeIds.values()].filter((ids) => ids.length > 1).map((ids) => ids.slice())
  }

  /** The record id of an event, whether or not this definition has it. */
  typeIdOf(record: Uint8Array): TypeId {
    return this.#handlerOf(record)?.typeId ?? typeIdOf(record)
  }

  /** The name of an event, or its id if this definition does not have it. */
  nameOf(typeId: TypeId): string {
    return this.#handlers.get(typeId)?.slot.name ?? typeId
  }

  /**
   * Calls `onEvent` with a view of each event among `records`, including those of unknown types, and its index among all records.
   *
   * @param isEvent - whether the log says that the record with this index is an event, whatever the definition says
   * @returns the number of records
   * @throws UnreadableBytesError
   */
  scan(
    records: Uint8Array,
    onEvent: (record: Uint8Array, index: number) => void,
    isEvent?: (index: number) => boolean,
  ): number {
    const from = new ByteReader().reset(records)
    let index = 0
    for (; !from.isAtEnd; index++) {
      const start = from.at
      from.beginRecord()
      const count = from.array() - 2
      const handler = this.#types.read(from)
      const isTold = from.number() === action.tell
      for (let field = 0; field < count; field++) from.skip()
      if (isEvent?.(index) === true || (handler === undefined ? isTold : handler instanceof EventHandler))
        onEvent(records.subarray(start, from.at), index)
    }
    return index
  }

  /** The events among the records that a command has written after offset `after`. @throws STORE_TAGS_INVALID */
  written(records: Uint8Array, after: number): WrittenEvent[] {
    const events: WrittenEvent[] = []
    this.scan(records, (record, index) =>
      events.push(this.#checked(this.termsOf(record), after + index + 1, record)),
    )
    return events
  }

  /** The same for one event, whose record is in `bytes`. @throws STORE_TAGS_INVALID */
  told({ handler, offset, start, end, data }: ToldEvent, bytes: Uint8Array): WrittenEvent {
    const record = bytes.subarray(start, end)
    const terms =
      data === undefined ? this.termsOf(record) : { typeId: handler.typeId, tags: tagsOf(handler, data) }
    return this.#checked(terms, offset, record)
  }

  /** The tags that queries could find an old event by; undefined if this definition cannot compute them. */
  tagsOf(record: Uint8Array): readonly string[] | undefined {
    if (this.#handlerOf(record) === undefined) return undefined
    try {
      return this.termsOf(record).tags.filter((tag) => nameFault(tag) === undefined)
    } catch (error) {
      if (error instanceof StoreError) return undefined
      throw error
    }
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
  decode(record: Uint8Array): DecodedEvent | undefined {
    const handler = this.#handlerOf(record)
    if (handler === undefined) return undefined
    const { newerObjects } = this.#eventReader
    const data = this.#dataOf(handler, record, this.#eventReader)
    if (this.#eventReader.newerObjects > newerObjects) this.#warnOfIgnoredFields(handler.slot.name)
    return { type: handler.slot.name, data, tags: tagsOf(handler, data), typeId: handler.typeId }
  }

  /** The record ids of the events that have `erased`. */
  get maskedTypeIds(): TypeId[] {
    return [...this.#handlers.values()].filter(({ erased }) => erased).map(({ typeId }) => typeId)
  }

  /**
   * What replaces an erased event, in the event's current version; undefined if it has no `erased`.
   *
   * @param tags - those by which the erasure has found it
   * @throws STORE_ERASURE_FAILED
   */
  mask(
    { type, data }: DecodedEvent,
    offset: number,
    tags: readonly string[],
  ): { readonly record: Uint8Array; readonly tags: readonly string[] } | undefined {
    const handler = this.#handlers.get(this.typeIdsOf(type)?.[0] ?? '')
    if (handler?.erased === undefined) return undefined
    try {
      const record = handler.replacementOf(data as object, handler.erased(data as never, { tags }) as object)
      this.decode(record)
      return { record, tags: this.written(record, 0)[0]!.tags }
    } catch (cause) {
      const message = `cannot mask the event at offset ${offset} (${type}): ${errorText(cause)}; nothing was written`
      throw new StoreError('STORE_ERASURE_FAILED', message, { offset, type }, { cause })
    }
  }

  /** Whether `peer` can read the record of an event, by the same rule as for the writes of a command. */
  isReadableBy(peer: PeerSchema, record: Uint8Array): boolean {
    const { slot, mustBeKnown } = this.#handlerOf(record)!
    return peer.canFold(slot.ids, this.#reader.reset(record), mustBeKnown)
  }

  /** Which rule of this definition a decoded event breaks, if any. Readers get such an event as it is stored. */
  violationIn({ type, typeId, data }: DecodedEvent): string | undefined {
    const [current = typeId] = this.typeIdsOf(type) ?? []
    return this.#handlers.get(current)?.violationIn(data as object)
  }

  /** A declared `tagsVersion` takes the place of the text. Different sample tags prove that two functions differ, so they count. */
  get taggers(): Taggers {
    return (this.#taggers ??= new Map(
      Array.from(this.#handlers, ([typeId, { tagsVersion = 0 }]) => {
        const samples = this.sampleTags.get(typeId)?.join()
        const text = tagsVersion === 0 ? this.sourceOf(typeId) : ''
        return [typeId, taggerOf(tagsVersion, samples === undefined ? undefined : `${text} ${samples}`)]
      }),
    ))
  }

  /** The events whose `tags` are bound or native, and have no `tagsVersion`: their text hides every change. */
  get withHiddenTags(): string[] {
    const hidden = [...this.#handlers.values()].filter(
      ({ tags, tagsVersion }) => tagsVersion === undefined && tags !== undefined && isNative(tags),
    )
    return [...new Set(hidden.map(({ slot }) => slot.name))]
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

  /** By type, what release 0.4 stored in its index about the functions that produce the tags. */
  get fingerprints(): Readonly<Record<TypeId, number>> {
    return Object.fromEntries(
      Array.from(this.sampleTags, ([typeId, samples]) => {
        const { tags, up } = this.#handlers.get(typeId) as EventHandler
        return [typeId, crc32(`${String(tags)} ${String(up)} ${samples.join()}`)]
      }),
    )
  }

  /** The source text of the upcast of a type, and of its `tags` unless they have a version. */
  sourceOf(typeId: TypeId): string {
    const { tags, tagsVersion, up } = this.#handlers.get(typeId) ?? {}
    return `${String(tagsVersion ?? tags)} ${String(up)}`
  }

  #checked({ typeId, tags }: EventTerms, offset: number, record: Uint8Array): WrittenEvent {
    const fault = tagsFault(tags)
    if (fault !== undefined) throw invalidTags(this.nameOf(typeId), fault)
    return { typeId, tags, offset, record }
  }

  #handlerOf(record: Uint8Array): EventHandler | undefined {
    const from = this.#reader.reset(record)
    from.array()
    const handler = this.#types.read(from)
    return handler instanceof EventHandler ? handler : undefined
  }

  #warnOfIgnoredFields(type: string): void {
    if (this.#partlyRead.has(type)) return
    this.#partlyRead.add(type)
    const message = `a stored ${type} has fields of a newer definition, which this one ignores in its reads, entities, projections and consumers`
    process.emitWarning(message, { code: 'STORE_FIELDS_IGNORED' })
  }

  #dataOf(handler: EventHandler, record: Uint8Array, reader: ByteReader = this.#reader): unknown {
    const from = reader.reset(record)
    try {
      from.beginRecord()
      const count = from.array() - 2
      from.skip()
      // A misfit keeps its tags, so that a query meets it and fails instead of missing it.
      return handler.dataOf(from.number(), count, from, reader === this.#eventReader)
    } catch (cause) {
      const type = handler.slot.name
      const message = `an event of ${type} with record id ${handler.typeId} cannot be read: ${errorText(cause)}`
      throw new StoreError('STORE_RECORD_UNREADABLE', message, { type }, { cause })
    }
  }
}

/** Whether a function is bound or built in, so that it has no source text. */
function isNative(run: (...args: never[]) => unknown): boolean {
  return /\{\s*\[native code\]\s*\}$/.test(String(run))
}

export function typeIdOf(record: Uint8Array): TypeId {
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
    throw invalidTags(slot.name, `tags threw ${errorText(cause)}`, cause)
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
