/** The CPU time of the public `foldRecords` and `applyDelta`, beside Apache Kafka, or with `--release` beside that checkout. The target refers to 0.11. */
import { join } from 'node:path'
import { measureKafkaFold } from './metadata/kafka-image.ts'
import type { JobCosts } from './report/job-costs.ts'
import { takeTurns } from './report/turns.ts'
import { type Benchmark, paired, repeated } from './table.ts'

const script = join(import.meta.dirname, 'metadata', 'fold-process.ts')

export const benchmark: Benchmark = async function* ({ runs, release }) {
  for (const partitions of [10, 100]) {
    const side = { script, args: [`${partitions}`] }
    const results = await repeated<(JobCosts | undefined)[]>(runs, async () =>
      release === undefined
        ? [...(await takeTurns<JobCosts>([side])), await measureKafkaFold(partitions)]
        : takeTurns<JobCosts>([side, { ...side, checkout: release }]),
    )
    for (const job of ['one IsrChange', '100 at once'])
      yield {
        row: `topics of ${partitions} partitions: ${job}`,
        unit: 'µs of CPU',
        peer: release === undefined ? 'Apache Kafka' : 'the earlier release',
        ...paired(results.map(([ours, theirs]) => [ours![job]!, theirs?.[job] ?? NaN])),
        promise: 'at most',
        ...(release !== undefined && job === 'one IsrChange' && { target: 0.7 }),
      }
  }
}
