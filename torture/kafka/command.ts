/**
 * Kills, pauses and wipes brokers, and fills and damages their disks, under Java producers and consumers. Needs Java 17 and Maven:
 *
 *     pnpm torture kafka [--seconds S] [--seed N] [--json] [--damaged-journal | --power-cuts [--previous FILE] | --transactions [--apache-kafka]]
 *
 * Exits with 1 if a record is lost, duplicated or reordered, a committed offset goes back, or the cluster does not recover.
 * `--damaged-journal` crashes all brokers, damages one journal and restarts them in every order; it needs no Java.
 * `--power-cuts` crashes all brokers during writes, and keeps one away; it needs no Java. Some run the program `--previous`.
 * `--transactions` checks transactions and KIP-848 groups instead, and `--apache-kafka` runs that workload against Kafka.
 */
import { randomInt } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'
import { runCampaign } from './campaign.ts'
import { runDamagedJournals } from './damaged-journal.ts'
import { prepareKafkaJars } from './java.ts'
import { runPowerCuts } from './power-cuts.ts'
import { runTransactions } from './transactions/campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    transactions: { type: 'boolean', default: false },
    'damaged-journal': { type: 'boolean', default: false },
    'power-cuts': { type: 'boolean', default: false },
    previous: { type: 'string' },
    'apache-kafka': { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const [seconds, seed] = [Number(values.seconds), Number(values.seed)]
if (![seconds, seed].every((value) => Number.isSafeInteger(value) && value > 0)) {
  report('--seconds and --seed must be positive integers')
  process.exit(1)
}
if (values['apache-kafka'] && !values.transactions) {
  report('--apache-kafka needs --transactions')
  process.exit(1)
}
if (values.previous !== undefined && !values['power-cuts']) {
  report('--previous needs --power-cuts')
  process.exit(1)
}
if (!values['damaged-journal'] && !values['power-cuts'] && !prepareKafkaJars()) process.exit(1)

const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`kafka: ${seconds} s, seed ${seed}; after a failure, the data and logs remain in ${directory}`)
const options = { seconds, seed, directory, report }
const { figures, violations } = await (values.transactions
  ? runTransactions(options, values['apache-kafka'])
  : values['power-cuts']
    ? runPowerCuts(options, values.previous)
    : (values['damaged-journal'] ? runDamagedJournals : runCampaign)(options))
printRows({ ...figures, violations: violations.length }, values.json ? { seconds, seed } : undefined)
for (const violation of violations.slice(0, 50)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
