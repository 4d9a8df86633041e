/** `fill.ts SEED`, `text` or `migrate`, then a directory, then `reopen` or nothing. Runs under a small heap, and prints what happened as JSON. */
import { errorCode, silentLogger } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { z } from 'zod'
import { command, migration, openStore, table } from '../../../../src/index.ts'

const [task = '', path = ''] = process.argv.slice(2)
const random = seededRandom(Number(task) || 1)
const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T

/** A schema, and its value in row `id`. */
type Shape = readonly [z.ZodType, (id: number) => unknown]

function shapeOf(depth: number): Shape {
  const length = pick([1, 3, 20, 400])
  const leaves: Shape[] = [
    [z.string(), (id) => String(id).padEnd(length, 'x')],
    [z.string(), (id) => String(id).padEnd(length, '語')],
    [z.number(), (id) => id / 3],
    [z.bigint(), (id) => BigInt(id) << BigInt(8 * length)],
    [z.date(), (id) => new Date(id)],
    [z.instanceof(Uint8Array), () => new Uint8Array(length)],
    [z.object({}), () => ({})],
  ]
  if (depth === 3 || (depth > 0 && random() < 0.3)) return pick(leaves)
  const [schema, make] = shapeOf(depth + 1)
  const some = Array.from({ length: pick([1, 2, 3, 6]) }, (_, i) => i)
  const name = pick([
    (_: number, i: number) => `k${i}`,
    (id: number, i: number) => `user-${id}-${i}`,
    (id: number, i: number) => `${900 + ((id + i) % 100)}`,
    (_: number, i: number) => `${200 * (i + 1)}`,
    (id: number, i: number) => `${id * 7 + i}`,
  ])
  const entries = (id: number) => some.map((i) => [name(id, i), make(id + i)] as const)
  return pick<Shape>([
    [z.array(schema), (id) => some.map((i) => make(id + i))],
    [z.set(schema), (id) => new Set(some.map((i) => make(id + i)))],
    [z.map(z.string(), schema), (id) => new Map(entries(id))],
    [z.record(z.string(), schema), (id) => Object.fromEntries(entries(id))],
    [z.object({}).catchall(schema), (id) => Object.fromEntries(entries(id))],
    [z.object({ a: schema, b: z.int().optional() }), (id) => ({ a: make(id) })],
    [z.json(), (id) => ({ [name(id, 0)]: { [name(id, 1)]: [id] } })],
  ])
}

const texts: Record<string, readonly [length: number, rows: number]> = {
  text: [10_000, 15_000],
  migrate: [1000, 45_000],
}
const [length, maxRows = Infinity] = texts[task] ?? []
const [schema, make]: Shape = length ? [z.string(), (id) => String(id).padEnd(length, 'x')] : shapeOf(0)
const fields = { id: z.int(), a: schema, b: z.string() }
const rows = table(1, fields, { key: 'id' })
const add = command({ rows }, { count: z.int() }, (tx, { count }) => {
  for (let id = tx.rows.size, end = id + count; id < end; id++) tx.rows.set({ id, a: make(id), b: '1' })
})

const codes: unknown[] = []
const logger = { ...silentLogger, warn: (line: object) => void codes.push(Reflect.get(line, 'code')) }
let size = 0
async function fill(): Promise<void> {
  await using store = await openStore({ rows, add }, { path, logger })
  const count = length ? 100 : pick([20, 100])
  try {
    for (; size < maxRows; size += count)
      await Promise.all([1, 2].map(() => store.execute.add({ count: count / 2 })))
  } catch (error) {
    codes.push(errorCode(error))
  }
}

if (process.argv[4] === undefined) await fill()
else {
  const migrations = [migration(fields, (row) => ({ ...row, b: Number(row.b) }))]
  const next = task === 'migrate' ? table(1, { ...fields, b: z.int() }, { key: 'id', migrations }) : rows
  await using store = await openStore({ rows: next }, { path, logger })
  size = store.image.rows.size
}
console.log(JSON.stringify({ size, codes }))
