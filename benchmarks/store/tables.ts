import { command, table } from '@quorate/store'
import { z } from 'zod'

/** One table, as a store and as SQLite has it, with the same rows in every run. */
interface Workload {
  /** The table `rows`, and the command `put` that sets one. */
  readonly definition: ReturnType<typeof definitionOf>
  readonly indexes: readonly (string | readonly string[])[]
  readonly sql: string
  readonly rowOf: (i: number) => Record<string, unknown>
}

function definitionOf(fields: Record<string, z.ZodType>, options: object) {
  const rows = table(1, fields, options as { key: never; index: never[] })
  return { rows, put: command({ rows }, fields, (tx, row) => tx.rows.set(row)) }
}

/** A bijection of 32-bit integers that looks random, and costs next to nothing beside the work that is measured. */
export function mixed(i: number, salt: number): number {
  let x = i + Math.imul(salt, 0x9e37_79b1)
  x = Math.imul(x ^ (x >>> 16), 0x85eb_ca6b)
  x = Math.imul(x ^ (x >>> 13), 0xc2b2_ae35)
  return (x ^ (x >>> 16)) >>> 0
}

const scratch = Buffer.alloc(16)

/** Up to 32 hexadecimal digits that differ for each `i`. */
function hex(i: number, salt: number, length: number): string {
  for (let word = 0; word < 4; word++) scratch.writeUInt32BE(mixed(i, salt + word), 4 * word)
  return scratch.toString('hex', 0, length / 2)
}

const startMs = Date.UTC(2024, 0, 1)
const tiers = ['hot', 'warm', 'cold'] as const
const contentTypes = ['image/jpeg', 'text/html', 'application/pdf'] as const
const statuses = ['open', 'paid', 'shipped', 'returned'] as const

/** The catalogue, with `more` fields at its end. */
export function catalogueIn(
  storage: 'memory' | 'disk',
  more: Record<string, z.ZodType> = {},
  options: object = {},
): Workload['definition'] {
  return definitionOf(
    {
      bucket: z.string(),
      key: z.string(),
      size: z.int(),
      etag: z.string(),
      mtime: z.date(),
      tier: z.enum(tiers),
      meta: z.record(z.string(), z.string()),
      ...more,
    },
    { key: ['bucket', 'key'], index: [['bucket', 'mtime'], 'size'], unique: ['etag'], storage, ...options },
  )
}

export const catalogueOnDisk = catalogueIn('disk')

/** The same, with its rows also in the index by size. */
export const coveredCatalogue = catalogueIn('disk', {}, { covering: ['size'] })

/** The objects of a storage service: a compound text key, and every index in random order. */
const catalogue: Workload = {
  definition: catalogueIn('memory'),
  indexes: [['bucket', 'mtime'], 'size', 'etag'],
  sql: `
    CREATE TABLE rows (bucket TEXT, key TEXT, size INTEGER, etag TEXT, mtime INTEGER, tier TEXT, meta TEXT, PRIMARY KEY (bucket, key));
    CREATE INDEX by_time ON rows (bucket, mtime);
    CREATE INDEX by_size ON rows (size);
    CREATE UNIQUE INDEX by_etag ON rows (etag);`,
  rowOf: (i) => ({
    bucket: `bucket-${mixed(i, 1) % 10}`,
    key: hex(i, 2, 28),
    size: mixed(i, 6) % 100_000_000,
    etag: hex(i, 7, 32),
    mtime: new Date(startMs + 7 * mixed(i, 11)),
    tier: tiers[mixed(i, 12) % 3],
    meta: { type: contentTypes[mixed(i, 13) % 3] },
  }),
}

/** The orders of a shop: an ascending numeric key, indexes with many equal values, and texts with a long common prefix. */
const orders: Workload = {
  definition: definitionOf(
    {
      id: z.int(),
      customer: z.string(),
      status: z.enum(statuses),
      placedAtMs: z.int(),
      total: z.number(),
      items: z.array(z.int()),
      coupon: z.string().optional(),
    },
    { key: 'id', index: ['customer', ['status', 'placedAtMs']] },
  ),
  indexes: ['customer', ['status', 'placedAtMs']],
  sql: `
    CREATE TABLE rows (id INTEGER PRIMARY KEY, customer TEXT, status TEXT, placedAtMs INTEGER, total REAL, items TEXT, coupon TEXT);
    CREATE INDEX by_customer ON rows (customer);
    CREATE INDEX by_status ON rows (status, placedAtMs);`,
  rowOf: (i) => ({
    id: i,
    customer: `accounts/europe/${mixed(i, 1) % 50_000}`,
    status: statuses[mixed(i, 2) % 4],
    placedAtMs: startMs + 1000 * i,
    total: (mixed(i, 3) % 50_000) / 100,
    items: [mixed(i, 4) % 10_000, mixed(i, 5) % 10_000, mixed(i, 6) % 10_000],
    coupon: i % 10 === 0 ? hex(i, 7, 8) : undefined,
  }),
}

export const workloads = { catalogue, orders }
