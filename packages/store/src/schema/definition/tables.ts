import type { z } from 'zod'
import type { Fields } from './fields.ts'
import type {
  FieldNames,
  Filter,
  KeyOf,
  NewRow,
  OutputPatch,
  OutputRow,
  ParsedRow,
  Patch,
  Row,
} from './row-types.ts'
import type { RowsUpdate } from './rows.ts'

/** A range of rows in key order. A compound key may be given by its first fields, which sort before every key that starts with them. */
export interface Range<K> {
  /** Inclusive lower bound. */
  readonly from?: K | undefined
  /** Exclusive upper bound. */
  readonly to?: K | undefined
  /** Resumes after this key, in the direction of reading: pass the last key of the previous page. */
  readonly after?: K | undefined
  /** Reads from the last row to the first. */
  readonly reverse?: boolean | undefined
  /** Maximum number of rows. */
  readonly limit?: number | undefined
}

/** The first fields of a compound key, or all of them. */
type Leading<K> = K extends readonly [...infer First, unknown]
  ? K | (First extends readonly [] ? never : Leading<First>)
  : K
/** A key or its first fields. The first field alone needs no brackets. */
type Beginning<K> = K extends readonly [infer First, ...unknown[]] ? Leading<K> | First : K

/**
 * Rows in order. Strings sort by UTF-16 code unit and after numbers; in an index, absent values sort first.
 * A query throws a TypeError for a value that no row can have, such as an instance of a class or an invalid date, and for a bound without an order.
 */
export interface Ordered<K, R> extends Iterable<R> {
  range(range: Range<Beginning<K>>): Iterable<R>
  /**
   * With an array: the rows whose first fields equal it. With a string: the rows whose first field starts with that text.
   *
   * @param text - only the rows whose first fields equal `prefix`, and whose next field starts with this text
   */
  prefix(prefix: Beginning<K>, text?: string): Iterable<R>
  first(): R | undefined
  last(): R | undefined
}

type FieldList<K extends FieldNames> = K extends readonly string[]
  ? K
  : K extends string
    ? readonly [K]
    : never
/** `null` stands for an absent value, since `undefined` means "no bound". */
type Bounds<F extends Fields, Names extends readonly string[]> = {
  readonly [I in keyof Names]: Names[I] extends keyof F
    ? z.output<F[Names[I]]> | (undefined extends z.output<F[Names[I]]> ? null : never)
    : never
}
/** An index is ordered by its fields, then by the key. */
type IndexKey<F extends Fields, Index extends FieldNames, K extends FieldNames> = Bounds<
  F,
  readonly [...FieldList<Index>, ...FieldList<K>]
>

/**
 * A committed table. It is immutable and may be kept. Rows are deeply frozen, and the mutating methods of their dates, sets
 * and maps throw. JavaScript cannot freeze a `Uint8Array`: copy one before changing it.
 */
export type TableImage<
  F extends Fields,
  K extends FieldNames,
  Own = undefined,
  Index extends FieldNames = FieldNames,
> = TableReads<F, K> & ([Own] extends [undefined] ? OrderedReads<F, K, Index> : OwnReads<F, Own>)

/** The reads of every table. */
export interface TableReads<F extends Fields, K extends FieldNames> {
  readonly size: number
  get(key: KeyOf<F, K>): Row<F> | undefined
  /** The rows whose fields equal these values. It scans the table unless the key or an index starts with one of the fields. */
  where(fields: Filter<F>): Iterable<Row<F>>
}

/** The reads of a table without custom `rows`, in key order. */
export interface OrderedReads<
  F extends Fields,
  K extends FieldNames,
  Index extends FieldNames,
> extends Ordered<KeyOf<F, K>, Row<F>> {
  /** The rows in the order of an index, then of their keys. @throws TypeError: the table has no such index */
  by<I extends Index>(index: I): Ordered<IndexKey<F, I, K>, Row<F>>
}

/** The reads of a table with custom `rows`. */
export interface OwnReads<F extends Fields, Own> extends Iterable<Row<F>> {
  /** The custom rows, with their own methods. */
  readonly rows: Own
}

/** A table inside a command. Reads see the command's own writes. */
export type TableWriter<
  F extends Fields,
  K extends FieldNames,
  Own = undefined,
  Index extends FieldNames = FieldNames,
> = TableImage<F, K, Own, Index> & TableWrites<F, K> & ([Own] extends [undefined] ? unknown : OwnWrites<Own>)

/** A table with `writes: 'output'` inside a command. */
export type OutputTableWriter<
  F extends Fields,
  K extends FieldNames,
  Own = undefined,
  Index extends FieldNames = FieldNames,
> = TableImage<F, K, Own, Index> & OutputWrites<F, K> & ([Own] extends [undefined] ? unknown : OwnWrites<Own>)

/** The writes of a table with `writes: 'output'`. They run a transform only on a value that is wrapped in `asInput`. */
export interface OutputWrites<F extends Fields, K extends FieldNames> extends Pick<
  TableWrites<F, K>,
  'has' | 'edit' | 'delete'
> {
  /** Checks the row, and inserts it or replaces the row with its key. @throws STORE_RECORD_INVALID, STORE_UNIQUE_VIOLATION */
  set(row: OutputRow<F>): void
  /**
   * Changes some fields, and checks only those. A field that is `undefined` stays unchanged; `unset` clears it.
   *
   * @throws STORE_ROW_MISSING, STORE_RECORD_INVALID, STORE_UNIQUE_VIOLATION
   */
  patch(key: KeyOf<F, K>, fields: OutputPatch<F, KeyNames<K>>): void
}

/** The additional writes of a table with custom `rows`. */
export interface OwnWrites<Own> {
  /**
   * Changes rows in place, without validation or an object for each. Only for the `changes` of an event, which is the record.
   *
   * @throws STORE_WRITE_MISPLACED in a command
   */
  update(update: RowsUpdate<Own>): void
}

type KeyNames<K extends FieldNames> = K extends readonly string[] ? K[number] : K

/** The writes of every table. */
export interface TableWrites<F extends Fields, K extends FieldNames> {
  /** Whether the table has a row with this key. */
  has(key: KeyOf<F, K>): boolean
  /** Parses the row, and inserts it or replaces the row with its key. @throws STORE_RECORD_INVALID, STORE_UNIQUE_VIOLATION */
  set(row: NewRow<F> | ParsedRow<F>): void
  /**
   * Changes some fields, and parses only those. A field that is `undefined` stays unchanged; `unset` clears it.
   *
   * @throws STORE_ROW_MISSING, STORE_RECORD_INVALID, STORE_UNIQUE_VIOLATION
   */
  patch(key: KeyOf<F, K>, fields: Patch<F, KeyNames<K>>): void
  /**
   * The row, to assign to: `tx.accounts.edit('alice').balance += 5`. Consecutive assignments become one record, and only the
   * assigned fields are checked. Assigning `undefined` clears a field.
   *
   * @throws STORE_ROW_MISSING
   */
  edit(key: KeyOf<F, K>): Editable<F, KeyNames<K>>
  /** Does nothing if there is no such row. */
  delete(key: KeyOf<F, K>): void
}

/** A row whose fields can be assigned, except its key. Replace nested arrays and objects; they are frozen. */
export type Editable<F extends Fields, K> = {
  -readonly [Name in keyof Row<F> as Name extends K ? never : Name]: Row<F>[Name]
} & { readonly [Name in keyof Row<F> as Name extends K ? Name : never]: Row<F>[Name] }
