import type { Any } from './any.ts'
import { type Declared, declared, type Fields, type FieldsOrObject } from './fields.ts'
import type { Event, Row, Scope } from './parts.ts'

/** An earlier version of an event. See {@link upcast}. */
export interface Upcast<Data = unknown> extends Declared {
  readonly kind: 'upcast'
  readonly id: number
  readonly up: (data: never) => Data
}

/** Options of `event`. */
export interface EventOptions<F extends Fields> {
  /**
   * The tags by which queries find the event: at most 32, each of 1 to 255 bytes. It must depend on the event alone. They are
   * stored with each event. If the function changes, the store adds the new tags to the old events.
   * @default no tags
   */
  readonly tags?: (data: Row<F>) => readonly string[]
  /**
   * An integer from 1 that you raise whenever `tags` or an upcast gives any event other tags. Only a higher one removes stored
   * tags. Builds with the same version need no comparison, whatever their text.
   * @default the text of `tags` and of the upcasts is the version
   */
  readonly tagsVersion?: number
  /**
   * Makes `erase` replace the event with the result, instead of removing it. The replacement gets its own tags, and has no
   * metadata. It takes and returns stored values, on which no transform runs. The store records that the event has a mask, and
   * refuses to mask it under a definition that lacks one. Values that it leaves unchanged are not validated again.
   *
   * `matched.tags` are the tags of the query by which the event was found. An erasure by type or age alone has none.
   * @default the event is removed
   */
  readonly erased?: (data: Row<F>, matched: { readonly tags: readonly string[] }) => Row<F>
  /** The earlier versions of the event. @default none */
  readonly upcasts?: readonly Upcast<Row<F>>[]
}

/** The properties that the options add to an event. They are kept out of its type, to keep compiler messages short. */
export interface Indexed {
  readonly tags?: ((data: never) => readonly string[]) | undefined
  readonly tagsVersion?: number | undefined
  readonly erased?: ((data: never, matched: { readonly tags: readonly string[] }) => unknown) | undefined
  readonly upcasts?: readonly Upcast[] | undefined
  readonly unknownOptions?: readonly string[]
  /** Set on an earlier version: the event that it is read as. */
  readonly readAs?: { readonly event: Declared; readonly up: Upcast['up'] }
}

/**
 * Declares that an event was once written with the record id `id` and the fields `from`. Readers, `tags` and `changes` get
 * such events as `up` returns them. The stored events never change, so never remove an upcast.
 *
 *     const Deposited = event(5, { cents: z.int() }, {
 *       upcasts: [upcast(2, { euros: z.number() }, ({ euros }) => ({ cents: Math.round(euros * 100) }))],
 *     })
 *
 * `up` must be deterministic. It takes and returns stored values, on which no transform runs.
 */
export function upcast<F extends Fields, Data>(
  id: number,
  from: FieldsOrObject<F>,
  up: (data: Row<F>) => Data,
): Upcast<Data> {
  return { kind: 'upcast', id, ...declared(from), up }
}

/** What a caller attaches to the events of a command, such as a correlation id: plain data of at most 4 KiB. */
export type EventMetadata = Readonly<Record<string, unknown>>

/** A committed event. */
export interface StoredEvent<Type extends string = string, Data = unknown> {
  /** Its position among all records of the store. It never changes; pass it as `after` to continue with the next event. */
  readonly offset: number
  /** When the leader wrote it, in milliseconds since 1970. It decreases only after a clock that was more than an hour ahead. */
  readonly timeMs: number
  /** Its name in the definition; in a scope, `scope.name`. */
  readonly type: Type
  readonly data: Data
  readonly tags: readonly string[]
  /** Empty if the command was called without any. */
  readonly metadata: EventMetadata
  /** Only with the option `commandEnds` of `subscribe`: whether it is the last matching event of its command. */
  readonly endsCommand?: boolean
}

/** The offsets of the events that an erasure has removed, and of those that it has masked. See the option `erasures`. */
export type ErasureNotice = StoredEvent<
  '.erased',
  { readonly removed: readonly number[]; readonly masked: readonly number[] }
>

/** The events of a definition, as a union. */
export type EventOf<D, Prefix extends string = ''> = {
  [Name in keyof D & string]: D[Name] extends Event<infer F, Any, Any>
    ? StoredEvent<`${Prefix}${Name}`, Row<F>>
    : D[Name] extends Scope<infer Inner>
      ? EventOf<Inner, `${Prefix}${Name}.`>
      : never
}[keyof D & string]

/** The names of the events of a definition. */
export type EventType<D, Prefix extends string = ''> = {
  [Name in keyof D & string]: D[Name] extends Event<Any, Any, Any>
    ? `${Prefix}${Name}`
    : D[Name] extends Scope<infer Inner>
      ? EventType<Inner, `${Prefix}${Name}.`>
      : never
}[keyof D & string]

/** Matches the events that have all of `tags` and any of `types`. */
export interface EventFilter<Type extends string = string> {
  /** At most 32. @default any tags */
  readonly tags?: readonly string[] | undefined
  /** At least one. @default any type */
  readonly types?: readonly Type[] | undefined
}

/** One filter, or several in `anyOf`. */
export interface EventQuery<Type extends string = string> extends EventFilter<Type> {
  /** 1 to 256 filters, in place of `tags` and `types`. An event must match one of them. */
  readonly anyOf?: readonly EventFilter<Type>[] | undefined
  /** Only events with a greater offset match. @default 0, the beginning */
  readonly after?: number | undefined
}

/** The events to erase. Each filter needs tags or types, unless there is an age limit. */
export interface EraseQuery<Type extends string = string> extends EventQuery<Type> {
  /** Only events up to this offset match. @default all before the command */
  readonly until?: number
  /** Only events whose `timeMs` is more than this many milliseconds before the leader's time match. @default any age */
  readonly olderThanMs?: number
  /** Removes the events that have `erased` too, whether or not they are masked already. @default false */
  readonly remove?: boolean
}

/** The second argument of a command. Each option needs permanent history. */
export interface CallOptions<Type extends string = string> {
  /** The command fails with STORE_CONDITION_FAILED, and writes nothing, if an event matches this query. */
  readonly unchanged?: EventQuery<Type> | undefined
  /**
   * For 7 days, a call of the same command by the same principal with this key returns the first result, which may be a refusal,
   * and executes nothing. 1 to 255 bytes. The result may have at most 64 KiB.
   */
  readonly idempotencyKey?: string | undefined
  /** Stored with every event that the command writes. */
  readonly metadata?: EventMetadata | undefined
  /**
   * Erases the earlier events that match, atomically with the command's writes, unless it refuses or fails. Those with `erased`
   * are masked, and the others removed. Their bytes stay on disk until a purge.
   */
  readonly erase?: EraseQuery<Type> | undefined
}
