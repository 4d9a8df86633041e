import type { ErasureNotice, EventOf, EventQuery, EventType } from '../../schema/definition/events.ts'
import type { Entity } from '../../schema/definition/parts.ts'

/** Options of `subscribe`. */
export interface SubscribeOptions<Type extends string = string> extends EventQuery<Type> {
  /** What to do at a matching event whose record id the definition lacks. @default 'fail', with STORE_EVENT_UNREADABLE */
  readonly unknown?: 'fail' | 'skip' | undefined
  /** For `subscribe` only: sets `endsCommand` on each event, so that a subscriber can commit whole commands. @default false */
  readonly commandEnds?: boolean | undefined
  /** Also yields an {@link ErasureNotice} at the offset of each erasure, whether or not its events matched. @default false */
  readonly erasures?: boolean | undefined
  /** For `subscribe` only: called once, when the subscriber has handled every event that the store had, and asks for the next. */
  readonly onCaughtUp?: (() => void) | undefined
  /** Ends a subscription. `events` rejects with its reason, so that a partial read does not look complete. */
  readonly signal?: AbortSignal | undefined
}

/** Options of `events`. */
export interface EventsOptions<Type extends string = string> extends SubscribeOptions<Type> {
  /** The last offset to return. @default the present, which is also the maximum */
  readonly until?: number | undefined
  /** Returns the same events, newest first. @default false */
  readonly backwards?: boolean | undefined
  /** The most events to return. @default all */
  readonly limit?: number | undefined
}

/** Reads the permanent history of a store. No event is skipped unless the caller asks for that. */
export interface EventStreams<D> {
  /**
   * Iterates over the committed events that match, in order, up to the present. On a node, the present is its `offset`: call
   * `barrier` first for a linearizable read. A client's read is always linearizable.
   *
   * @throws STORE_QUERY_INVALID; STORE_HISTORY_DISABLED, STORE_UPGRADE_PENDING: the store has no permanent history yet;
   *   STORE_HISTORY_GONE: it begins after `after`, at `details.offset`; STORE_HISTORY_LOST: `after` is among the writes that a
   *   restore or recovery lost; STORE_EVENT_UNREADABLE: this definition cannot decode the matching event at `details.offset`;
   *   STORE_UPGRADE_PENDING: stored events lack a tag of the query; STORE_INDEX_FAILED, STORE_NOT_AUTHORIZED, STORE_NO_LEADER, STORE_UNREACHABLE, STORE_CLOSED
   */
  events<Type extends EventType<D> = EventType<D>>(
    options: EventsOptions<Type> & { readonly erasures: true },
  ): AsyncIterable<Extract<EventOf<D>, { readonly type: Type }> | ErasureNotice>
  events<Type extends EventType<D>>(
    options: EventsOptions<Type> & { readonly types: readonly Type[] },
  ): AsyncIterable<Extract<EventOf<D>, { readonly type: Type }>>
  events(options?: EventsOptions<EventType<D>>): AsyncIterable<EventOf<D>>

  /**
   * Iterates over the committed events that match, in order, and then waits for new ones. It never skips or repeats one, and reads
   * only as fast as its consumer. It outlasts elections, lost connections and a change of tags, and ends when `signal` aborts or on `close`.
   *
   * @throws STORE_MOVED after the last event; STORE_FAILED; the errors of `events`, except the last three
   */
  subscribe<Type extends EventType<D> = EventType<D>>(
    options: SubscribeOptions<Type> & { readonly erasures: true },
  ): AsyncIterable<Extract<EventOf<D>, { readonly type: Type }> | ErasureNotice>
  subscribe<Type extends EventType<D>>(
    options: SubscribeOptions<Type> & { readonly types: readonly Type[] },
  ): AsyncIterable<Extract<EventOf<D>, { readonly type: Type }>>
  subscribe(options?: SubscribeOptions<EventType<D>>): AsyncIterable<EventOf<D>>

  /**
   * The frozen state of an entity at the present, as for `events`, and the offset of its last event: 0 if it has none. A node
   * with an index uses its cache; any other process reads all the events.
   *
   * @throws STORE_DEFINITION_INVALID; the errors of `events`; what `tags` and `evolve` throw
   */
  load<State, Key>(
    entity: Entity<State, Key>,
    ...key: undefined extends Key ? [key?: NoInfer<Key>] : [key: NoInfer<Key>]
  ): Promise<{ readonly state: State; readonly offset: number }>
}
