import { join } from 'node:path'
import { measureKafkaImage } from '../metadata/kafka-image.ts'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import { takeTurns } from '../report/turns.ts'
import { type Benchmark, paired, repeated } from '../table.ts'

/** The table "orders" beside SQLite, in a new process and once that is warm. */
export const loadRows: Benchmark = async function* ({ runs }) {
  const script = join(import.meta.dirname, 'load-process.ts')
  const results = await repeated(runs, () =>
    inDirectory(
      (path) =>
        takeTurns<number[]>(['store', 'sqlite'].map((kind) => ({ script, args: [kind, join(path, kind)] }))),
      besideRepository,
    ),
  )
  for (const [index, row] of ['the first 30,000 rows of a process', 'the next 60,000 rows'].entries()) {
    const figures = paired(results.map(([ours, theirs]) => [ours![index]!, theirs![index]!]))
    yield { row, unit: 'µs of CPU', peer: 'node:sqlite', ...figures }
  }
}

/** The controller's image beside Kafka's, each in a new process. */
export const memoryRows: Benchmark = async function* ({ runs }) {
  const topics = 100_000
  const side = { script: join(import.meta.dirname, 'image-process.ts'), args: [`${topics}`] }
  const pairs = await repeated<[number, number]>(runs, async () => [
    (await takeTurns<number>([side]))[0]!,
    (await measureKafkaImage(topics))?.bytes ?? NaN,
  ])
  yield { row: 'memory of a partition', unit: 'bytes', peer: "Kafka's image", ...paired(pairs) }
}
