/**
 * Commits and reads among three voters that are far apart: Raft in virtual time at a round trip of 60 ms, and then a store beside
 * etcd, as real processes behind one delaying proxy. `--only` takes `virtual`, or one of the round trips. The files are in `TMPDIR`.
 */
import { processRows } from './distance/processes.ts'
import { virtualRows } from './distance/virtual.ts'
import type { Benchmark } from './table.ts'

export const benchmark: Benchmark = async function* (options) {
  for (const part of options.only === undefined ? ['virtual', '2', '20', '100'] : [options.only])
    yield* part === 'virtual' ? virtualRows() : processRows(Number(part), options)
}
