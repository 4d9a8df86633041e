/** Events with random streams, three tags, a condition, a key and metadata, in a store that has 200,000. */
import { join } from 'node:path'
import { nextMessage, startChild, terminate } from '@quorate/testkit'
import { onCheckout, thisCheckout } from '../../report/checkout.ts'
import { isInstalled } from '../../report/installed.ts'
import { type Benchmark, median } from '../../table.ts'
import { inDirectory } from '../emmett.ts'
import type { Figures } from './measure.ts'

const unit = 'µs of CPU'

/** With the ratio that is promised against SQLite. */
const rows: readonly (readonly [keyof Figures, row: string, target: number | undefined])[] = [
  ['append1', 'append, 1 caller', 1.4],
  ['append64', 'append, 64 callers', 1],
  ['append1000', 'append, 1,000 callers', 1],
  ['first', 'the first 100,000 appends of a process, 1,000 callers', undefined],
  ['decide', 'read, decide, append, 64 callers', 1.2],
  ['stream', 'read a stream of 10', 1.2],
  ['scan', 'scan, for each event', 1.2],
  ['rebuild', 'rebuild the index, for each event', 1.2],
]

/** The ratios that are promised against release 84fcca8f. */
const besideRelease: Figures = { append1: 1, append64: 0.7, append1000: 0.7 }

export const orders: Benchmark = async function* ({ runs, release }) {
  const hasUmadb = isInstalled('umadb', { peer: 'UmaDB', needs: 'it with `pip install umadb`' })
  const { ours, sqlite, umadb, earlier } = await interleaved(runs, {
    ours: () => measure('one node'),
    sqlite: () => measure('sqlite'),
    ...(hasUmadb && { umadb: () => measure('umadb') }),
    ...(release !== undefined && { earlier: () => measure('one node', release) }),
  })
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
  if (release === undefined) return
  const promise = { unit, peer: 'the earlier release', promise: 'at most' } as const
  for (const [key, row] of rows)
    yield { ...promise, row, value: ours!(key), peerValue: earlier!(key), target: besideRelease[key] ?? 1.05 }
  const { now, before } = await interleaved(runs, {
    now: () => onThreeNodes(thisCheckout),
    before: () => onThreeNodes(release),
  })
  const row = 'three nodes together: a command with an entity, 64 callers at a follower, with monitors'
  yield { ...promise, row, value: now!('decide'), peerValue: before!('decide'), target: 0.8 }
}

function measure(kind: string, checkout: string = thisCheckout): Promise<Figures> {
  return resultOf<Figures>('measure.ts', [kind], checkout)
}

async function onThreeNodes(checkout: string): Promise<Figures> {
  return { decide: await resultOf<number>('../three-nodes.ts', [], checkout) }
}

/** The message of a script in a new process, whose last argument is a new directory. */
function resultOf<Result>(script: string, args: readonly string[], checkout: string): Promise<Result> {
  return inDirectory(async (path) => {
    const flags = ['--no-warnings', ...onCheckout(checkout)]
    const child = startChild(join(import.meta.dirname, script), [...args, path], flags)
    try {
      return (await nextMessage(child)) as Result
    } finally {
      await terminate(child)
    }
  })
}

/** Measures the stores in turn. @returns for each store, the medians of its figures */
async function interleaved(
  runs: number,
  stores: Readonly<Record<string, () => Promise<Figures>>>,
): Promise<Record<string, (key: keyof Figures) => number>> {
  const results = Object.entries(stores).map(([name, run]) => ({ name, run, all: [] as Figures[] }))
  for (let round = 0; round < runs; round += 1) for (const { run, all } of results) all.push(await run())
  return Object.fromEntries(
    results.map(({ name, all }) => [
      name,
      (key: keyof Figures) => median(all.map((figures) => figures[key] ?? NaN)),
    ]),
  )
}
