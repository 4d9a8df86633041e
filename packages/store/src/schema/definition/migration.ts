import { z } from 'zod'
import { defOf, type Schema } from '../zod/walk.ts'
import { type Declared, declared, type Fields, type FieldsOrObject } from './fields.ts'
import type { Any } from './any.ts'
import type { NewRow, Row } from './row-types.ts'
import { givenWrites, type WritesOption } from './writes.ts'

/** One step in the history of a table. See {@link migration}. */
export interface Migration extends Declared {
  readonly kind: 'migration'
  readonly up: (row: never) => unknown
  readonly down?: ((row: never) => unknown) | undefined
}

/**
 * Declares that a table had the fields `from`, and how to convert such a row. List a table's migrations oldest first, and
 * never remove one.
 *
 *     table(1, { id: z.string(), age: z.int() }, {
 *       key: 'id',
 *       migrations: [migration({ id: z.string(), age: z.string() }, (row) => ({ ...row, age: Number(row.age) }))],
 *     })
 *
 * `up` returns the row for the next version of the table, with the same key, or `null` to delete it. The leader converts and
 * validates every row before it writes any, once all members run a definition with the migration.
 *
 * `down` is the inverse of `up`. With it, the table accepts writes during the rolling upgrade too, and stores them in the previous
 * version. A row that `down` and then `up` would change is refused with STORE_UPGRADE_PENDING until the migration begins.
 *
 * With `{ writes: 'output' }` as the last argument, both functions return stored values, and only `asInput` runs a transform. That is
 * required if the rows that they return have a transform, and a migration does not inherit it from its table.
 * docs/reference/migrations.md has the details.
 */
export function migration<F extends Fields>(
  from: FieldsOrObject<F>,
  up: (row: Row<F>) => Readonly<Record<string, unknown>> | null,
  down?: ((row: Any) => NewRow<F> | Row<F>) | WritesOption,
  options?: WritesOption,
): Migration {
  if (typeof down === 'object' && down !== null && options === undefined)
    return { kind: 'migration', ...declared(from), up, down: undefined, ...givenWrites(down) }
  return {
    kind: 'migration',
    ...declared(from),
    up,
    down: down as Migration['down'],
    ...givenWrites(options),
  }
}

const formerNames = new WeakMap<Schema, readonly string[]>()

/**
 * Declares that the field at this position had another name. It works in tables and events, also in nested objects. Records hold
 * no names, so nothing is rewritten, and nodes with the old name can run alongside. A packed value, such as a map or a set, does hold
 * names: a rename inside one needs a migration or an upcast.
 *
 *     table(1, { id: z.string(), blocked: renamedFrom('banned', z.boolean()) }, { key: 'id' })
 */
export function renamedFrom<T extends z.ZodType>(name: string, schema: T): T {
  // A copy, so that other uses of `schema` do not get the name.
  const copy = z.core.clone(schema)
  Object.assign(copy._zod.bag, schema._zod.bag)
  formerNames.set(copy, [name, ...formerNamesOf(schema)])
  return copy
}

/** The names given to {@link renamedFrom}, also below `.optional()`, `.default()` and similar wrappers. */
export function formerNamesOf(schema: Schema): readonly string[] {
  const def = defOf(schema)
  const inner = 'innerType' in def ? def.innerType : schema._zod.parent
  return formerNames.get(schema) ?? (inner === undefined ? [] : formerNamesOf(inner))
}
