/** What stays in memory. Each case fills a store through the public API. */
import type { Clock } from '@quorate/base'
import { command, openStore, table } from '@quorate/store'
import { z } from 'zod'

/** A case that is open. Its memory is measured before and after `fill`. */
export interface OpenCase extends AsyncDisposable {
  /** @returns the number by which the growth is divided */
  fill(): Promise<number>
}

const rowCount = 20_000
const rowsPerCommand = 1_000

const bytesOf = (id: number, length: number): Buffer => Buffer.alloc(length, `${id}`)

/** For each kind of field, its schema and a value that differs from row to row. */
const fields: Readonly<Record<string, readonly [z.ZodType, (id: number) => unknown]>> = {
  integer: [z.int(), (id) => id],
  number: [z.number(), (id) => id + 0.5],
  boolean: [z.boolean(), (id) => id % 2 === 0],
  string: [z.string(), (id) => `text number ${id}`],
  enum: [z.enum(['open', 'closed']), (id) => (id % 2 === 0 ? 'open' : 'closed')],
  bigint: [z.bigint(), (id) => BigInt(id) << 40n],
  date: [z.date(), (id) => new Date(1_700_000_000_000 + id)],
  'small Buffer': [z.instanceof(Buffer), (id) => bytesOf(id, 32)],
  'large Buffer': [z.instanceof(Buffer), (id) => bytesOf(id, 1_000)],
  Uint8Array: [z.instanceof(Uint8Array), (id) => new Uint8Array(bytesOf(id, 32))],
  array: [z.array(z.int()), (id) => [id, id + 1, id + 2]],
  object: [z.object({ x: z.int(), y: z.string() }), (id) => ({ x: id, y: `y${id}` })],
  record: [z.record(z.string(), z.int()), (id) => ({ a: id, b: id })],
  union: [z.union([z.int(), z.string()]), (id) => (id % 2 === 0 ? id : `${id}`)],
  set: [z.set(z.int()), (id) => new Set([id])],
  map: [z.map(z.string(), z.int()), (id) => new Map([['a', id]])],
}

/** Real time, whose timers and clocks `speed` can make faster. */
function hastenedClock(): Clock & { speed: number } {
  let skippedMs = 0
  const clock = {
    speed: 1,
    now: () => performance.now() + skippedMs,
    wallTime: () => Math.floor(Date.now() + skippedMs),
    setTimer(delayMs: number, callback: () => void) {
      const dueMs = clock.now() + delayMs
      const timer = setTimeout(() => {
        skippedMs += Math.max(0, dueMs - clock.now())
        callback()
      }, delayMs / clock.speed)
      return () => clearTimeout(timer)
    },
  }
  return clock
}

async function rowsOf(path: string, [value, valueOf]: (typeof fields)[string]): Promise<OpenCase> {
  const rows = table(1, { id: z.int(), value }, { key: 'id' })
  const add = command({ rows }, { from: z.int() }, (tx, { from }) => {
    for (let id = from; id < from + rowsPerCommand; id++) tx.rows.set({ id, value: valueOf(id) })
  })
  const store = await openStore({ rows, add }, { path })
  // The first commands also compile code, and allocate the store's own buffers.
  for (const from of [-2, -1]) await store.execute.add({ from: from * rowsPerCommand })
  return {
    async fill() {
      for (let from = 0; from < rowCount; from += rowsPerCommand) await store.execute.add({ from })
      return rowCount
    },
    [Symbol.asyncDispose]: () => store.close(),
  }
}

/** Large rows are dropped, and then another table gets some writes. Each figure is for one of those rows. */
async function idleAfter(path: string, action: 'replace' | 'remove', count: number): Promise<OpenCase> {
  const jobs = table(1, { id: z.int(), payload: z.string() }, { key: 'id' })
  const others = table(2, jobs.fields, { key: 'id' })
  const id = { id: z.int() }
  const definition = {
    jobs,
    others,
    add: command({ jobs }, id, (tx, job) => tx.jobs.set({ ...job, payload: `${job.id}`.padEnd(500_000) })),
    replace: command({ jobs }, id, (tx, job) => tx.jobs.set({ ...job, payload: '' })),
    remove: command({ jobs }, id, (tx, job) => tx.jobs.delete(job.id)),
    other: command({ others }, {}, (tx) => tx.others.set({ id: 0, payload: ''.padEnd(100_000) })),
  }
  const clock = hastenedClock()
  const store = await openStore(definition, { path, clock })
  return {
    async fill() {
      for (let each = 0; each < count; each++) await store.execute.add({ id: each })
      for (let each = 0; each < count; each++) await store.execute[action]({ id: each })
      for (let each = 0; each < 20; each++) await store.execute.other({})
      clock.speed = 10
      await new Promise<void>((resolve) => clock.setTimer(9_000, resolve))
      return count
    },
    [Symbol.asyncDispose]: () => store.close(),
  }
}

export const memoryCases: Readonly<Record<string, (path: string) => Promise<OpenCase>>> = {
  ...Object.fromEntries(
    Object.entries(fields).map(([kind, field]) => [
      `a row with a field: ${kind}`,
      (path: string) => rowsOf(path, field),
    ]),
  ),
  'a replaced row of 500 KB in an idle store': (path) => idleAfter(path, 'replace', 40),
  'a deleted row of 500 KB in an idle store': (path) => idleAfter(path, 'remove', 15),
}
