/** examples/event-store beside Emmett's own stores: one node beside SQLite, and three beside PostgreSQL. All sync every append. */
import { join } from 'node:path'
import { inDirectory } from '../report/in-directory.ts'
import { takeTurns } from '../report/turns.ts'
import { type Benchmark, paired, repeated } from '../table.ts'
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

export const besideEmmett: Benchmark = async function* ({ runs, seconds }) {
  const script = join(import.meta.dirname, 'rate.ts')
  for (const [pair, [nodes, ours, peer, theirs]] of pairs.entries()) {
    for (const [row, unit, load, targets] of loads) {
      const side = (store: StoreName, path: string) => ({ script, args: [store, load, `${seconds}`, path] })
      const rates = await repeated(runs, () =>
        inDirectory((ourPath) =>
          inDirectory((theirPath) => takeTurns<number>([side(ours, ourPath), side(theirs, theirPath)])),
        ),
      )
      const target = targets[pair]
      const figures = paired(rates.map(([ourRate, theirRate]) => [ourRate!, theirRate!]))
      yield { row: `${nodes}: ${row}`, unit, peer, ...figures, ...(target !== undefined && { target }) }
    }
  }
}
