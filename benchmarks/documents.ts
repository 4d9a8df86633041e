/** The CPU time of a command that puts a document of 10 KB, for each kind of schema. */
import { join } from 'node:path'
import { compareWithRelease } from './report/job-costs.ts'
import type { Benchmark } from './table.ts'

export const benchmark: Benchmark = (options) =>
  compareWithRelease(options, {
    script: join(import.meta.dirname, 'store', 'documents-process.ts'),
    args: [],
  })
