import type { z } from 'zod'
import type { Fields } from './fields.ts'
import type { unset } from './unset.ts'

type Output<F extends Fields> = z.output<z.ZodObject<F>>
type Input<F extends Fields> = z.input<z.ZodObject<F>>
type Plain = string | number | bigint | boolean | symbol | null | undefined | Date | Uint8Array
/** All the way down, or an image could be changed by pushing to an array in it. */
type Frozen<T> = unknown extends T
  ? T
  : T extends Plain
    ? T
    : T extends ReadonlyMap<infer K, infer V>
      ? ReadonlyMap<K, V>
      : T extends ReadonlySet<infer V>
        ? ReadonlySet<V>
        : T extends readonly (infer Item)[]
          ? Item[] extends T
            ? readonly Frozen<Item>[]
            : FrozenEntries<T>
          : FrozenEntries<T>
// Arrays have their own branch above: mapping one is eager, and never ends for z.json().
type FrozenEntries<T> = { readonly [Name in keyof T]: Frozen<T[Name]> }

// `& {}` makes messages and tooltips show the fields instead of the name of a type.
/** A row as it is read, with defaults filled in. */
export type Row<F extends Fields> = { readonly [Name in keyof Output<F>]: Frozen<Output<F>[Name]> } & {}
/** A row as it is written: fields with a default are optional. */
export type NewRow<F extends Fields> = { readonly [Name in keyof Input<F>]: Frozen<Input<F>[Name]> } & {}
/** Any subset of the fields of a row, except those in `K`. */
export type SomeOf<F extends Fields, K> = {
  readonly [Name in keyof Input<F> as Name extends K ? never : Name]?: Frozen<Input<F>[Name]> | undefined
} & {}

/** A parsed row, where coercions or transforms make its type differ from {@link NewRow}. */
export type ParsedRow<F extends Fields> = Output<F> extends Input<F> ? never : Row<F>
/** The fields to change in a row, except those in `K`. {@link unset} clears a field. */
export type Patch<F extends Fields, K> = {
  readonly [Name in keyof Input<F> as Name extends K ? never : Name]?:
    | Frozen<Input<F>[Name]>
    | (Name extends keyof Output<F> ? Frozen<Output<F>[Name]> : never)
    | (undefined extends Input<F>[Name] ? typeof unset : never)
    | undefined
} & {}
/** A row as a part with `writes: 'output'` takes it: zod's output types. A field with a default may be omitted. */
export type OutputRow<F extends Fields> = Merged<
  Omit<Row<F>, Omittable<F>> & { readonly [Name in Omittable<F> & keyof Row<F>]?: Row<F>[Name] | undefined }
>
type Omittable<F extends Fields> = {
  [Name in keyof Input<F>]-?: {} extends Pick<Input<F>, Name> ? Name : never
}[keyof Input<F>]
type Merged<T> = { [Name in keyof T]: T[Name] } & {}
/** The fields to change in a row of a table with `writes: 'output'`, except those in `K`. */
export type OutputPatch<F extends Fields, K> = {
  readonly [Name in keyof Input<F> as Name extends K ? never : Name]?:
    | Frozen<Output<F>[Name & keyof Output<F>]>
    | (undefined extends Input<F>[Name] ? typeof unset : never)
    | undefined
} & {}
/** The values that `where` looks for. */
export type Filter<F extends Fields> = {
  readonly [Name in keyof Output<F>]?: Frozen<Output<F>[Name]> | undefined
} & {}

/** The types allowed in a key. */
export type KeyPart = string | number
/** The key of a row: the value of a field, or of several in their order. */
export type Key = KeyPart | readonly KeyPart[]
/** The names of the fields that can be part of a key. */
export type KeyField<F extends Fields> = {
  [Name in keyof F & string]: z.output<F[Name]> extends KeyPart ? Name : never
}[keyof F & string]
/** The names of the fields that can be indexed. */
export type IndexField<F extends Fields> = {
  [Name in keyof F & string]: z.output<F[Name]> extends KeyPart | bigint | boolean | Date | null | undefined
    ? Name
    : never
}[keyof F & string]
/** A field, or several in their order. */
export type FieldNames = string | readonly string[]

/** The type of the keys of a table whose key is made of the fields `K`. */
export type KeyOf<F extends Fields, K extends FieldNames> = K extends readonly string[]
  ? { readonly [I in keyof K]: K[I] extends keyof F ? z.output<F[K[I]]> : never }
  : K extends string
    ? z.output<F[K]> & KeyPart
    : never
