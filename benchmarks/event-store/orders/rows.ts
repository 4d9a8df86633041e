/** Events with random streams, three tags, a condition, a key and metadata, in a store that has 200,000. */
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { inDirectory } from '../../report/in-directory.ts'
import { isInstalled } from '../../report/installed.ts'
import { type Side, takeTurns } from '../../report/turns.ts'
import { type Benchmark, paired, repeated } from '../../table.ts'
import type { Figures } from './measure.ts'

const unit = 'µs of CPU'

/** With the ratio that is promised against SQLite. */
const rows: readonly (readonly [keyof Figures, row: string, target: number])[] = [
  ['append1', 'append, 1 caller', 1.3],
  ['append64', 'append, 64 callers', 1],
  ['append1000', 'append, 1,000 callers', 1],
  ['first', 'the first 100,000 appends of a process, 1,000 callers', 1.3],
  ['decide', 'read, decide, append, 64 callers', 1.2],
  ['stream', 'read a stream of 10', 1.2],
  ['scan', 'scan, for each event', 1.2],
  ['rebuild', 'rebuild the index, for each event', 1.2],
]

/** Beside SQLite, and beside UmaDB if it is installed. */
export const orders: Benchmark = async function* ({ runs }) {
  const hasUmadb = isInstalled('umadb', { peer: 'UmaDB', needs: 'it with `pip install umadb`' })
  const kinds = ['one node', 'sqlite', ...(hasUmadb ? ['umadb'] : [])]
  const results = await repeated(runs, () =>
    measure<Figures>(
      'measure.ts',
      kinds.map((kind) => ({ args: [kind, 'all'] })),
    ),
  )
  const peer = 'node:sqlite'
  for (const [key, row, target] of rows)
    yield { row, unit, peer, ...figuresOf(results, key), target, promise: 'at most' }
  const bytes = figuresOf(results, 'bytes')
  const written = { row: 'written for each event, 1,000 callers', unit: 'bytes', value: bytes.value }
  yield { ...written, peer, ...bytes }
  yield { ...written, peer: 'limit', peerValue: 1_500, target: 1, promise: 'at most' }
  for (const [key, row] of hasUmadb ? rows.filter(([name]) => name !== 'rebuild' && name !== 'first') : [])
    yield { row, unit, peer: "UmaDB's server", ...figuresOf(results, key, 2) }
}

/** The README's rows: the appends of 1 and of 64 callers. */
export const appendsBesideSqlite: Benchmark = async function* ({ runs }) {
  const sides = ['one node', 'sqlite'].map((kind) => ({ args: [kind, 'headline'] }))
  const results = await repeated(runs, () => measure<Figures>('measure.ts', sides))
  for (const [key, row] of rows)
    if (key === 'append1' || key === 'append64')
      yield { row, unit, peer: 'node:sqlite', ...figuresOf(results, key) }
}

/** The same workload, and one on three nodes, beside the installed checkout `release`. */
export const ordersBesideRelease: Benchmark = async function* ({ runs, release: checkout }) {
  const promise = { unit, peer: 'the other checkout', target: 1.1, promise: 'at most' } as const
  const args = ['one node', 'all']
  const results = await repeated(runs, () => measure<Figures>('measure.ts', [{ args }, { args, checkout }]))
  for (const [key, row] of rows) yield { ...promise, row, ...figuresOf(results, key) }
  const onThree = await repeated(runs, () =>
    measure<number>('../three-nodes.ts', [{ args: [] }, { args: [], checkout }]),
  )
  const row = 'three nodes together: a command with an entity, 64 callers at a follower, with monitors'
  yield { ...promise, row, ...paired(onThree.map(([ours, theirs]) => [ours!, theirs!])) }
}

function figuresOf(results: readonly Figures[][], key: keyof Figures, peer = 1): ReturnType<typeof paired> {
  return paired(results.map((sides) => [sides[0]![key]!, sides[peer]![key]!]))
}

/** Runs a script once for each side, with a new directory as its last argument. */
function measure<Result>(script: string, sides: readonly Omit<Side, 'script'>[]): Promise<Result[]> {
  return inDirectory(async (path) => {
    const directories = await Promise.all(sides.map(() => mkdtemp(join(path, 'side-'))))
    return takeTurns<Result>(
      sides.map(({ args, checkout }, index) => ({
        script: join(import.meta.dirname, script),
        args: [...args, directories[index]!],
        checkout,
      })),
    )
  })
}
