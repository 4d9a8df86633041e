/**
 * What it costs to get the catalogue on disk going: a restore and a join with three tenths of `rows`, beside SQLite's bulk load, and
 * a start with `rows` after a change of the definition. Each task has a new process, and counts until that is idle.
 */
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { ask, startChild, terminate } from '@quorate/testkit'
import { inDirectory } from './report/in-directory.ts'
import type { RebuildRequest } from './store/rebuild-process.ts'
import { type Benchmark, median, type Row } from './table.ts'

export const benchmark: Benchmark = async function* ({ runs, rows }) {
  yield* await inDirectory((path) => bulkRows(runs, 0.3 * rows, path))
  yield await inDirectory((path) => startRow(runs, rows, path))
}

/** @param meanwhile - runs before the store is closed @returns microseconds of CPU */
async function cost(
  rows: number,
  request: RebuildRequest,
  meanwhile?: () => Promise<unknown>,
): Promise<number> {
  const child = startChild(
    join(import.meta.dirname, 'store', 'rebuild-process.ts'),
    [String(rows)],
    ['--no-warnings'],
  )
  try {
    const cpu = (await ask(child, request)) as number
    await meanwhile?.()
    await ask(child, { ...request, task: 'close' })
    return cpu
  } finally {
    await terminate(child)
  }
}

async function bulkRows(runs: number, rows: number, directory: string): Promise<Row[]> {
  const backup = join(directory, 'backup')
  await cost(rows, { task: 'load', path: join(directory, 'source'), backup })
  const costs = { sqlite: [] as number[], restore: [] as number[], join: [] as number[] }
  for (let run = 0; run < runs; run++) {
    const addresses = [await freeAddress(), await freeAddress()] as const
    const measure = async (task: keyof typeof costs, meanwhile?: () => Promise<unknown>): Promise<number> =>
      costs[task].push(
        (await inDirectory((path) => cost(rows, { task, path, backup, addresses }, meanwhile))) / rows,
      )
    await measure('sqlite')
    await measure('restore', () => measure('join'))
  }
  const row = (task: keyof typeof costs, target: number): Row => ({
    row: `${task}, ${rows.toLocaleString('en')} rows`,
    value: median(costs[task]),
    unit: 'µs of CPU a row',
    peer: "SQLite's bulk load",
    peerValue: median(costs.sqlite),
    target,
    promise: 'at most',
  })
  return [row('join', 2), row('restore', 4)]
}

/** Nothing is written after the load, so each start finds the files of the unchanged definition. */
async function startRow(runs: number, rows: number, path: string): Promise<Row> {
  await cost(rows, { task: 'load', path })
  const [unchanged, changed]: [number[], number[]] = [[], []]
  for (let run = 0; run < runs; run++) {
    unchanged.push((await cost(rows, { task: 'start', path })) / 1_000)
    changed.push((await cost(rows, { task: 'start with a new field', path })) / 1_000)
  }
  const values = { value: median(changed), peerValue: median(unchanged) }
  const row = `start with a new optional field, ${rows.toLocaleString('en')} rows`
  return { row, unit: 'ms of CPU', peer: 'an unchanged start', ...values, target: 2, promise: 'at most' }
}
