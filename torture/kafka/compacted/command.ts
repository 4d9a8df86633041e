/**
 * Reads compacted topics with kafka-go, sarama, kafkajs, librdkafka and the Java client. Needs Go, kcat, Java 17 and Maven:
 *
 *     pnpm torture kafka --compacted [--rounds N] [--seed N] [--json]
 *
 * Exits with 1 if a client fails, fetches in a busy loop, or does not get exactly the last record of every key.
 */
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../../rows.ts'
import { prepareKafkaJars } from '../java.ts'
import { runCompacted } from './campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    compacted: { type: 'boolean' },
    rounds: { type: 'string', default: '3' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const [rounds, seed] = [Number(values.rounds), Number(values.seed)]
if (![rounds, seed].every((value) => Number.isSafeInteger(value) && value > 0)) {
  report('--rounds and --seed must be positive integers')
  process.exit(1)
}
const missing = ['go', 'kcat'].filter((program) => spawnSync(program, ['-h']).error !== undefined)
if (missing.length > 0) report(`install ${missing.join(' and ')} first`)
if (missing.length > 0 || !prepareKafkaJars()) process.exit(1)

const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`kafka compaction: seed ${seed}; after a failure, the data and logs remain in ${directory}`)
const { reads, violations } = await runCompacted({ rounds, seed, directory, report })
printRows(
  { 'topics read in full': reads, violations: violations.length },
  values.json ? { rounds, seed } : undefined,
)
for (const violation of violations) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
