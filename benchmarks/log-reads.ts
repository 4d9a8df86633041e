/** The CPU time of the log's reads, beside plain `level` and an earlier release. The targets for `--release` refer to 0.10. */
import { join } from 'node:path'
import { compareJobs, compareWithRelease } from './report/job-costs.ts'
import type { Side } from './report/turns.ts'
import type { Benchmark } from './table.ts'

function side(...args: string[]): Side {
  return { script: join(import.meta.dirname, 'log', 'reads-process.ts'), args }
}

export const benchmark: Benchmark = async function* (options) {
  yield* compareJobs(options.runs, side('reads', 'log'), 'level', side('reads', 'level'), {
    'a replay of mixed appends': 0.5,
  })
  yield* compareWithRelease(options, side('tails'), {
    'an append with 100 tails': 0.2,
    'the last 20 of a set': 0.05,
  })
}
