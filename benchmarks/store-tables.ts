/** Ordinary tables beside SQLite, or beside another checkout. The rows of those on the heap are also the last of the benchmark "store". */
import { join } from 'node:path'
import { besideRepository, inDirectory } from './report/in-directory.ts'
import { type Side, takeTurns } from './report/turns.ts'
import { diskTableRows } from './store/disk-tables.ts'
import type { Measured } from './store/table-process.ts'
import { workloads } from './store/tables.ts'
import { type Benchmark, paired, repeated, type Row } from './table.ts'

/** Our cost and the peer's. */
type Pair = readonly [Measured, Measured]
type Costs = Record<'load' | 'reopen', Pair>

/** A reopen cannot be divided into turns, so two checkouts repeat it, and the pair with the median ratio counts. */
const pairedReopens = 5

/** Tables on the heap, and then the catalogue on disk. */
export const benchmark: Benchmark = async function* (options) {
  if (options.storage !== 'disk') yield* heapTableRows(options)
  if (options.storage !== 'memory') yield* diskTableRows(options)
}

/** Each table at a tenth of `rows` and at `rows`. */
export const heapTableRows: Benchmark = async function* ({ runs, rows, release }) {
  for (const table of Object.keys(workloads)) {
    for (const count of [rows / 10, rows]) {
      const results = await repeated(runs, () => measure(table, count, release))
      const row = (what: string, task: keyof Costs, cost: keyof Measured, target: number): Row => {
        const isTime = cost === 'processorMs'
        const perRow = (measured: Measured): number => ((isTime ? 1000 : 1) * measured[cost]) / count
        return {
          row: `${table}, ${count.toLocaleString('en')} rows: ${what}`,
          unit: isTime ? 'us/row' : 'bytes/row',
          ...paired(results.map(({ [task]: [ours, theirs] }) => [perRow(ours), perRow(theirs)])),
          ...(release === undefined
            ? { peer: isTime ? "SQLite's load" : "SQLite's file", target }
            : { peer: 'the other checkout', target: 1.1 }),
          promise: 'at most',
        }
      }
      yield row('load', 'load', 'processorMs', 1.5)
      yield row('reopen with all indexes', 'reopen', 'processorMs', 0.3)
      // After the load, a snapshot in progress may still hold an older image.
      yield row('heap', 'reopen', 'bytes', 2)
    }
  }
}

/** Every task has a process of its own. SQLite has nothing to do when it reopens, so its load stands for that too. */
function measure(table: string, rows: number, checkout: string | undefined): Promise<Costs> {
  const script = join(import.meta.dirname, 'store', 'table-process.ts')
  return inDirectory(async (directory) => {
    const side = (task: string, name: string): Side => ({
      script,
      args: [task, table, `${rows}`, join(directory, name)],
    })
    const peer = (task: string): Side => ({ ...side(task, 'peer'), checkout })
    const [loaded, peerLoaded] = await takeTurns<Measured>([
      side('load', 'ours'),
      peer(checkout === undefined ? 'sqlite' : 'load'),
    ])
    const load: Pair = [loaded!, peerLoaded!]
    if (checkout === undefined) {
      const [reopened] = await takeTurns<Measured>([side('reopen', 'ours')])
      return { load, reopen: [reopened!, peerLoaded!] }
    }
    const reopens = await repeated(pairedReopens, () =>
      takeTurns<Measured>([side('reopen', 'ours'), peer('reopen')]),
    )
    const ratioOf = ([ours, theirs]: Measured[]): number => ours!.processorMs / theirs!.processorMs
    const [ours, theirs] = reopens.toSorted((a, b) => ratioOf(a) - ratioOf(b))[pairedReopens >> 1]!
    return { load, reopen: [ours!, theirs!] }
  }, besideRepository)
}
