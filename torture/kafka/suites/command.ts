/**
 * Runs the test suites of librdkafka, node-rdkafka and franz-go against Apache Kafka and Quorate, and lists the tests that only
 * Kafka passes:
 *
 *     pnpm interop --suites [SUITE...] [--system kafka|quorate] [--only REGEX]
 *
 * The suites are built once, in ~/.cache/quorate. Kafka's results are kept there too, and `--system quorate` compares with them.
 * Needs Linux, JDK 17, Maven, Go, npm, a C++ compiler, and RapidJSON's headers for librdkafka's test 0098. Exits with 1 after a miss.
 */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { apacheKafkaForTests, quorate } from '../cluster.ts'
import { prepareKafkaJars } from '../java.ts'
import { franzGo } from './franz-go.ts'
import { librdkafka } from './librdkafka.ts'
import { nodeRdkafka } from './node-rdkafka.ts'
import { type Results, runSuite } from './run.ts'
import { cache, type Suite } from './suite.ts'

const suites: Readonly<Record<string, Suite>> = {
  'franz-go': franzGo,
  'node-rdkafka': nodeRdkafka,
  librdkafka: librdkafka('classic', 'default'),
  'librdkafka-consumer': librdkafka('consumer', 'default'),
  'librdkafka-noautocreate': librdkafka('classic', 'noautocreate'),
  'librdkafka-consumer-noautocreate': librdkafka('consumer', 'noautocreate'),
}
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { suites: { type: 'boolean' }, system: { type: 'string' }, only: { type: 'string', default: '' } },
})
const print = (line: string): void => void process.stdout.write(`${line}\n`)
const names = positionals.length > 0 ? positionals : Object.keys(suites)
if (!names.every((name) => name in suites) || ![undefined, 'kafka', 'quorate'].includes(values.system)) {
  process.stderr.write(
    `the suites are ${Object.keys(suites).join(', ')}; the systems are kafka and quorate\n`,
  )
  process.exit(2)
}
if (!prepareKafkaJars()) process.exit(1)

const directory = mkdtempSync(join(tmpdir(), 'quorate-suites-'))
process.stderr.write(`the output of the tests and the brokers is in ${directory}\n`)
let unmatched = 0
for (const name of names) {
  suites[name]!.install()
  const file = join(cache, `${name}-on-kafka.json`)
  const baseline = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : {}
  if (values.system !== 'quorate')
    writeFileSync(file, JSON.stringify(Object.assign(baseline, await run(name, 'kafka'))))
  if (values.system === 'kafka') continue
  for (const [job, ours] of Object.entries(await run(name, 'quorate'))) {
    if (!(job in baseline)) unmatched += 1
    for (const [test, theirs] of Object.entries(baseline[job] ?? {})) {
      if (test === 'exit' || !isPass(theirs) || isPass(ours[test])) continue
      print(`  MISS    ${job}: ${test} (${ours[test] ?? 'not reached'})`)
      process.exitCode = 1
    }
  }
}
if (unmatched > 0) {
  print(`${unmatched} jobs were not compared; run them with --system kafka first`)
  process.exitCode = 1
}

async function run(name: string, system: 'kafka' | 'quorate'): Promise<Results> {
  const startMs = Date.now()
  const server = system === 'kafka' ? apacheKafkaForTests : quorate()
  const results = await runSuite(suites[name]!, server, join(directory, name, system), RegExp(values.only))
  const tests = Object.entries(results).flatMap(([job, outcomes]) =>
    Object.entries(outcomes).map(([test, outcome]) => ({ name: `${job}: ${test}`, outcome })),
  )
  const groups = Object.groupBy(tests, ({ outcome }) => outcome)
  const counts = Object.entries(groups).map(([outcome, { length }]) => `${length} ${outcome}`)
  print(`${name} on ${system}: ${counts.join(', ')} in ${Math.round((Date.now() - startMs) / 1000)} s`)
  for (const test of [...(groups.failed ?? []), ...(groups.flaky ?? [])])
    print(`  ${test.outcome.padEnd(8)}${test.name}`)
  return results
}

function isPass(outcome: string | undefined): boolean {
  return outcome === 'passed' || outcome === 'flaky'
}
