import { join } from 'node:path'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import { takeTurns } from '../report/turns.ts'
import { type BenchmarkOptions, paired, repeated, type Row } from '../table.ts'
import type { Loaded, Read } from './disk-table-process.ts'

type Costs = Loaded & Read

interface Table {
  readonly kind: 'sqlite' | 'store' | 'covering'
  readonly rows: number
  readonly checkout?: string
}

/** A start is compared with that of a table of this size. */
const smallRows = 30_000

/** The catalogue with `storage: 'disk'` and three times the rows, beside SQLite or the checkout `release`. */
export async function* diskTableRows(options: BenchmarkOptions): AsyncGenerator<Row> {
  const { runs, release: checkout } = options
  const rows = 3 * options.rows
  const name = `catalogue on disk, ${rows.toLocaleString('en')} rows`
  const tables: Table[] =
    checkout === undefined
      ? [
          { kind: 'store', rows },
          { kind: 'sqlite', rows },
          { kind: 'covering', rows },
          { kind: 'store', rows: smallRows },
        ]
      : [
          { kind: 'store', rows },
          { kind: 'store', rows, checkout },
        ]
  const [plain, peer, covering, small] = [0, 1, 2, 3]
  const results = await repeated(runs, () => measure(tables))
  const row = (
    what: string,
    cost: keyof Costs,
    unit: string,
    {
      target,
      scale = 1,
      ours = plain,
      theirs = peer,
    }: Partial<Record<'target' | 'scale' | 'ours' | 'theirs', number>>,
  ): Row => ({
    row: `${name}: ${what}`,
    unit,
    peer: checkout === undefined ? 'SQLite' : 'the other checkout',
    ...paired(results.map((costs) => [scale * costs[ours]![cost], scale * costs[theirs]![cost]])),
    ...(target !== undefined && { target: checkout === undefined ? target : 1.1 }),
    promise: 'at most',
  })
  yield row('load', 'processorMs', 'us/row', { target: 1.2, scale: 1000 / rows })
  yield row('read by key', 'byKeyUs', 'us', { target: 1.5 })
  yield row('100 rows by an index', 'byIndexUs', 'us', { target: 3.3 })
  yield row('disk, with log and snapshots', 'bytes', 'bytes/row', { target: 2.5, scale: 1 / rows })
  if (checkout !== undefined) return
  yield row('load, with a covering index', 'processorMs', 'us/row', { ours: covering, scale: 1000 / rows })
  yield row('100 rows by a covering index', 'byIndexUs', 'us', { ours: covering, target: 1.1 })
  yield row('disk, with a covering index', 'bytes', 'bytes/row', { ours: covering, scale: 1 / rows })
  yield {
    ...row('reopen', 'openMs', 'ms', { theirs: small, target: 2 }),
    peer: `${smallRows.toLocaleString('en')} rows`,
  }
}

/** Loads the tables in turns, and then reads them in turns, in new processes. */
function measure(tables: readonly Table[]): Promise<Costs[]> {
  const script = join(import.meta.dirname, 'disk-table-process.ts')
  return inDirectory(async (directory) => {
    const run = <Result>(task: 'load' | 'read'): Promise<Result[]> =>
      takeTurns<Result>(
        tables.map(({ kind, rows, checkout }, index) => ({
          script,
          args: [
            `${task}-${kind === 'sqlite' ? kind : 'store'}`,
            `${rows}`,
            join(directory, `${index}`),
            kind,
          ],
          checkout,
        })),
      )
    const loaded = await run<Loaded>('load')
    const read = await run<Read>('read')
    return loaded.map((costs, index) => Object.assign(costs, read[index]))
  }, besideRepository)
}
