/** The CPU time of the public `foldRecords` and `applyDelta`. The target for `--release` refers to 0.10. */
import { join } from 'node:path'
import { compareWithRelease } from './report/job-costs.ts'
import type { Benchmark } from './table.ts'

export const benchmark: Benchmark = (options) =>
  compareWithRelease(
    options,
    { script: join(import.meta.dirname, 'metadata', 'fold-process.ts'), args: [] },
    { 'fold and apply one IsrChange': 0.5 },
  )
