import { z } from 'zod'

/** The read with which tools list tables, read rows and take backups. No definition can have a command of this name. */
export const inspectCommand = '.inspect'

/** The most rows in one response. */
export const maxRows = 1_000

const version = z.literal(1)
const keyParts = z.array(z.union([z.string(), z.number()])).max(64)

/** The `next` of a page of rows, from its JSON text. */
export const printedKey = z.string().transform(parsedJson).pipe(keyParts.min(1))

/** The value of a JSON text, or undefined for any other text. */
export function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

const request = z.discriminatedUnion('kind', [
  z.object({ version, kind: z.literal('tables') }),
  z.object({
    version,
    kind: z.literal('rows'),
    table: z.string(),
    projection: z.string().optional(),
    /** The first fields of the key, as they are printed. */
    key: z.array(z.string()).max(8),
    after: keyParts.optional(),
    limit: z.int().min(1).max(maxRows),
    allowStale: z.boolean(),
  }),
  z.object({ version, kind: z.literal('begin-backup'), allowStale: z.boolean() }),
  /** A repeated `page` gets the same bytes again. */
  z.object({ version, kind: z.literal('read-backup'), id: z.string(), page: z.int().nonnegative() }),
  z.object({ version, kind: z.literal('end-backup'), id: z.string() }),
])

/** A request of a tool. docs/formats/store-messages.md describes each. */
export type Inspection = z.output<typeof request>
/** The same without its version. */
export type InspectionOf<Kind extends Inspection['kind']> = Kind extends unknown
  ? Omit<Extract<Inspection, { readonly kind: Kind }>, 'version'>
  : never

/** The response to `tables`. */
export const tablesResponse = z.array(
  z.object({
    name: z.string(),
    /** Absent for a table of the store itself. */
    projection: z.string().optional(),
    storage: z.enum(['memory', 'disk']),
    rows: z.int().nonnegative(),
    /** Empty for a single value, which is shown as one row with the field `value`. */
    key: z.array(z.string()),
    fields: z.array(z.string()),
    indexes: z.array(z.array(z.string())),
  }),
)
export type TableDescription = z.output<typeof tablesResponse>[number]

/** The response to `rows`. */
export const rowsResponse = z.object({
  offset: z.int().nonnegative(),
  fields: z.array(z.string()),
  /** In the JSON of exported events. */
  rows: z.array(z.record(z.string(), z.unknown())),
  hasMore: z.boolean(),
  /** The `after` of the next request. Custom rows have no order, and so no next page. */
  next: keyParts.optional(),
})
export type RowsPage = z.output<typeof rowsResponse>

/** The response to `begin-backup`. */
export const backupResponse = z.object({ id: z.string() })

export function encodeInspection(given: InspectionOf<Inspection['kind']>): Uint8Array {
  return Buffer.from(JSON.stringify({ version: version.value, ...given }))
}

/** @throws Error for a malformed one */
export function decodeInspection(input: Uint8Array): Inspection {
  return request.parse(JSON.parse(Buffer.from(input).toString()))
}
