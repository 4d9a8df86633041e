import type { Any } from './any.ts'
import type { Declared, Fields } from './fields.ts'
import type { Migration } from './migration.ts'
import type { FieldNames, KeyOf, NewRow, OutputRow, ParsedRow, Row } from './row-types.ts'
import type { RowChange } from './rows.ts'
import type { OutputTableWriter, TableImage, TableWriter } from './tables.ts'
import type { WritesOutput } from './writes.ts'
import type { z } from 'zod'

export type * from './row-types.ts'

/** The result of a command or an event, which must not be a promise. Do asynchronous work before or after `execute`. */
export type Synchronous =
  | undefined
  | null
  | string
  | number
  | bigint
  | boolean
  | (object & { readonly then?: never })
  | NotAsync

/** It allows nothing more. The compiler explains a promise against the option that shares most of its names, so this states the mistake. */
type NotAsync = {
  readonly then: never
  readonly catch: never
  readonly 'this function must not be async; await before or after execute': never
}

/** A record's offset, and the time at which the leader wrote it. */
export interface At {
  /** The offset of the next record. It increases as a command writes. */
  readonly offset: number
  /** Milliseconds since 1970, by the leader's clock. */
  readonly now: number
}

/** The context of a command: its third argument. */
export interface CommandAt extends At {
  /**
   * Monotonic milliseconds for which this leader has been able to serve. A pause of its process counts as at most 200 ms, and a
   * period without a majority or with stalled commits as at most a second.
   */
  readonly up: number
  /**
   * Identifies the call. It is the same in every step of a command that returns `again`, also after a leader change. Empty for
   * periodic commands.
   */
  readonly callId: string
  /**
   * The caller, as in `User:alice`: the principal given to `onBehalfOf`, or else the client or node that sent the command.
   * Undefined for calls in the leader's own process. Without an `authorization`, any caller may name any principal.
   */
  readonly principal: string | undefined
  /** Returns a random number in [0, 1). */
  random(): number
}

/** Rows by key. The store derives its records, fold, snapshot and change feed. */
export interface Table<
  F extends Fields,
  K extends FieldNames,
  Id extends number = number,
  Own = undefined,
  Index extends FieldNames = FieldNames,
> extends Declared<F> {
  readonly kind: 'table'
  readonly id: Id
  readonly key: K
  readonly index: readonly Index[]
  readonly unique?: readonly FieldNames[]
  readonly covering?: readonly FieldNames[]
  readonly migrations?: readonly Migration[]
  readonly rows: Own
  readonly storage?: 'memory' | 'disk' | undefined
  /** Options that `table` does not know. Opening a store refuses them. */
  readonly unknownOptions?: readonly string[]
}

/** A table with any fields. */
export type AnyTable = Table<Fields, FieldNames, number, unknown>

/** A single value. */
export interface Value<T extends z.ZodType> {
  readonly kind: 'value'
  readonly id: number
  readonly schema: T
  readonly initial: unknown
}

/** An event, optionally with the changes that it causes. */
export interface Event<
  F extends Fields,
  Id extends number = number,
  U extends Uses = Uses,
> extends Declared<F> {
  readonly kind: 'event'
  readonly id: Id
  readonly uses: U
}

/** An event without `changes`. */
export interface PlainEvent<F extends Fields, Id extends number = number> extends Event<F, Id, {}> {
  /**
   * Declares the event's changes. They run on every node and on every replay, so they must be deterministic and must never be
   * edited.
   */
  changes<U extends Uses>(
    uses: U,
    fold: (tx: Tx<U>, event: Row<F>, at: At) => Synchronous | void,
  ): Event<F, Id, U>
}

/** An event with `writes: 'output'` and without `changes`. */
export interface OutputEvent<F extends Fields, Id extends number = number>
  extends PlainEvent<F, Id>, WritesOutput {
  /** See {@link PlainEvent}. */
  changes<U extends Uses>(
    uses: U,
    fold: (tx: Tx<U>, event: Row<F>, at: At) => Synchronous | void,
  ): Event<F, Id, U> & WritesOutput
}

/** The properties that `changes` adds to an event. They are kept out of the event's type, to keep compiler messages short. */
export interface Followed {
  readonly follow: (tx: never, event: never, at: At) => unknown
}

/** A custom image with its own fold function. */
export interface Fold<F extends Fields, Own> extends Declared<F> {
  readonly kind: 'fold'
  readonly id: number
  readonly how: FoldSteps<F, Own>
}

/** The functions of a custom image. All three must be deterministic and must never be edited. */
export interface FoldSteps<F extends Fields, Own> {
  empty(): Own
  /** Returns the next image, without modifying the previous one. */
  step(image: Own, record: Row<F>, at: At): Own
  /** Records that rebuild `image` from the empty one; `step` gets them with an `at` of zeros. */
  snapshot(image: Own): Iterable<NewRow<F> | ParsedRow<F>>
}

/** State that only the leader has. It is recreated for each term, never logged, and not rolled back by a refusal. */
export interface Memory<T, U extends Uses = Uses> {
  readonly kind: 'memory'
  readonly uses: U
  readonly make: (image: Tx<U>, at: CommandAt) => T
}

/** The events of an entity, by their names in its `evolve`. */
export type EntityEvents = Readonly<Record<string, Event<Any, Any, Any>>>

declare const types: unique symbol

/** A state that is derived from the events with some tags. See `entity`. */
export interface Entity<State, Key = unknown, Events extends EntityEvents = EntityEvents> {
  readonly kind: 'entity'
  readonly uses: Events
  /** For the compiler only. */
  readonly [types]?: (key: Key) => State
}

/** An entity as a command sees it. */
export interface EntityReader<State, Key, Input> {
  /**
   * The frozen state after every earlier event, including the command's own. A failure fails the command, even if it is caught.
   *
   * @param key - with one, the leader may have to load the entity and start the command again @default the input of the command
   */
  get(...key: [Input] extends [Key] ? [key?: Key] : [key: Key]): State
}

/** A nested definition, with its own record ids and names. */
export interface Scope<D extends Definition> {
  readonly kind: 'scope'
  readonly id: number
  readonly definition: D
}

/** An ordinary function over a transaction, which other commands may call, and which `execute` runs on the leader. */
export interface Command<U extends Uses, I extends Fields, Answer> {
  (tx: Tx<U>, input: NewRow<I> | ParsedRow<I>): Answer
  readonly kind: 'command'
  readonly uses: U
  readonly fields: I
  /** Milliseconds between periodic runs on the leader. */
  readonly every: number | undefined
  /** Milliseconds by which the response may be delayed if the command wrote nothing. */
  readonly answerDelayMs: number
  /** Whether observers send it inside their fetches. */
  readonly withFetch: boolean
}

// `any` here only says "of any kind".
/** Any part except a command. */
export type Data =
  | Table<Any, Any, Any, Any, Any>
  | Value<Any>
  | Event<Any, Any, Any>
  | Fold<Any, Any>
  | Scope<Any>
  | Memory<Any, Any>
  | Entity<Any, Any, Any>
export type AnyCommand = Command<Any, Any, Any>
export type Part = Data | AnyCommand
/** The parts that a command or an event uses, by their names in its `tx`. */
export type Uses = Readonly<Record<string, Data>>
/** The parts of a store, by name: a plain object, or a module. */
export type Definition = Readonly<Record<string, Part>>

type Missing<D, U> = {
  [Alias in keyof U & string]: U[Alias] extends { readonly kind: 'entity'; readonly uses: infer Events }
    ? Missing<D, Events>
    : U[Alias] extends D[keyof D]
      ? never
      : Alias
}[keyof U & string]
/** Checks at compile time that a definition has every part that its commands use. */
export type Complete<D> = {
  readonly [Name in keyof D]: D[Name] extends { readonly uses: infer U }
    ? [Missing<D, U>] extends [never]
      ? unknown
      : `'${Name & string}' uses '${Missing<D, U>}', which is not in this definition`
    : unknown
}

/** A value as a command sees it. */
export interface ValueWriter<T, Given = T> {
  get(): T
  /** Checks the value and stores it. */
  set(value: Given): void
}

/** A custom image as a command sees it. */
export interface FoldWriter<F extends Fields, Own, Given = NewRow<F> | ParsedRow<F>> {
  readonly image: Own
  record(record: Given): void
}

/** A transaction. Reads see the latest state and the transaction's own writes; writes become records. */
export type Tx<U, Input = unknown> = {
  readonly [Name in keyof U as U[Name] extends AnyCommand ? never : Name]: U[Name] extends Table<
    infer F,
    infer K,
    Any,
    infer Own,
    infer Index
  >
    ? U[Name] extends WritesOutput
      ? OutputTableWriter<F, K, Own, Index>
      : TableWriter<F, K, Own, Index>
    : U[Name] extends Memory<infer T, Any>
      ? T
      : U[Name] extends Value<infer T>
        ? ValueWriter<z.output<T>, U[Name] extends WritesOutput ? z.output<T> : z.input<T> | z.output<T>>
        : U[Name] extends Event<infer F, Any, Any>
          ? U[Name] extends WritesOutput
            ? (event: OutputRow<F>) => void
            : (event: NewRow<F> | ParsedRow<F>) => void
          : U[Name] extends Fold<infer F, infer Own>
            ? U[Name] extends WritesOutput
              ? FoldWriter<F, Own, OutputRow<F>>
              : FoldWriter<F, Own>
            : U[Name] extends Scope<infer D>
              ? Tx<D>
              : U[Name] extends Entity<infer State, infer Key, Any>
                ? EntityReader<State, Key, Input>
                : never
}

/** Everything a store holds at one offset. */
export type Image<D> = {
  readonly [
    Name in keyof D as D[Name] extends
      | AnyCommand
      | Event<Any, Any, Any>
      | Memory<Any, Any>
      | Entity<Any, Any, Any>
      ? never
      : Name
  ]: D[Name] extends Table<infer F, infer K, Any, infer Own, infer Index>
    ? TableImage<F, K, Own, Index>
    : D[Name] extends Value<infer T>
      ? z.output<T>
      : D[Name] extends Fold<Any, infer Own>
        ? Own
        : D[Name] extends Scope<infer Inner>
          ? Image<Inner>
          : never
}

/** The rows that differ between two images, by table. */
export type RowChanges<D> = {
  readonly [
    Name in keyof D as D[Name] extends Table<Any, Any, Any, Any, Any> | Scope<Any> ? Name : never
  ]: D[Name] extends Table<infer F, infer K, Any, Any, Any>
    ? Iterable<RowChange<KeyOf<F, K>, Row<F>>>
    : D[Name] extends Scope<infer Inner>
      ? RowChanges<Inner>
      : never
}

/** A decoded record, as used in tests, change feeds and history. */
export type RecordOf<D, Prefix extends string = ''> = {
  [Name in keyof D & string]: D[Name] extends Table<infer F, infer K, Any, Any, Any>
    ? | { readonly type: `${Prefix}${Name}`; readonly set: Row<F> }
      | { readonly type: `${Prefix}${Name}`; readonly delete: KeyOf<F, K> }
    : D[Name] extends Event<infer F, Any, Any>
      ? { readonly type: `${Prefix}${Name}`; readonly data: Row<F> }
      : D[Name] extends Fold<infer F, Any>
        ? { readonly type: `${Prefix}${Name}`; readonly data: Row<F> }
        : D[Name] extends Value<infer T>
          ? { readonly type: `${Prefix}${Name}`; readonly set: z.output<T> }
          : D[Name] extends Scope<infer Inner>
            ? RecordOf<Inner, `${Prefix}${Name}.`>
            : never
}[keyof D & string]
