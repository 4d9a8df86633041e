/** examples/event-store beside Emmett's own stores: one node beside SQLite, and three beside PostgreSQL. All sync every append. */
import { chmod, mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { inDirectory } from '../report/in-directory.ts'
import { takeTurns } from '../report/turns.ts'
import { type Benchmark, type BenchmarkOptions, paired, repeated } from '../table.ts'
import type { LoadName, StoreName } from './rate.ts'

/** With the ratios that are promised against SQLite and against PostgreSQL. */
const loads: readonly (readonly [row: string, unit: string, load: LoadName, targets: readonly number[]])[] = [
  ['append at an expected version, 1 caller', 'appends/s', 'append1', [1]],
  ['append at an expected version, 64 callers', 'appends/s', 'append64', [1, 2]],
  ['read a stream of 10 events', 'reads/s', 'read10', [1, 1]],
  ['read a stream of 200 events', 'reads/s', 'read200', [1, 1]],
]

const pairs: readonly (readonly [nodes: string, ours: StoreName, peer: string, theirs: StoreName])[] = [
  ['one node', 'onOneNode', "Emmett's SQLite store", 'onSqlite'],
  ['three nodes', 'onThreeNodes', "Emmett's PostgreSQL store", 'onPostgresql'],
]

export const besideEmmett: Benchmark = async function* (options) {
  for (const [pair, [nodes, ours, peer, theirs]] of pairs.entries()) {
    for (const [row, unit, load, targets] of loads) {
      const rates = await measure([ours, theirs], load, options)
      const target = targets[pair]
      const figures = paired(rates.map(([ourRate, theirRate]) => [ourRate!, theirRate!]))
      yield { row: `${nodes}: ${row}`, unit, peer, ...figures, ...(target !== undefined && { target }) }
    }
  }
}

/** The README's rows: one caller's appends on one node and on three, beside one PostgreSQL server. */
export const appendsBesidePostgresql: Benchmark = async function* (options) {
  const rates = await measure(['onPostgresql', 'onOneNode', 'onThreeNodes'], 'append1', options)
  for (const [index, nodes] of ['one node', 'three synced copies, called at a follower'].entries())
    yield {
      row: `${nodes}: append, 1 caller`,
      unit: 'appends/s',
      peer: 'Emmett on one PostgreSQL server',
      ...paired(rates.map(([theirs, ...ours]) => [ours[index]!, theirs!])),
    }
}

/** @returns for each run, the rate of each store */
function measure(
  stores: readonly StoreName[],
  load: LoadName,
  { runs, seconds }: BenchmarkOptions,
): Promise<number[][]> {
  const script = join(import.meta.dirname, 'rate.ts')
  return repeated(runs, () =>
    inDirectory(async (path) => {
      // PostgreSQL may run as another user.
      await chmod(path, 0o755)
      for (const store of stores) await mkdir(join(path, store))
      return takeTurns<number>(
        stores.map((store) => ({ script, args: [store, load, `${seconds}`, join(path, store)] })),
      )
    }),
  )
}
