/** How a row changed between two images. */
export interface RowChange<K, R> {
  readonly key: K
  /** `undefined` if the row was inserted. */
  readonly before: R | undefined
  /** `undefined` if the row was deleted. */
  readonly after: R | undefined
}

/**
 * Custom row storage for a table, where one object per row costs too much memory.
 *
 * It is immutable, except to the `owner` that is building it: parts created under the same owner may be changed in place, and
 * all others must be copied. A row passed to it may change later, so it must store the values and not the object.
 */
export interface Rows<K, R> extends Iterable<R> {
  readonly size: number
  get(key: K): R | undefined
  /** Whether the row exists. Implement it if that is cheaper than `get`. */
  has?(key: K): boolean
  set(key: K, row: R, owner: object): Rows<K, R>
  delete(key: K, owner: object): Rows<K, R>
  where(fields: Partial<R>): Iterable<R>
  /** The changes since an older version. Its cost should be proportional to the difference. */
  since(older: this): Iterable<RowChange<K, R>>
  /**
   * Like `set`, but reads the row's `count` fields directly from a record, key first. Missing trailing fields have their
   * defaults, and unknown trailing fields are skipped. Only for tables whose fields are strings, numbers, booleans and arrays
   * of them.
   */
  read?(from: RecordReader, count: number, owner: object): Rows<K, R>
  /**
   * Writes all rows for a snapshot in a custom format, in groups of a few kilobytes. The bytes must be the same on every node.
   * Requires `readGroup` and `rowsInGroup`. A definition that lacks them, or this table, cannot load such a snapshot.
   */
  groups?(): Iterable<GroupWriter>
  /** Sets the rows of the group whose `count` values come next. */
  readGroup?(from: RecordReader, count: number, owner: object): Rows<K, R>
  /** The rows of the group whose `count` values come next, for tools that show a snapshot. */
  rowsInGroup?(from: RecordReader, count: number): readonly R[]
}

/** Reads the values of a record in order. Each method throws if the next value has another type. */
export interface RecordReader {
  /** Whether a string comes next. */
  readonly isAtString: boolean
  string(): string
  number(): number
  /** Reads an array header and returns its length. */
  array(): number
  /** Skips one value of any type. */
  skip(): void
}

/** Writes the values of a record in order. */
export interface RecordWriter {
  string(value: string): void
  number(value: number): void
  /** Writes the header of an array of this length. */
  array(count: number): void
}

/** Appends the values of a group of rows. @returns their number */
export type GroupWriter = (out: RecordWriter) => number

/**
 * Changes custom rows through their own methods. It writes any values that it derives beyond the event's to `derived`, which
 * enters the state hash.
 */
export type RowsUpdate<Own> = (rows: Own, owner: object, derived: RecordWriter) => Own
