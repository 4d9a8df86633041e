import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { oracleJars } from '../../../packages/controller/test/oracle/java.ts'
import { type Context, defineCampaign } from '../../runner/campaign.ts'
import { choice, text } from '../../runner/flags.ts'
import { apacheKafkaForTests, quorate, type Server } from '../cluster.ts'
import { requireKafkaJars } from '../java.ts'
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

export const interopSuites = defineCampaign({
  name: 'interop --suites',
  help: `Runs the test suites of librdkafka, node-rdkafka and franz-go against Apache Kafka and Quorate.
The suites are built once, in ~/.cache/quorate. Kafka's results are kept there too, and --system quorate compares with
them. Needs Linux, JDK 25, Maven, Go 1.27, npm, a C++ compiler, and RapidJSON's headers for librdkafka's test 0098. Fails if
only Kafka passes a test.`,
  flags: {
    system: choice(['both', 'kafka', 'quorate'], 'the brokers to test'),
    only: text('REGEX', undefined, 'the tests to run'),
  },
  operands: Object.keys(suites),
  keepsDirectory: true,
  async run(options) {
    requireKafkaJars()
    const violations: string[] = []
    let unmatched = 0
    for (const name of options.operands) {
      suites[name]!.install()
      const file = join(cache, `${name}-on-kafka.json`)
      const baseline = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : {}
      if (options.system !== 'quorate')
        writeFileSync(file, JSON.stringify(Object.assign(baseline, await runOn('kafka', name, options))))
      if (options.system === 'kafka') continue
      for (const [job, ours] of Object.entries(await runOn('quorate', name, options))) {
        if (!(job in baseline)) unmatched += 1
        for (const [test, theirs] of Object.entries(baseline[job] ?? {})) {
          if (test === 'exit' || !isPass(theirs) || isPass(ours[test])) continue
          violations.push(`MISS ${job}: ${test} (${ours[test] ?? 'not reached'})`)
        }
      }
    }
    if (unmatched > 0)
      violations.push(`${unmatched} jobs were not compared; run them with --system kafka first`)
    return { violations }
  },
})

async function runOn(
  system: 'kafka' | 'quorate',
  name: string,
  { only = '', directory, report, addRow }: Context & { readonly only: string | undefined },
): Promise<Results> {
  const startMs = Date.now()
  const server = system === 'kafka' ? implementedKafka() : quorate()
  const results = await runSuite(suites[name]!, server, join(directory, name, system), RegExp(only))
  const tests = Object.entries(results).flatMap(([job, outcomes]) =>
    Object.entries(outcomes).map(([test, outcome]) => ({ name: `${job}: ${test}`, outcome })),
  )
  const groups = Object.groupBy(tests, ({ outcome }) => outcome)
  const counts = Object.fromEntries(Object.entries(groups).map(([outcome, { length }]) => [outcome, length]))
  addRow({ suite: name, system, ...counts, seconds: Math.round((Date.now() - startMs) / 1000) })
  for (const test of [...(groups.failed ?? []), ...(groups.flaky ?? [])])
    report(`${test.outcome} on ${system}: ${test.name}`)
  return results
}

/**
 * The release of Kafka whose APIs Quorate implements, instead of the latest. The suites select their tests by the broker's APIs, so
 * a later release would pass tests of features that Quorate does not claim.
 */
function implementedKafka(): Server {
  const withJars = (command: readonly string[]) => command.with(command.indexOf('-cp') + 1, oracleJars())
  return {
    format: (file) => withJars(apacheKafkaForTests.format(file)),
    start: (file) => withJars(apacheKafkaForTests.start(file)),
  }
}

function isPass(outcome: string | undefined): boolean {
  return outcome === 'passed' || outcome === 'flaky'
}
