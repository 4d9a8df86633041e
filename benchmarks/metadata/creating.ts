import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster } from '../quorum/cluster.ts'
import { median } from '../table.ts'
import type { Row } from '../table.ts'
import { atLeast } from './image.ts'

/** Many first: one at a time, V8 would take longer to compile what is called than the benchmark lasts. */
const promised = new Map([
  [250, 8_000],
  [1, 400],
])

/** Topics that are created through one of three controllers that follows, from call to answer, with three brokers; fsync on all. */
export async function* creatingRows(runs: number, seconds: number): AsyncIterable<Row> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.metadata-'))
  const controllers = await startCluster(directory, '../metadata/member.ts')
  const brokers: ChildProcess[] = []
  try {
    for (const id of [11, 12, 13]) {
      const args = [String(id), join(directory, String(id)), JSON.stringify(controllers.addresses)]
      const broker = fork(join(import.meta.dirname, 'broker.ts'), args)
      brokers.push(broker)
      await once(broker, 'message')
    }
    for (const [inFlight, topicsPerSecond] of promised) {
      const load = { inFlight, valueBytes: 0, seconds, warmUpSeconds: 3 }
      const each: number[] = []
      for (let run = 0; run < runs; run += 1)
        each.push((await controllers.loadFromFollower(load)).commitsPerSecond)
      const row = `createTopics, six processes, ${inFlight} in flight`
      yield { row, value: median(each), unit: 'topics/s', ...atLeast(topicsPerSecond) }
    }
  } finally {
    for (const broker of brokers) broker.kill('SIGKILL')
    await controllers.close()
    await rm(directory, { recursive: true })
  }
}
