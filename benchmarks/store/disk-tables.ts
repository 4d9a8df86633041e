import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { median, type Row } from '../table.ts'
import type { DiskTask, Loaded, Read } from './disk-table-process.ts'

type Costs = Loaded & Read

/** A start is compared with that of a table of this size. */
const smallRows = 30_000

/** The catalogue with `storage: 'disk'` beside SQLite. Every task has a process of its own, and the runs are interleaved. */
export async function* diskTableRows(runs: number, rows: number): AsyncGenerator<Row> {
  const all: Record<'sqlite' | 'store' | 'covering' | 'small', Costs>[] = []
  for (let run = 0; run < runs; run++)
    all.push({
      sqlite: await measure('sqlite', rows),
      store: await measure('store', rows),
      covering: await measure('covering', rows),
      small: await measure('store', smallRows),
    })
  const middle = (side: keyof (typeof all)[number], cost: keyof Costs): number =>
    median(all.map((run) => run[side][cost]))
  const name = `catalogue on disk, ${rows.toLocaleString('en')} rows`
  const beside = (
    what: string,
    cost: keyof Costs,
    unit: string,
    target: number | undefined,
    scale = 1,
  ): Row => ({
    row: `${name}: ${what}`,
    value: scale * middle('store', cost),
    unit,
    peer: 'SQLite',
    peerValue: scale * middle('sqlite', cost),
    ...(target !== undefined && { target }),
    promise: 'at most',
  })
  yield beside('load', 'processorMs', 'us/row', 1.2, 1000 / rows)
  yield beside('read by key', 'byKeyUs', 'us', 1.5)
  yield beside('100 rows by an index', 'byIndexUs', 'us', 3.3)
  yield beside('disk, with log and snapshots', 'bytes', 'bytes/row', 2.5, 1 / rows)
  const covering = (what: string, cost: keyof Costs, unit: string, target?: number, scale = 1): Row => ({
    ...beside(`${what}, with a covering index`, cost, unit, target, scale),
    value: scale * middle('covering', cost),
  })
  yield covering('load', 'processorMs', 'us/row', undefined, 1000 / rows)
  yield covering('100 rows by an index', 'byIndexUs', 'us', 1.1)
  yield covering('disk', 'bytes', 'bytes/row', undefined, 1 / rows)
  yield {
    ...beside('reopen', 'openMs', 'ms', 2),
    peer: `${smallRows.toLocaleString('en')} rows`,
    peerValue: middle('small', 'openMs'),
  }
}

async function measure(side: 'sqlite' | 'store' | 'covering', rows: number): Promise<Costs> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.store-'))
  const run = async (task: DiskTask): Promise<object> => {
    const args = [join(import.meta.dirname, 'disk-table-process.ts'), task, String(rows), directory, side]
    return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout) as object
  }
  try {
    const kind = side === 'sqlite' ? side : 'store'
    return { ...(await run(`load-${kind}`)), ...(await run(`read-${kind}`)) } as Costs
  } finally {
    await rm(directory, { recursive: true })
  }
}
