/** Events with random streams, three tags, a condition, a key and metadata, in a store that has 200,000. */
import { join } from 'node:path'
import { nextMessage, startChild, terminate } from '@quorate/testkit'
import { onCheckout, thisCheckout } from '../../report/checkout.ts'
import { isInstalled } from '../../report/installed.ts'
import { type Benchmark, median, type Row } from '../../table.ts'
import { inDirectory } from '../emmett.ts'
import type { Figures } from './measure.ts'

const unit = 'µs of CPU'

/** With the ratio that is promised against SQLite. */
const rows: readonly (readonly [keyof Figures, row: string, target: number | undefined])[] = [
  ['append1', 'append, 1 caller', 1.4],
  ['append64', 'append, 64 callers', 1.2],
  ['append1000', 'append, 1,000 callers', 1.1],
  ['first', 'the first 100,000 appends of a process, 1,000 callers', undefined],
  ['decide', 'read, decide, append, 64 callers', 1.2],
  ['stream', 'read a stream of 10', 1.2],
  ['scan', 'scan, for each event', 1.2],
  ['rebuild', 'rebuild the index, for each event', 1.2],
]

export const orders: Benchmark = async function* ({ runs, release }) {
  const hasUmadb = isInstalled('umadb', { peer: 'UmaDB', needs: 'it with `pip install umadb`' })
  const [ours, sqlite, umadb] = await interleaved(runs, [
    ['one node'],
    ['sqlite'],
    ...(hasUmadb ? [['umadb']] : []),
  ])
  for (const [key, row, target] of rows)
    yield {
      row,
      unit,
      value: ours!(key),
      peer: 'node:sqlite',
      peerValue: sqlite!(key),
      ...(target !== undefined && { target }),
      promise: 'at most',
    }
  const written = { row: 'written for each event, 1,000 callers', unit: 'bytes', value: ours!('bytes') }
  yield { ...written, peer: 'node:sqlite', peerValue: sqlite!('bytes') }
  yield { ...written, peer: 'limit', peerValue: 1_500, target: 1, promise: 'at most' }
  for (const [key, row] of umadb ? rows.filter(([name]) => name !== 'rebuild') : [])
    yield { row, unit, value: ours!(key), peer: "UmaDB's server", peerValue: umadb!(key) }
  if (release !== undefined) yield await besideRelease(runs, release)
}

async function besideRelease(runs: number, release: string): Promise<Row> {
  const [ours, earlier] = await interleaved(runs, [['three nodes'], ['three nodes', release]])
  const values = { value: ours!('append64'), peerValue: earlier!('append64') }
  return {
    row: 'three nodes together: append, 64 callers',
    unit,
    peer: 'the earlier release',
    ...values,
    target: 0.5,
    promise: 'at most',
  }
}

/** Measures the stores in turn, each time in a new process. @returns for each store, the medians of its figures */
async function interleaved(
  runs: number,
  stores: readonly (readonly string[])[],
): Promise<((key: keyof Figures) => number)[]> {
  const results = stores.map((): Figures[] => [])
  for (let run = 0; run < runs; run += 1) {
    for (const [index, [kind = '', checkout = thisCheckout]] of stores.entries()) {
      await inDirectory(async (path) => {
        const child = startChild(
          join(import.meta.dirname, 'measure.ts'),
          [kind, path],
          ['--no-warnings', ...onCheckout(checkout)],
        )
        results[index]!.push((await nextMessage(child)) as Figures)
        await terminate(child)
      })
    }
  }
  return results.map((all) => (key) => median(all.map((figures) => figures[key] ?? NaN)))
}
