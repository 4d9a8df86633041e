/**
 * Kafka's metadata at a million partitions: the image alone, beside Apache Kafka's if there is Java; one controller at work; and
 * three of them as processes, one of which is killed.
 */
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { brokerStartRows } from './metadata/broker-start.ts'
import { creatingRows } from './metadata/creating.ts'
import { failoverRows } from './metadata/failover.ts'
import { atMost, imageRows } from './metadata/image.ts'
import { programRows } from './metadata/program.ts'
import { runningRows } from './metadata/running.ts'
import type { Benchmark, Row } from './table.ts'

/** Medians of `runs`; three processes are loaded for `seconds` each time, and a controller is killed 30 times at most. */
export const benchmark: Benchmark = async function* ({ runs, seconds, rounds }) {
  yield* imageRows(runs)
  yield* runningRows(runs)
  yield await oneProcessRow()
  yield* programRows(runs)
  yield* brokerStartRows(runs)
  yield* creatingRows(runs, seconds)
  yield* failoverRows(Math.min(rounds, 30))
}

async function oneProcessRow(): Promise<Row> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.metadata-'))
  try {
    const program = join(import.meta.dirname, 'metadata', 'one-process.ts')
    const { stdout } = await promisify(execFile)(process.execPath, [program, directory])
    const row = '30 brokers and 3 controllers in one process, with 9,000 partitions'
    return { row, value: Number(stdout) / 1e6, unit: 'MB', ...atMost(400) }
  } finally {
    await rm(directory, { recursive: true })
  }
}
