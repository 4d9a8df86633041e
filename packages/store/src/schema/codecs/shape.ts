/** The stored layout of a schema, as plain data. It excludes refinements. */
export type Shape =
  | string
  | { readonly one: readonly unknown[] }
  | { readonly optional: Shape }
  | { readonly nullable: Shape }
  | { readonly default: unknown; readonly of: Shape }
  | { readonly array: Shape }
  | { readonly tuple: readonly Shape[]; readonly rest?: Shape }
  | { readonly record: Shape }
  | { readonly union: readonly Shape[] }
  | { readonly fields: FieldShapes }

/** In the order of their positions in a record. */
export type FieldShapes = readonly (readonly [name: string, shape: Shape, formerNames?: readonly string[]])[]

/** What the records of a table hold. */
export interface TableShape {
  readonly kind: 'table'
  /** How many of the first fields are the key. */
  readonly key: number
  /** Before the first migration. */
  readonly fields: FieldShapes
  /** The fields after each migration. */
  readonly migrated?: readonly FieldShapes[]
}

/** What the records of a part hold. */
export type PartShape =
  | TableShape
  | { readonly kind: 'value'; readonly value: Shape }
  | {
      readonly kind: 'event'
      /** The event writes to tables. */
      readonly changes: boolean
      /** The record ids of the parts that its `changes` use. Outlines of release 0.3 and earlier lack them. */
      readonly uses?: readonly string[]
      readonly fields: FieldShapes
    }
  | { readonly kind: 'fold'; readonly fields: FieldShapes }

/** The stored schema of a definition as plain data, by record id (`10.3` is record 3 in scope 10). */
export type Outline = Readonly<Record<string, { readonly name: string } & PartShape>>
