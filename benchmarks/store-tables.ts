/** Ordinary tables beside SQLite. The rows of those on the heap are also the last of the benchmark "store". */
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { onCheckout, thisCheckout } from './report/checkout.ts'
import { diskTableRows } from './store/disk-tables.ts'
import type { Measured } from './store/table-process.ts'
import { workloads } from './store/tables.ts'
import { type Benchmark, median, type Row } from './table.ts'

const tasks = ['sqlite', 'load', 'reopen'] as const
type Costs = Record<(typeof tasks)[number], Measured>

/** Tables on the heap, and then the catalogue on disk with three times the rows. */
export const benchmark: Benchmark = async function* (options) {
  if (options.storage !== 'disk') yield* heapTableRows(options)
  if (options.storage !== 'disk' && options.release !== undefined)
    yield await loadBeside(options.release, options.runs, options.rows)
  if (options.storage !== 'memory') yield* diskTableRows(options.runs, 3 * options.rows)
}

/** Each table at a tenth of `rows` and at `rows`. Every task has a process of its own, and the runs are interleaved. */
export const heapTableRows: Benchmark = async function* ({ runs, rows }) {
  for (const table of Object.keys(workloads)) {
    const sizes = [rows / 10, rows].map((count) => ({ count, runs: [] as Costs[] }))
    for (let run = 0; run < runs; run++)
      for (const size of sizes) size.runs.push(await measure(table, size.count))
    const loads: number[] = []
    for (const size of sizes) {
      const perRow = (task: keyof Costs, cost: keyof Measured): number =>
        median(size.runs.map((costs) => costs[task][cost])) / size.count
      loads.push(1000 * perRow('load', 'processorMs'))
      yield* rowsOf(`${table}, ${size.count.toLocaleString('en')} rows`, perRow)
    }
    yield {
      row: `${table}, ${rows.toLocaleString('en')} rows: load, beside a smaller one`,
      value: loads[1]!,
      unit: 'us/row',
      peer: 'a tenth of the rows',
      peerValue: loads[0]!,
      target: 1.5,
      promise: 'at most',
    }
  }
}

async function loadBeside(release: string, runs: number, rows: number): Promise<Row> {
  const loads: [number[], number[]] = [[], []]
  for (let run = 0; run < runs; run++)
    for (const [side, checkout] of [thisCheckout, release].entries())
      loads[side]!.push((1000 * (await measure('orders', rows, ['load'], checkout)).load.processorMs) / rows)
  return {
    row: `orders, ${rows.toLocaleString('en')} rows: load`,
    value: median(loads[0]),
    unit: 'us/row',
    peer: 'the earlier release',
    peerValue: median(loads[1]),
    target: 0.8,
    promise: 'at most',
  }
}

function rowsOf(name: string, perRow: (task: keyof Costs, cost: keyof Measured) => number): Row[] {
  const microseconds = (task: keyof Costs): number => 1000 * perRow(task, 'processorMs')
  const load = {
    unit: 'us/row',
    peer: "SQLite's load",
    peerValue: microseconds('sqlite'),
    promise: 'at most',
  } as const
  const file = {
    unit: 'bytes/row',
    peer: "SQLite's file",
    peerValue: perRow('sqlite', 'bytes'),
    promise: 'at most',
  } as const
  return [
    { ...load, row: `${name}: load`, value: microseconds('load'), target: 1.5 },
    { ...load, row: `${name}: reopen with all indexes`, value: microseconds('reopen'), target: 0.3 },
    // After the load, a snapshot in progress may still hold an older image.
    { ...file, row: `${name}: heap`, value: perRow('reopen', 'bytes'), target: 2 },
  ]
}

async function measure(
  table: string,
  rows: number,
  chosen: readonly (keyof Costs)[] = tasks,
  checkout: string = thisCheckout,
): Promise<Costs> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.store-'))
  const script = join(import.meta.dirname, 'store', 'table-process.ts')
  const costs: Partial<Costs> = {}
  try {
    for (const task of chosen) {
      const path = join(directory, task === 'sqlite' ? 'sqlite' : 'store')
      const { stdout } = await promisify(execFile)(process.execPath, [
        '--expose-gc',
        ...onCheckout(checkout),
        script,
        task,
        table,
        String(rows),
        path,
      ])
      costs[task] = JSON.parse(stdout) as Measured
    }
    return costs as Costs
  } finally {
    await rm(directory, { recursive: true })
  }
}
