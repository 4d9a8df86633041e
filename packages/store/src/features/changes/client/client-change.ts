import type { Any } from '../../../schema/definition/any.ts'
import type { Key, KeyOf, KeyPart, Row, Scope, Table } from '../../../schema/definition/parts.ts'

/** The first fields of a key, or all of them. */
type Prefix<K> = K extends readonly [...infer First, unknown]
  ? K | Prefix<Readonly<First>>
  : K extends readonly []
    ? K
    : readonly [] | readonly [K]

/** A string in one of these fields. */
type Where<Field> = Field extends string ? Readonly<Record<Field, string>> : never

/**
 * A table of `D` by its name, which is `scope.table` in a scope; or those of its rows whose keys begin with the fields in `prefix`; or
 * those that have the string in `where`. That field needs an index of its own, and `changes` waits during a migration. A row that no
 * longer has the string is reported as deleted. One call selects from a table either by prefixes, or by values of one field.
 */
export type TableSelection<D, Path extends string = ''> = string extends keyof D
  ? | string
    | { readonly table: string; readonly prefix?: readonly KeyPart[] | undefined }
    | { readonly table: string; readonly where: Where<string> }
  : {
      [Name in keyof D & string]: D[Name] extends Table<infer F, infer K, Any, Any, infer Index>
        ? | `${Path}${Name}`
          | { readonly table: `${Path}${Name}`; readonly prefix?: Prefix<KeyOf<F, K>> | undefined }
          | { readonly table: `${Path}${Name}`; readonly where: Where<Index> }
        : D[Name] extends Scope<infer Inner>
          ? TableSelection<Inner, `${Path}${Name}.`>
          : never
    }[keyof D & string]

type NameOf<Selection> = Selection extends { readonly table: infer Name } ? Name : Selection
type First<Name> = Name extends `${infer Outer}.${string}` ? Outer : Name
type Within<Name, Outer> = Name extends `${Outer & string}.${infer Inner}` ? Inner : never

/** A row that was set, or deleted if `after` is undefined. */
export interface ChangedRow<K = Key, R = unknown> {
  readonly key: K
  readonly after: R | undefined
}

type ChosenRows<D, Names> = string extends keyof D
  ? Any
  : {
      readonly [Name in keyof D & First<Names>]: D[Name] extends Table<infer F, infer K, Any, Any, Any>
        ? readonly ChangedRow<KeyOf<F, K>, Row<F>>[]
        : D[Name] extends Scope<infer Inner>
          ? ChosenRows<Inner, Within<Names, Name>>
          : never
    }

/** A step of a client's chosen rows from one committed state to a later one. */
export interface ClientChange<D, Selection = TableSelection<D>> {
  /** The offset of the state. To resume here later: `changes({ tables, after: offset })`, with the same `tables`. */
  readonly offset: number
  /** `rows` has all chosen rows; discard what you had. */
  readonly reset: boolean
  /**
   * For each chosen table, the rows that were set or deleted since the previous change, each once and in no particular order. A row
   * that has changed and changed back may be among them.
   */
  readonly rows: ChosenRows<D, NameOf<Selection>>
}

/** Options of a client's `changes`. */
export interface ClientChangesOptions<Selection> {
  /** The rows to follow: 1 to 4,096 selections. They may name a table several times, and may overlap. */
  readonly tables: readonly Selection[]
  /** The offset of the last change that was processed. @default the first change is a reset */
  readonly after?: number | undefined
  /** Ends the iteration, without an error. */
  readonly signal?: AbortSignal | undefined
}
