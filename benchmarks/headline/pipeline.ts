import { join } from 'node:path'
import { appendRate, putRate } from '../log/loads.ts'
import { measureKafkaImage } from '../metadata/kafka-image.ts'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import type { JobCosts } from '../report/job-costs.ts'
import { takeTurns } from '../report/turns.ts'
import { type Benchmark, paired, repeated } from '../table.ts'

/** Synced appends to a new log, beside synced puts into plain `level`. */
export const logRows: Benchmark = async function* ({ runs, seconds: scale }) {
  for (const callers of [1, 64]) {
    const rateOf = (rate: typeof putRate): Promise<number> =>
      inDirectory(
        (path) => rate(join(path, 'data'), { payloadBytes: 256, callers }, 3 * scale),
        besideRepository,
      )
    const pairs = await repeated(runs, async () => [await rateOf(appendRate), await rateOf(putRate)] as const)
    const row = `append 256 B, ${callers} ${callers === 1 ? 'caller' : 'callers'}`
    yield { row, unit: 'appends/s', peer: 'level put(sync)', ...paired(pairs) }
  }
}

/** The public fold and the delta applier beside Kafka's image, at 100,000 partitions, each in a new process. */
export const foldRows: Benchmark = async function* ({ runs }) {
  const row = 'fold and apply one IsrChange'
  const side = { script: join(import.meta.dirname, '..', 'metadata', 'fold-process.ts'), args: [] }
  const pairs = await repeated<[number, number]>(runs, async () => [
    (await takeTurns<JobCosts>([side]))[0]![row]!,
    (await measureKafkaImage(10_000))?.p50Us ?? NaN,
  ])
  yield { row, unit: 'µs', peer: "Kafka's image", ...paired(pairs) }
}
