/**
 * Kills, pauses and wipes brokers, and fills and damages their disks, under Java producers and consumers. Needs Java 17 and Maven:
 *
 *     pnpm torture kafka [--seconds S] [--seed N] [--json]
 *
 * Exits with 1 if a record is lost, duplicated or reordered, a committed offset goes back, or the cluster does not recover.
 */
import { randomInt } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'
import { runCampaign } from './campaign.ts'
import { prepareKafkaJars } from './java.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const [seconds, seed] = [Number(values.seconds), Number(values.seed)]
if (![seconds, seed].every((value) => Number.isSafeInteger(value) && value > 0)) {
  report('--seconds and --seed must be positive integers')
  process.exit(1)
}
if (!prepareKafkaJars()) process.exit(1)

const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`kafka: ${seconds} s, seed ${seed}; after a failure, the data and logs remain in ${directory}`)
const { figures, violations } = await runCampaign({ seconds, seed, directory, report })
printRows({ ...figures, violations: violations.length }, values.json ? { seconds, seed } : undefined)
for (const violation of violations.slice(0, 50)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
