import type { z } from 'zod'
import type {
  At,
  CommandAt,
  Complete,
  Definition,
  Event,
  Fold,
  Followed,
  FoldSteps,
  IndexField,
  KeyField,
  KeyOf,
  Memory,
  OutputEvent,
  PlainEvent,
  Row,
  Scope,
  Table,
  Tx,
  Uses,
  Value,
} from './parts.ts'
import { declared, type Fields, type FieldsOrObject } from './fields.ts'
import type { EventOptions, Indexed } from './events.ts'
import type { Migration } from './migration.ts'
import type { Rows } from './rows.ts'
import { givenWrites, type WritesOption, type Writing } from './writes.ts'

const tableOptions: ReadonlySet<string> = new Set([
  'key',
  'index',
  'unique',
  'covering',
  'migrations',
  'rows',
  'storage',
  'writes',
])

/** The possible keys. Both branches are the same type, but the compiler's message for the second states the rule. */
type KeyOption<F extends Fields> = [Extract<z.output<F[keyof F]>, null | undefined>] extends [never]
  ? KeyField<F> | readonly KeyField<F>[]
  : NonOptionalStringOrNumberField<F>
type NonOptionalStringOrNumberField<F extends Fields> = KeyField<F> | readonly KeyField<F>[] | NoKey<F>

/** Keeps the name in the message if no field can be a key. It is `never` for every valid table. */
type NoKey<F extends Fields> = string extends keyof F
  ? never
  : [KeyField<F>] extends [never]
    ? 'no field can be a key'
    : never

/**
 * A table: rows by key. `id` identifies its records in the log, and must never be reused.
 *
 *     const flags = table(1, { name: z.string(), on: z.boolean() }, { key: 'name' })
 *
 * New fields go last, and must be optional or have a constant default. Other changes need a migration.
 */
export function table<
  const Id extends number,
  F extends Fields,
  const K extends KeyOption<F>,
  Own extends Rows<KeyOf<F, K>, Row<F>> | undefined = undefined,
  const Index extends IndexField<F> | KeyField<F> | readonly (IndexField<F> | KeyField<F>)[] = never,
  const Unique extends IndexField<F> | readonly IndexField<F>[] = never,
  Writes extends 'output' | undefined = undefined,
>(
  id: Id,
  fields: FieldsOrObject<F>,
  options: {
    /** A string or number field, or a list of them. */
    readonly key: K
    /** Fields, or lists of fields, for `where` and `by`. Indexes are derived, and may be added or removed at any time. */
    readonly index?: readonly Index[]
    /** Indexes in which no two rows may have the same values. Rows with an absent value are exempt. */
    readonly unique?: readonly Unique[]
    /**
     * Those of `index` and `unique` that hold a copy of each row on disk, so that a range needs no lookup for each. Each copy takes
     * space, and every update rewrites it. A change builds the files again. It has no effect on the heap. @default none
     */
    readonly covering?: readonly NoInfer<Index | Unique>[]
    /** Earlier versions of the table, oldest first. See `migration`. */
    readonly migrations?: readonly Migration[]
    /** A custom, empty container for the rows. */
    readonly rows?: Own
    /**
     * Where a node keeps the rows. With `'disk'` they are in checksummed files, which may exceed the heap, and a start does not load
     * them. Reads stay synchronous, and can throw STORE_TABLE_DAMAGED. Nodes may differ, and a change needs no migration.
     * @default 'memory'
     */
    readonly storage?: 'memory' | 'disk' | undefined
    /** With `'output'`, writes take zod's output types, and only `asInput` runs a transform. Required if a field has one. */
    readonly writes?: Writes
  },
): Table<F, K, Id, Own, Index | Unique> & Writing<Writes> {
  const { key, index = [], unique = [], covering, migrations = [], rows, storage, writes } = options
  const unknownOptions = Object.keys(options).filter((name) => !tableOptions.has(name))
  const made: Table<F, K, Id, Own, Index | Unique> = {
    kind: 'table',
    id,
    ...declared(fields),
    key,
    index,
    unique,
    migrations,
    rows: rows as Own,
    ...(covering !== undefined && { covering }),
    ...(storage !== undefined && { storage }),
    unknownOptions,
  }
  return Object.assign(made, { writes }) as typeof made & Writing<Writes>
}

/** Declares a single value: `value(2, z.int(), 0)`. It is `initial` until a record sets it. */
export function value<T extends z.ZodType, Writes extends 'output' | undefined = undefined>(
  id: number,
  schema: T,
  initial: z.output<T>,
  options?: WritesOption<Writes>,
): Value<T> & Writing<Writes> {
  return { kind: 'value', id, schema, initial, ...givenWrites(options) } as Value<T> & Writing<Writes>
}

/**
 * Declares an event: a record of something that happened. By itself it changes nothing. A store with permanent history
 * finds it by its type and its `tags`. With `changes`, it derives table writes that need no records of their own.
 *
 *     const OrderShipped = event(3, { id: z.string() }).changes({ orders }, (tx, { id }) =>
 *       tx.orders.patch(id, { shipped: true }),
 *     )
 */
export function event<
  const Id extends number,
  F extends Fields,
  Writes extends 'output' | undefined = undefined,
>(
  id: Id,
  fields: FieldsOrObject<F>,
  {
    tags,
    tagsVersion,
    erased,
    upcasts,
    writes,
    ...unknown
  }: EventOptions<NoInfer<F>> & WritesOption<Writes> = {},
): [Writes] extends ['output'] ? OutputEvent<F, Id> : PlainEvent<F, Id> {
  const indexed: Indexed = { tags, tagsVersion, erased, upcasts, unknownOptions: Object.keys(unknown) }
  const plain = { kind: 'event', id, ...declared(fields), uses: {}, ...indexed, writes } as const
  const declaredEvent: PlainEvent<F, Id> = {
    ...plain,
    changes<U extends Uses>(uses: U, fold: (tx: Tx<U>, event: Row<F>, at: At) => unknown) {
      const made: Event<F, Id, U> & Followed = { ...plain, uses, follow: fold }
      return made
    },
  }
  return declaredEvent as OutputEvent<F, Id>
}

/** Declares a custom image with its own fold function, for data that does not fit a table. */
export function fold<F extends Fields, Own, Writes extends 'output' | undefined = undefined>(
  id: number,
  fields: FieldsOrObject<F>,
  how: FoldSteps<F, Own>,
  options?: WritesOption<Writes>,
): Fold<F, Own> & Writing<Writes> {
  return { kind: 'fold', id, ...declared(fields), how, ...givenWrites(options) } as Fold<F, Own> &
    Writing<Writes>
}

/** Nests a definition in another. It keeps its own names and record ids, and may be nested several times. */
export function scope<D extends Definition>(id: number, definition: D & Complete<D>): Scope<D> {
  return { kind: 'scope', id, definition }
}

/**
 * Declares leader-only state, such as heartbeats, sessions or caches. `make` is called on a new leader before the first command
 * that uses it. It is never logged, and a refusal does not roll it back.
 */
export function memory<U extends Uses, T extends object>(
  uses: U,
  make: (image: Tx<U>, at: CommandAt) => T,
): Memory<T, U> {
  return { kind: 'memory', uses, make }
}
