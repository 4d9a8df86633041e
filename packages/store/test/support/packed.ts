import { type Logger, silentLogger } from '@quorate/base'
import { z } from 'zod'
import { command, event, openStore, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import {
  decodeRecordedSchema,
  encodeRecordedSchema,
} from '../../src/state-machine/migrations/recorded-schema.ts'
import { TypeCheck } from '../../src/state-machine/migrations/type-check.ts'
import type { Reopen } from './versions.ts'

/** The kinds of part that {@link holding} makes. */
export type Kind = 'table' | 'event'

/** A definition whose part `r` has the field `v`, and whose command `put` writes it. */
export function holding(kind: Kind, v: z.ZodType, options: Any = {}, id = 1): Any {
  if (kind === 'event') {
    const r = event(id, { v }, options)
    return { r, put: command({ r }, { v }, (tx, input) => tx.r(input)) }
  }
  const r = table(id, { id: z.int(), v }, { ...(options as object), key: 'id' })
  return { r, put: command({ r }, { v }, (tx, input) => tx.r.set({ id: tx.r.size, ...input })) }
}

/** Opens a definition of {@link holding}. */
export async function open(definition: Any, place: Reopen, options: object = {}): Promise<Any> {
  return openStore(definition, { logger: silentLogger, ...(await place()), ...options })
}

/** Opens a definition of {@link holding}, writes these values, and closes it. */
export async function deploy(definition: Any, place: Reopen, ...values: unknown[]): Promise<void> {
  await using store = await open(definition, place)
  for (const v of values) await store.execute.put({ v })
}

/** The same place with more options. */
export function withOptions(place: Reopen, options: object): Reopen {
  return async () => ({ ...(await place()), ...options })
}

/** A logger that collects its warnings as `CODE message`. */
export function collecting(): { readonly logger: Logger; readonly warnings: string[] } {
  const warnings: string[] = []
  return {
    warnings,
    logger: { ...silentLogger, warn: ({ code }: Any, text) => void warnings.push(`${code} ${text}`) },
  }
}

/** A recorded schema as release 0.13 writes it. */
export function withoutTypes(recorded: string | undefined): string | undefined {
  return recorded && encodeRecordedSchema({ ...decodeRecordedSchema(recorded), types: undefined })
}

/** Lets a definition write as release 0.13 did: it checks no type, and records and announces none. */
export function ofLastRelease(definition: Any): Any {
  const { schema, tables } = engineOf(definition)
  const update = schema.update.bind(schema)
  schema.update = (recorded, ...rest) => {
    const next = withoutTypes(update(recorded, ...rest))
    return next === recorded ? undefined : next
  }
  schema.types.announced = () => ({})
  schema.dueTypes = () => new TypeCheck(new Map())
  for (const { types } of tables) Object.assign(types, { check: undefined })
  return definition
}

/** A union of `count` kinds of block, each of which has blocks as its children. */
export function blocks(count: number, text: z.ZodType = z.string()): z.ZodType {
  const colour = z.enum(Array.from({ length: 10 }, (_, i) => `colour-${i}`))
  const kinds = Array.from({ length: count }, (_, i) =>
    z.object({
      kind: z.literal(i),
      text,
      colour,
      children: z.array(z.lazy(() => block)),
      next: z.lazy(() => block).optional(),
    }),
  )
  const block: z.ZodType = z.discriminatedUnion('kind', kinds as Any)
  return block
}

/** Copies of the stored values of `v`, oldest first. */
export async function valuesIn(store: Any): Promise<unknown[]> {
  const values: unknown[] = []
  if (store.image.r === undefined) for await (const { record } of store.history()) values.push(record.data.v)
  else for (const row of store.image.r) values.push(row.v)
  return structuredClone(values)
}
