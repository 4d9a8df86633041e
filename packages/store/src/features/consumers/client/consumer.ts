import type { ConsumerInfo } from '../consumer-reads.ts'
import type { ErasureNotice, EventOf, EventQuery, EventType } from '../../../schema/definition/events.ts'
import type { Attempt, Execute } from '../../../state-machine/commands/execute.ts'

/** The events of a consumer. `after` is where a new name starts; with `'now'`, at the leader's present offset. */
export type ConsumerQuery<Type extends string = string> = Omit<EventQuery<Type>, 'after'> & {
  readonly after?: number | 'now'
}

/** Options of `consume`. */
export interface ConsumerOptions {
  /** How often a failing event is tried again. A stall counts, and an outage that the handler's own `execute` meets does not. @default 10 */
  readonly retries?: number
  /** Milliseconds before the first retry. Each later one waits about twice as long, up to a minute. @default 100 */
  readonly backoffMs?: number
  /** After the last retry, `'stop'` ends the consumer before the event, `'pause'` pauses it in every process until `consumers.resume`, and `'park'` stores the event's offset and continues. @default 'stop' */
  readonly onFailure?: 'stop' | 'park' | 'pause'
  /** Milliseconds of silence after which another process takes over. @default 10_000 */
  readonly leaseMs?: number
  /**
   * A call of the handler that takes longer than this many milliseconds has its `signal` aborted, and uses up a retry each time that they
   * pass. Without `key` or `dueAt`, another process may then take over.
   * @default 60_000
   */
  readonly stallMs?: number
  /** Milliseconds for which `close` lets running calls of the handler finish before it aborts their signals. It starts no new ones. @default 0 */
  readonly drainMs?: number
  /** What to do at an event whose type the definition lacks. An unknown version of a known type always fails. @default 'fail', which stops the consumer */
  readonly unknown?: 'fail' | 'skip'
  /** The handler also gets an {@link ErasureNotice} at the offset of each erasure. @default false */
  readonly erasures?: boolean
  /** Closes the consumer. */
  readonly signal?: AbortSignal
}

/** The options of `consume` that handle events out of order. Neither `key` nor `dueAt` goes with the other, or with `erasures`. */
export interface ScheduleOptions<Event> {
  /**
   * Events with different keys are handled concurrently. Those of one key are handled in order, and wait
   * while an earlier one is parked. The key must depend on the event alone.
   */
  readonly key?: (event: Event) => string | number | bigint
  /** When to deliver the event, in milliseconds since 1970 by the leader's clock. It must depend on the event alone. A time before 2001, other than 0, warns with STORE_DEADLINE_IMPLAUSIBLE. */
  readonly dueAt?: (event: Event) => number
  /** How many calls of the handler may run at once, up to 1,024. A stalled call does not count. @default 16 with `key`, and 1 with `dueAt` */
  readonly concurrency?: number
  /** With this many pending events, the consumer stops reading and reports STORE_CONSUMER_FULL. @default 100_000 with `key`, and 2_000_000 with `dueAt` */
  readonly maxPending?: number
}

/** The option of `consume` that passes arrays. It goes with `dueAt`, and not with `key` or `concurrency`. */
export interface BatchOptions<Event> extends Pick<ScheduleOptions<Event>, 'dueAt' | 'maxPending'> {
  /**
   * The most events for one call. A batch has the events that are available, up to 512. A failing batch is
   * split until one event fails alone.
   */
  readonly batch: number
}

type Matching<D, Type> = Extract<EventOf<D>, { readonly type: Type }>

/** The second argument of a consumer's handler. */
export interface Delivery<D> {
  /**
   * The commands. The first that writes commits together with the position, so it takes effect exactly once, and the event is
   * then handled whatever the handler does next. They take no `idempotencyKey`.
   *
   * @throws STORE_CONSUMER_FENCED: another process holds the consumer, or a command has committed the event already
   */
  readonly execute: Execute<D>
  /** Like `execute`, but returns a refusal. A refusal commits nothing. */
  readonly attempt: Attempt<D>
  /**
   * Aborts when the call stalls, or this process closes or loses the consumer. If the handler has read this property, and returns after
   * the abort without having committed a command, its events are delivered again. With `key` or `dueAt`, each call has its own.
   */
  readonly signal: AbortSignal
}

/** A process that holds a consumer, or waits to take it over. */
export interface Consumer extends AsyncDisposable {
  /** Whether this process holds it, as far as it knows. */
  readonly isActive: boolean
  /** The age in milliseconds of the oldest event that this process is handling or retrying; 0 while it waits. `consumers.list` has the lag of the name. */
  readonly lagMs: number
  /** The stored position, and the offsets of the parked events in order. @throws what `execute` throws */
  status(): Promise<{ readonly position: number; readonly parked: readonly number[] }>
  /**
   * Has the holder, in whichever process, handle parked events again. Each stays parked until that succeeds.
   *
   * @param offsets - @default all
   * @returns when the request is stored
   */
  replay(offsets?: readonly number[]): Promise<void>
  /** Forgets parked events without handling them. @param offsets - @default all */
  discard(offsets?: readonly number[]): Promise<void>
  /** Closes it, and deletes its position and parked events. Another process that runs it then starts from its `after`. */
  remove(): Promise<void>
  /**
   * Resolves if this process stops on an error: STORE_CONSUMER_FAILED, with `details.offset` and the handler's error as its
   * `cause`, or an error of `subscribe`. It has released the consumer by then.
   */
  readonly failed: Promise<Error>
  /**
   * Lets running calls finish for `drainMs`, aborts their signals, and waits for them for at most `leaseMs`. It then stores the position and
   * releases the consumer. Idempotent.
   */
  close(): Promise<void>
}

/**
 * Inspects and changes consumers by name. No call needs a handler or takes a lease. With an `authorization`, a client needs `describe` on
 * the `cluster` for `list`, and `consumerNeeds` for the others.
 *
 * Each can throw what `execute` throws; STORE_CONSUMER_UNKNOWN, except `list` and `remove`; and STORE_QUERY_INVALID or STORE_INPUT_INVALID for
 * invalid arguments.
 */
export interface ConsumerManagement {
  /** Every consumer, ordered by name. It includes each change that was committed before the call. */
  list(): Promise<ConsumerInfo[]>
  /** Waits until every matching event up to `offset` is handled or parked, and that is stored. @throws the reason of `signal` */
  reached(name: string, offset: number, options?: { readonly signal?: AbortSignal }): Promise<void>
  /** Has the holder handle parked events again. Each stays parked until that succeeds. @param offsets - @default all */
  replay(name: string, offsets?: readonly number[]): Promise<void>
  /** Forgets parked events without handling them. @param offsets - @default all */
  discard(name: string, offsets?: readonly number[]): Promise<void>
  /**
   * Parks the failing event or ends its replay, and fences the holder. If none is failing, it parks the oldest unhandled one. `replay` undoes it.
   *
   * @param expected - `position` as `list` has shown it
   * @returns the offset of the event
   * @throws STORE_CONSUMER_MOVED: the position is another, there is no such event, or the event that it would park may not be the failing one
   */
  skip(name: string, expected: { readonly position: number }): Promise<number>
  /**
   * Continues after the offset `to`, and fences the holder. Later events are delivered again, and their commands run again. Earlier ones
   * that are not handled yet never are, unless they are parked.
   *
   * @param move - `position` as `list` has shown it
   * @throws STORE_CONSUMER_MOVED: the position is another; STORE_HISTORY_GONE, STORE_HISTORY_LOST: the history lacks `to`
   */
  seek(name: string, move: { readonly position: number; readonly to: number | 'now' }): Promise<void>
  /** Fences the holder, and lets no process take the name until `resume`. A handler that is running may finish, but cannot commit. */
  pause(name: string): Promise<void>
  /** Ends a pause. An event that has caused it gets all of its retries again. */
  resume(name: string): Promise<void>
  /** Deletes all that the store keeps of the name. A process that still runs it starts from its `after`. */
  remove(name: string): Promise<void>
}

/** Runs durable consumers. */
export interface Consuming<D> {
  /** Lists and changes consumers, without running them. */
  readonly consumers: ConsumerManagement
  /**
   * Calls `handler` with each matching event, in order and at least once. Of all processes that call this with one name, one runs
   * the handler, and another takes over when it dies or stalls. The position is in the store; `query.after` only starts a new name.
   *
   * @param name - 1 to 255 bytes
   * @returns after the first attempt to take the name. It keeps trying while the store is unavailable. With `after: 'now'`, it
   *   returns only once the present offset is known
   * @throws STORE_QUERY_INVALID, STORE_HISTORY_DISABLED, STORE_NOT_AUTHORIZED, STORE_CLOSED; TypeError for invalid options
   */
  consume<Type extends EventType<D> = EventType<D>>(
    name: string,
    query: ConsumerQuery<Type>,
    handler: (events: (Matching<D, Type> | ErasureNotice)[], delivery: Delivery<D>) => unknown,
    options: ConsumerOptions & { readonly batch: number; readonly erasures: true },
  ): Promise<Consumer>
  consume<Type extends EventType<D> = EventType<D>>(
    name: string,
    query: ConsumerQuery<Type>,
    handler: (events: Matching<D, Type>[], delivery: Delivery<D>) => unknown,
    options: ConsumerOptions & BatchOptions<Matching<D, Type>>,
  ): Promise<Consumer>
  // The overloads without `batch` come last, because TypeScript types a handler by the first overload whose
  // required options are given.
  consume<Type extends EventType<D> = EventType<D>>(
    name: string,
    query: ConsumerQuery<Type>,
    handler: (event: Matching<D, Type> | ErasureNotice, delivery: Delivery<D>) => unknown,
    options: ConsumerOptions & { readonly erasures: true },
  ): Promise<Consumer>
  consume<Type extends EventType<D>>(
    name: string,
    query: ConsumerQuery<Type> & { readonly types: readonly Type[] },
    handler: (event: Matching<D, Type>, delivery: Delivery<D>) => unknown,
    options?: ConsumerOptions & ScheduleOptions<Matching<D, Type>>,
  ): Promise<Consumer>
  consume(
    name: string,
    query: ConsumerQuery<EventType<D>>,
    handler: (event: EventOf<D>, delivery: Delivery<D>) => unknown,
    options?: ConsumerOptions & ScheduleOptions<EventOf<D>>,
  ): Promise<Consumer>
}
