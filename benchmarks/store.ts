/** What the store costs: its engine alone, at work in one process, as three processes, and with ordinary tables. */
import { engineRows } from './store/engine.ts'
import { quorumRows } from './store/quorum.ts'
import { runningRows } from './store/running.ts'
import { heapTableRows } from './store-tables.ts'
import type { Benchmark } from './table.ts'

/** Medians of `runs`; the three processes are loaded for `seconds` each time. */
export const benchmark: Benchmark = async function* (options) {
  const { runs, seconds } = options
  yield* engineRows(runs)
  yield* runningRows(runs)
  yield* quorumRows(runs, seconds)
  yield* heapTableRows(options)
}
