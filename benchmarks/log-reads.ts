/** The cost of the log's reads, beside plain `level`, or with `--release` beside that checkout. The targets for a release refer to 0.11. */
import { join } from 'node:path'
import { compareJobs, compareWithRelease } from './report/job-costs.ts'
import { type Side, takeTurns } from './report/turns.ts'
import { type Benchmark, paired, repeated } from './table.ts'

function side(...args: string[]): Side {
  return { script: join(import.meta.dirname, 'log', 'reads-process.ts'), args }
}

export const benchmark: Benchmark = async function* (options) {
  const { runs, release } = options
  yield* release === undefined
    ? compareJobs(runs, side('reads', 'log'), 'level', side('reads', 'level'), {
        'a replay of mixed appends': 0.5,
      })
    : compareWithRelease(options, side('reads', 'log'), {
        'a random record': 0.33,
        'the next 20 records': 0.5,
      })
  yield* compareWithRelease(options, side('tails'))
  const concurrent = { script: join(import.meta.dirname, 'log', 'concurrent-reads.ts'), args: [] }
  const addedOn = async (own: Side): Promise<number> => (await takeTurns<number>([own]))[0]!
  const pairs = await repeated<[number, number]>(runs, async () => [
    await addedOn(concurrent),
    release === undefined ? NaN : await addedOn({ ...concurrent, checkout: release }),
  ])
  yield {
    row: '3,000 concurrent random reads',
    unit: 'MiB added',
    peer: 'the earlier release',
    ...paired(pairs),
  }
}
